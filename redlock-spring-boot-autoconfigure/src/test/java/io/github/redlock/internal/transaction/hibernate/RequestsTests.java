/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import io.github.redlock.support.requests.RequestsContract;

/** Runs the generated requests on H2. */
class RequestsTests extends RequestsContract {

	RequestsTests() {
		super(100, "./mvnw test -pl redlock-spring-boot-autoconfigure -Dtest=RequestsTests");
	}

}
