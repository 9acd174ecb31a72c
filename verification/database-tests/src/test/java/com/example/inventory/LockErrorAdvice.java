/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.inventory;

import io.github.redlock.LockContentionException;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

@RestControllerAdvice
class LockErrorAdvice {

	@ExceptionHandler
	ErrorResponse contention(LockContentionException ex) {
		return retryLater(ex, HttpStatus.CONFLICT, "The resource is in use. Try again later.");
	}

	@ExceptionHandler
	ErrorResponse unavailable(LockNotAcquiredException ex) {
		return retryLater(ex, HttpStatus.SERVICE_UNAVAILABLE, "Locking is temporarily unavailable.");
	}

	private ErrorResponse retryLater(Exception ex, HttpStatus status, String detail) {
		return ErrorResponse.builder(ex, status, detail).header(HttpHeaders.RETRY_AFTER, "1").build();
	}

	@ExceptionHandler
	ErrorResponse lost(LockLostException ex) {
		return ErrorResponse.create(ex, HttpStatus.INTERNAL_SERVER_ERROR,
				"The lock was lost during processing. The request may have taken effect; check before retrying.");
	}

}
