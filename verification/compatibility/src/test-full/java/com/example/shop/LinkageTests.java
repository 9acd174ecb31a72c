/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.net.JarURLConnection;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

import io.github.redlock.Redlock;
import org.junit.jupiter.api.Test;

import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.boot.SpringBootVersion;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that the tested dependency versions contain every class and method that the
 * Redlock jar references. The check includes references in code that no test executes.
 * Reflective lookups are not checked.
 */
class LinkageTests {

	/** The package prefixes of the libraries on this application's classpath. */
	private static final List<String> LIBRARIES = List.of("org/springframework/", "redis/clients/", "io/lettuce/",
			"io/micrometer/common/", "io/micrometer/core/", "io/micrometer/observation/", "reactor/", "org/hibernate/");

	/** The methods of Spring Data Redis 4.1 that the library calls only if they exist. */
	private static final Set<String> GUARDED_METHODS = SpringBootVersion.getVersion().matches("(3|4\\.0)\\..*")
			? Set.of("isUseUnifiedJedis", "getClientCustomizer") : Set.of();

	private final Set<String> missing = new TreeSet<>();

	private static boolean isExpected(String className) {
		return LIBRARIES.stream().anyMatch(className::startsWith)
				// The library uses this class of Jedis 7.2 only if it is given an instance.
				&& !(className.equals("redis/clients/jedis/RedisClient") && SpringBootVersion.getVersion().matches("(3|4\\.0)\\..*"))
				// On Spring Boot 3, skip the Spring Boot 4 health API and the
				// DistributedLock interface of Spring Integration 7. Those types do not
				// exist in the older versions.
				&& !(SpringBootVersion.getVersion().startsWith("3.")
						&& (className.startsWith("org/springframework/boot/health/")
								|| className.endsWith("/support/locks/DistributedLock")));
	}

	@Test
	void allReferencedClassesAndMethodsExist() throws Exception {
		JarURLConnection connection = (JarURLConnection) Redlock.class.getResource("Redlock.class").openConnection();
		JarFile jar = connection.getJarFile();
		List<JarEntry> classes = jar.stream().filter((entry) -> entry.getName().endsWith(".class")).toList();
		assertThat(classes).hasSizeGreaterThan(100);
		for (JarEntry entry : classes) {
			read(jar, entry);
		}
		assertThat(this.missing).isEmpty();
	}

	private void read(JarFile jar, JarEntry entry) throws IOException {
		try (InputStream stream = jar.getInputStream(entry)) {
			new ClassReader(stream).accept(new References(), 0);
		}
	}

	private void checkClass(String className) {
		if (isExpected(className) && !ClassUtils.isPresent(className.replace('/', '.'), null)) {
			this.missing.add(className);
		}
	}

	private void checkMethod(String owner, String name, String descriptor) {
		checkClass(owner);
		if (isExpected(owner) && !GUARDED_METHODS.contains(name) && ClassUtils.isPresent(owner.replace('/', '.'), null)) {
			Class<?> type = ClassUtils.resolveClassName(owner.replace('/', '.'), null);
			if (executables(type).noneMatch((each) -> name(each).equals(name) && descriptor(each).equals(descriptor))) {
				this.missing.add(owner + '.' + name + descriptor);
			}
		}
	}

	private static Stream<Executable> executables(Class<?> type) {
		Stream<Class<?>> supertypes = Stream.concat(Stream.ofNullable(type.getSuperclass()),
				Stream.of(type.getInterfaces()));
		Stream<Executable> declared = Stream.concat(Arrays.stream(type.getDeclaredMethods()),
				Arrays.stream(type.getDeclaredConstructors()));
		Stream<Executable> object = type.isInterface() ? Arrays.stream(Object.class.getMethods()) : Stream.empty();
		return Stream.concat(Stream.concat(declared, object), supertypes.flatMap(LinkageTests::executables));
	}

	private static String name(Executable executable) {
		return (executable instanceof Method) ? executable.getName() : "<init>";
	}

	private static String descriptor(Executable executable) {
		return (executable instanceof Method method) ? Type.getMethodDescriptor(method)
				: Type.getConstructorDescriptor((Constructor<?>) executable);
	}

	/** Checks the types that a class declaration references. */
	private final class References extends ClassVisitor {

		private References() {
			super(Opcodes.ASM9);
		}

		@Override
		public void visit(int version, int access, String name, String signature, String superName,
				String[] interfaces) {
			checkClass(superName);
			Arrays.stream(interfaces).forEach(LinkageTests.this::checkClass);
		}

		@Override
		public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
			checkClass(Type.getType(descriptor).getInternalName());
			return null;
		}

		@Override
		public MethodVisitor visitMethod(int access, String name, String descriptor, String signature,
				String[] exceptions) {
			Arrays.stream(Type.getArgumentTypes(descriptor))
				.map(Type::getInternalName)
				.forEach(LinkageTests.this::checkClass);
			checkClass(Type.getReturnType(descriptor).getInternalName());
			return new Instructions();
		}

	}

	/** Checks the types and methods that a method body references. */
	private final class Instructions extends MethodVisitor {

		private Instructions() {
			super(Opcodes.ASM9);
		}

		@Override
		public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
			checkMethod(owner, name, descriptor);
		}

		@Override
		public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
			checkClass(owner);
		}

		@Override
		public void visitTypeInsn(int opcode, String type) {
			checkClass(type);
		}

		@Override
		public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
			for (Object argument : arguments) {
				if (argument instanceof Handle handle) {
					checkMethod(handle.getOwner(), handle.getName(), handle.getDesc());
				}
			}
		}

	}

}
