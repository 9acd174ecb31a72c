/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import java.util.Collection;
import java.util.List;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.boot.properties.CurrentProperties;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import org.eclipse.persistence.descriptors.ClassDescriptor;
import org.eclipse.persistence.sessions.Session;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;

/**
 * Fails the startup if EclipseLink could give a locked method an outdated entity, and
 * then write it without a version check. Only Hibernate's sessions are brought up to
 * date.
 */
public final class EclipseLinkCheck {

	private static final String OPT_OUT = " If no locked method uses these entities, set "
			+ CurrentProperties.DETECT_STALE_READS + "=false.";

	private static final Logger logger = LoggerFactory.getLogger(EclipseLinkCheck.class);

	private EclipseLinkCheck() {
	}

	public static void run(ListableBeanFactory beanFactory) {
		boolean openInView = beanFactory.containsBean("openEntityManagerInViewInterceptor");
		for (EntityManagerFactory factory : beanFactory.getBeanProvider(EntityManagerFactory.class)) {
			if (factory instanceof EntityManagerFactoryInfo info && info.getPersistenceProvider() != null
					&& info.getPersistenceProvider().getClass().getName().startsWith("org.eclipse.persistence.")) {
				try {
					check(factory.unwrap(Session.class).getDescriptors().values(), openInView);
				}
				catch (PersistenceException _) {
					logger.warn(
							"EclipseLink's caches were not checked, because its database is unavailable. Make sure that no entity"
									+ " without a version is in the shared cache, or is used with open-in-view");
				}
			}
		}
	}

	private static void check(Collection<ClassDescriptor> descriptors, boolean openInView) {
		List<ClassDescriptor> unversioned = descriptors.stream()
			.filter((each) -> each.isDescriptorTypeNormal() && !each.usesOptimisticLocking()
					&& !each.shouldBeReadOnly())
			.toList();
		List<ClassDescriptor> cached = unversioned.stream()
			.filter((each) -> !each.isIsolated() && !each.shouldUseNoIdentityMap())
			.toList();
		if (!cached.isEmpty()) {
			throw new RedlockConfigurationException(
					"EclipseLink's shared cache contains the entities " + names(cached)
							+ ", which have no version. A locked"
							+ " method could read one from that cache, and overwrite the update of another instance.",
					"Set the shared cache mode to NONE, or give each of these entities @Version or @Cacheable(false)."
							+ OPT_OUT);
		}
		if (openInView && !unversioned.isEmpty()) {
			throw new RedlockConfigurationException(
					"With EclipseLink and open-in-view, a locked method could get one of the entities "
							+ names(unversioned)
							+ " as its request has loaded it before the lock, and overwrite a later update.",
					"Set spring.jpa.open-in-view=false, or give each of these entities @Version." + OPT_OUT);
		}
	}

	private static List<String> names(List<ClassDescriptor> descriptors) {
		return descriptors.stream().map(ClassDescriptor::getJavaClassName).sorted().toList();
	}

}
