/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.Principal;
import java.util.function.LongFunction;

import com.example.library.LibraryLabels;
import com.sun.security.auth.UserPrincipal;
import io.github.redlock.annotation.DistributedLock;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.NativeDetector;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/**
 * Checks expressions on classes that the build cannot find. Each expression calls methods
 * that no other expression names, so that the hints for one cannot help another.
 */
@Component
public class SupertypeChecks extends Checks {

	@Autowired
	private Keys keys;

	@Override
	void run() {
		returns("#user.name of a Principal", "k:ann", () -> this.keys.user(new UserPrincipal("ann")));
		returns("#file.fileName of a Path", "k:b", () -> this.keys.file(Path.of("a", "b")));
		returns("overloads of a Path", "k:true:false", () -> this.keys.startsWith(Path.of("a", "b"), Path.of("b")));
		returns("overload that matches exactly", "k:string", () -> this.keys.label(new LibraryLabels(), "a"));
		returns("overloads of a CGLIB proxy", "k:number", () -> this.keys.bean(1));
		returns("overloads of a JDK proxy", "k:Number", () -> this.keys.proxy(jdkProxy(), 1));
		returns("static overload of a method of Object", "k:7", () -> this.keys.staticMethod(7));
		returns("equally close overloads of the JDK", "k:7", () -> this.keys.tiedInJdk(7));
		returns("lambda", "k:7", () -> this.keys.lambda((id) -> "" + id, 7));
		if (NativeDetector.inNativeImage()) {
			String hint = "classNames = \"" + LibraryLabels.class.getName();
			fails("hidden overload names the missing hint", hint, () -> this.keys.code(new LibraryLabels(), 1));
			fails("hidden getter names the missing hint", hint, () -> this.keys.active(new LibraryLabels()));
			fails("overloads that are equally close", "Rename one of them", () -> this.keys.tied(1));
		}
		else {
			returns("hidden overload", "k:long", () -> this.keys.code(new LibraryLabels(), 1));
			returns("hidden getter", "k:true", () -> this.keys.active(new LibraryLabels()));
		}
	}

	private static Lookup jdkProxy() {
		return (Lookup) Proxy.newProxyInstance(Lookup.class.getClassLoader(), new Class<?>[] { Lookup.class },
				(proxy, method, arguments) -> method.getParameterTypes()[0].getSimpleName());
	}

	@Component("supertypeKeys")
	public static class Keys {

		@DistributedLock(name = "k", key = "#user.name")
		public String user(Principal user) {
			return held();
		}

		@DistributedLock(name = "k", key = "#file.fileName.toString()")
		public String file(Path file) {
			return held();
		}

		@DistributedLock(name = "k", key = "#file.startsWith('a') + ':' + #file.startsWith(#other)")
		public String startsWith(Path file, Path other) {
			return held();
		}

		@DistributedLock(name = "k", key = "#labels.label(#text)")
		public String label(Labels labels, String text) {
			return held();
		}

		@DistributedLock(name = "k", key = "#labels.code(#id)")
		public String code(Labels labels, long id) {
			return held();
		}

		@DistributedLock(name = "k", key = "#labels.active")
		public String active(Flagged labels) {
			return held();
		}

		@DistributedLock(name = "k", key = "@catalog.describe(#id)")
		public String bean(long id) {
			return held();
		}

		@DistributedLock(name = "k", key = "T(Long).hashCode(#id)")
		public String staticMethod(long id) {
			return held();
		}

		@DistributedLock(name = "k", key = "@catalog.tied(#id)")
		public String tied(long id) {
			return held();
		}

		@DistributedLock(name = "k", key = "T(String).valueOf(#id)")
		public String tiedInJdk(long id) {
			return held();
		}

		@DistributedLock(name = "k", key = "#names.apply(#id)")
		public String lambda(LongFunction<String> names, long id) {
			return held();
		}

		@DistributedLock(name = "k", key = "#lookup.find(#id)")
		public String proxy(Lookup lookup, long id) {
			return held();
		}

	}

	public interface Labels {

		default String label(Object value) {
			return "object";
		}

		String label(String value);

		String code(Object value);

	}

	/** SpEL must not read this field instead of a getter that the image hides. */
	public static class Flagged {

		public boolean active;

		public boolean isActive() {
			return this.active;
		}

	}

	public interface Lookup {

		String find(Object id);

		String find(Number id);

	}

	@Component("catalog")
	@Transactional
	public static class Catalog {

		public String describe(Object id) {
			return "object";
		}

		public String describe(Number id) {
			return "number";
		}

		public String tied(long id) {
			return "primitive";
		}

		public String tied(Object id) {
			return "object";
		}

	}

}
