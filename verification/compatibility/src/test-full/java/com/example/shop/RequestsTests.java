/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import io.github.redlock.support.requests.RequestsContract;

import org.springframework.boot.SpringBootVersion;

/** Runs the generated requests with each Hibernate version. */
class RequestsTests extends RequestsContract {

	RequestsTests() {
		super(100,
				"./mvnw test -f verification/compatibility -Dtest=RequestsTests"
						+ " -Dmaven.repo.local=\"$PWD/verification/compatibility/target/repository\""
						+ " -Dmaven.repo.local.tail=\"$HOME/.m2/repository\" -Dspring-boot.version="
						+ SpringBootVersion.getVersion());
	}

}
