/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.orders;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The application that the examples of the testing guide test. */
@SpringBootApplication
public class OrdersApplication {

}
