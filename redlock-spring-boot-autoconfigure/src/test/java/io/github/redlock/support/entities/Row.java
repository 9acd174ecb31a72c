/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.entities;

import java.util.List;

import jakarta.persistence.EntityManager;

/** Lets a generated program use an entity of any mapping, from any class loader. */
public interface Row {

	/** Give a new entity the ID of the only row of its mapping. */
	void assignId();

	Object key();

	List<String> attributes();

	String read(String attribute);

	/**
	 * Change an attribute to a value that depends on its old one.
	 * @param number a number that no other change of the program has
	 */
	void change(String attribute, int number, EntityManager entities);

}
