package io.github.redlock.sample;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;

/**
 * Maps exceptions to problem details. Lock exception messages can contain node addresses
 * and lock owners, so they are logged rather than returned to the client.
 */
@RestControllerAdvice
class ShopExceptionHandler {

	private static final Logger logger = LoggerFactory.getLogger(ShopExceptionHandler.class);

	@ExceptionHandler
	ProblemDetail handleLockNotAcquired(LockNotAcquiredException ex) {
		logger.info("Rejected request: {}", ex.getMessage());
		String detail = (ex.getReason() == LockNotAcquiredException.Reason.HELD)
				? "The resource is locked by another request. Try again later."
				: "Locking is temporarily unavailable. Try again later.";
		return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, detail);
	}

	@ExceptionHandler
	ProblemDetail handleLockLost(LockLostException ex) {
		logger.warn("Lock was lost while processing a request", ex);
		return ProblemDetail.forStatusAndDetail(HttpStatus.INTERNAL_SERVER_ERROR,
				"The lock was lost during processing. The request may have taken effect; check before retrying.");
	}

	@ExceptionHandler({ ShowRepository.StaleTokenException.class, DuplicateKeyException.class,
			ConcurrencyFailureException.class })
	ProblemDetail handleConcurrentUpdate(RuntimeException ex) {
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
