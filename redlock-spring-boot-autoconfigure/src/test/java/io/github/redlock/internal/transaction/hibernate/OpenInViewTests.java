/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import io.github.redlock.support.entities.OpenInViewContract;

/** Runs the generated programs with the Hibernate of this build. */
class OpenInViewTests extends OpenInViewContract {

}
