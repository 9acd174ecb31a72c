/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Maps application exceptions to problem details.
 *
 * @see LockErrorAdvice
 */
@RestControllerAdvice
class ShopExceptionHandler {

	private static final Logger logger = LoggerFactory.getLogger(ShopExceptionHandler.class);

	@ExceptionHandler
	ProblemDetail handleConcurrentUpdate(DuplicateKeyException ex) {
		logger.info("Rolled back request: {}", ex.getMessage());
		return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE,
				"The request was rolled back because of a concurrent update. Try again.");
	}

	@ExceptionHandler
	ProblemDetail handleSoldOut(TicketService.SoldOutException ex) {
		return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, ex.getMessage());
	}

	@ExceptionHandler
	ProblemDetail handleUnknownShow(ShowRepository.UnknownShowException ex) {
		return ProblemDetail.forStatusAndDetail(HttpStatus.NOT_FOUND, ex.getMessage());
	}

	@ExceptionHandler
	ProblemDetail handleInvalidArgument(IllegalArgumentException ex) {
		return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, ex.getMessage());
	}

}
