/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.database.JpaIT.Item;
import io.github.redlock.internal.scope.Sequence;
import io.github.redlock.internal.transaction.hibernate.BoundSession;
import io.github.redlock.internal.transaction.hibernate.HibernateSessions;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.LockModeType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which loads show that a transaction has run a plain query. */
class KnownQueryIT extends AbstractItemContract implements OnDatabase.H2 {

	private boolean showsQuery(Runnable work) {
		AtomicBoolean queried = new AtomicBoolean();
		stock().transaction(() -> {
			long begin = Sequence.next();
			work.run();
			BoundSession session = HibernateSessions.withEntities(
					TransactionSynchronizationManager.getResource(this.context.getBean(EntityManagerFactory.class)));
			queried.set(session.hasQueried(DataSourceUtils.getConnection(jdbc().getDataSource()), begin));
		});
		return queried.get();
	}

	@BeforeEach
	void addItem() {
		this.admin.update("INSERT INTO item VALUES (2, 0)");
	}

	@Test
	void findAndQueryDo() {
		assertThat(showsQuery(this::item)).isTrue();
		assertThat(showsQuery(() -> entities().createQuery("from sold_item").getResultList())).isTrue();
	}

	@Test
	void nativeQueryDoesNot() {
		assertThat(showsQuery(
				() -> entities().createNativeQuery("SELECT * FROM item FOR UPDATE", Item.class).getResultList()))
			.isFalse();
	}

	@Test
	void loadBesideRowLockDoesNot() {
		assertThat(showsQuery(() -> {
			item();
			entities().find(Item.class, 2L, LockModeType.PESSIMISTIC_WRITE);
		})).isFalse();
	}

	@Test
	void loadBeforeTransactionDoesNot() {
		inView(() -> {
			item();
			assertThat(showsQuery(this::item)).isFalse();
		});
	}

}
