/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import io.github.redlock.LockContentionException;
import io.github.redlock.RedlockException;
import io.github.redlock.SafeToRetry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.TransientDataAccessException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Maps lock failures to problem details that do not reveal resource names or Redis node
 * addresses.
 */
@RestControllerAdvice
class LockErrorAdvice {

	private static final Logger logger = LoggerFactory.getLogger(LockErrorAdvice.class);

	@ExceptionHandler
	ErrorResponse contention(LockContentionException ex) {
		return respond(ex, HttpStatus.CONFLICT, "The resource is in use. Try again later.");
	}

	@ExceptionHandler({ RedlockException.class, TransientDataAccessException.class })
	ErrorResponse failure(RuntimeException ex) {
		return respond(ex, HttpStatus.SERVICE_UNAVAILABLE, "The request could not be processed. Try again later.");
	}

	private ErrorResponse respond(Exception ex, HttpStatus status, String detail) {
		if (SafeToRetry.after(ex)) {
			return ErrorResponse.builder(ex, status, detail).header(HttpHeaders.RETRY_AFTER, "1").build();
		}
		logger.error("A request failed, and may have taken effect", ex);
		return ErrorResponse.create(ex, HttpStatus.INTERNAL_SERVER_ERROR,
				"The request failed, but may have taken effect. Check before retrying.");
	}

}
