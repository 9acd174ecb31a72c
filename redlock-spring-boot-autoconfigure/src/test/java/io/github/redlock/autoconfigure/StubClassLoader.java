/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import org.springframework.asm.ClassWriter;
import org.springframework.asm.Opcodes;
import org.springframework.boot.test.context.FilteredClassLoader;

/** Hides packages, and adds an empty class by which a library is recognized. */
public final class StubClassLoader extends ClassLoader {

	public StubClassLoader(String addedClass, String... hiddenPackages) {
		this(addedClass, new FilteredClassLoader(hiddenPackages));
	}

	public StubClassLoader(String addedClass, ClassLoader parent) {
		super(parent);
		ClassWriter writer = new ClassWriter(0);
		writer.visit(Opcodes.V25, Opcodes.ACC_PUBLIC, addedClass.replace('.', '/'), null, "java/lang/Object", null);
		byte[] bytes = writer.toByteArray();
		defineClass(addedClass, bytes, 0, bytes.length);
	}

}
