/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import io.github.redlock.support.entities.OpenInViewContract;

/** Runs the generated programs with each Hibernate version. */
class OpenInViewTests extends OpenInViewContract {

}
