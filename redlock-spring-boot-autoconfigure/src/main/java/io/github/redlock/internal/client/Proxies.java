/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.github.redlock.Redlock;
import io.github.redlock.internal.recipe.DefaultLock;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the objects behind Spring proxies. */
public final class Proxies {

	private Proxies() {
	}

	/**
	 * Return the singleton behind any number of proxies, or the given object itself. No
	 * bean is created.
	 */
	public static Object unwrap(Object bean) {
		Object target = AopProxyUtils.getSingletonTarget(bean);
		return (target != null) ? unwrap(target) : bean;
	}

	/**
	 * Return a proxy and the proxies inside it, starting with the outermost. The list
	 * ends at an opaque proxy or a target that is not a singleton, so no bean is created.
	 */
	public static List<Advised> nested(Advised outermost) {
		List<Advised> proxies = new ArrayList<>();
		for (Object each = outermost; each instanceof Advised proxy; each = AopProxyUtils.getSingletonTarget(each)) {
			proxies.add(proxy);
		}
		return proxies;
	}

	/**
	 * Return the client that currently receives the calls to a {@code Redlock}. For a
	 * scoped or lazy proxy, this method can create that client.
	 * @return the client, or empty for a mock or any other implementation
	 */
	public static Optional<DefaultRedlock> findClient(Redlock redlock) {
		Object target = redlock;
		try {
			while (target instanceof Advised proxy) {
				target = proxy.getTargetSource().getTarget();
			}
		}
		catch (Exception ex) {
			ReflectionUtils.rethrowRuntimeException(ex);
		}
		// An opaque proxy hides its target, but a Lock knows the client that created it.
		if (target instanceof Redlock opaque && AopUtils.isAopProxy(opaque)
				&& opaque.getLock("redlock") instanceof DefaultLock lock) {
			target = lock.redlock();
		}
		return (target instanceof DefaultRedlock client) ? Optional.of(client) : Optional.empty();
	}

	/**
	 * Return the {@linkplain #findClient client} behind any bean, except behind a scoped
	 * or lazy proxy that is not opaque.
	 */
	public static Optional<DefaultRedlock> findSingletonClient(Object bean) {
		return (unwrap(bean) instanceof Redlock redlock && !(redlock instanceof Advised)) ? findClient(redlock)
				: Optional.empty();
	}

	/**
	 * Return the {@linkplain #findClient client} behind a {@code Redlock}.
	 * @throws IllegalStateException if it is a mock or any other implementation
	 */
	public static DefaultRedlock getClient(Redlock redlock) {
		return findClient(redlock).orElseThrow(() -> new IllegalStateException(
				"Cannot guard work with a mock or a custom implementation of Redlock (" + redlock.getClass().getName()
						+ "). In a test, use @AutoConfigureRedlock and InMemoryLocks. Otherwise, use Redlock.builder()"));
	}

}
