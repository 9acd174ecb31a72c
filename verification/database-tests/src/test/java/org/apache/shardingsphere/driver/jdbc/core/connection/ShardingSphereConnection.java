/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package org.apache.shardingsphere.driver.jdbc.core.connection;

/** Stands in for the class of the same name, which the library detects. */
public interface ShardingSphereConnection {

}
