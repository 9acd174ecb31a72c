/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.transaction.TransactionException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Maps demo exceptions to problem details. The demo page displays the problem details as
 * notifications.
 */
@RestControllerAdvice(assignableTypes = { DemoController.class, NodeController.class })
@Order(Ordered.HIGHEST_PRECEDENCE)
@ConditionalOnDemo
class DemoExceptionHandler {

	@ExceptionHandler
	ProblemDetail handleConflict(DemoConflictException ex) {
		return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, String.valueOf(ex.getMessage()));
	}

	@ExceptionHandler({ DataAccessException.class, TransactionException.class })
	ProblemDetail handleDatabaseFailure() {
		return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE,
				"The database is unavailable. Start the first instance, and try again.");
	}

}
