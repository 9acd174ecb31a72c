/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.SQLException;

import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.ats.jta.TransactionManager;
import com.arjuna.ats.jta.UserTransaction;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.database.JpaIT.Item;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.LogCapture;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests locks with Hibernate in the JTA transactions of Narayana. */
class JtaIT {

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean
		JtaTransactionManager transactionManager() {
			arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
			JtaTransactionManager manager = new JtaTransactionManager(UserTransaction.userTransaction(),
					TransactionManager.transactionManager());
			manager.setTransactionSynchronizationRegistry(new TransactionSynchronizationRegistryImple());
			return manager;
		}

		@Bean
		AgroalDataSource dataSource(JtaTransactionManager manager, Environment environment) throws SQLException {
			return AgroalDataSource
				.from(new AgroalDataSourceConfigurationSupplier().connectionPoolConfiguration((pool) -> pool.maxSize(5)
					.transactionIntegration(new NarayanaTransactionIntegration(manager.getTransactionManager(),
							manager.getTransactionSynchronizationRegistry()))
					.connectionFactoryConfiguration(
							(factory) -> factory.jdbcUrl(environment.getProperty("spring.datasource.url"))
								.principal(new NamePrincipal(DatabaseServer.USER)))));
		}

	}

	abstract static class Contract extends AbstractDatabaseContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=none");
		}

		private Stock stock() {
			return this.context.getBean(Stock.class);
		}

		private EntityManager entities() {
			return this.context.getBean(EntityManager.class);
		}

		private Item item() {
			return entities().find(Item.class, 1L);
		}

		@Test
		void commitsWithoutWarning() {
			assertThat(LogCapture.during(() -> stock().locked(() -> item().sold++))).isEmpty();
			assertThat(sold()).isOne();
		}

		@Test
		void locksInsideTransactionOfSessionThatHasOlderEntities() {
			EntityManagerFactory factory = this.context.getBean(EntityManagerFactory.class);
			try (EntityManager view = factory.createEntityManager()) {
				TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
				item();
				LogCapture.during(() -> stock().transaction(() -> stock().locked(() -> item().sold++)));
			}
			finally {
				TransactionSynchronizationManager.unbindResource(factory);
			}
			assertThat(sold()).isOne();
		}

		@Test
		void rollsBackIfLockIsLostDuringFlush() {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().locked(() -> {
				LockHandle lock = CurrentLock.get();
				Item item = item();
				item.sold++;
				item.afterUpdate = () -> lose(lock);
			})).matches(LockLostException::isRolledBack);
			assertThat(sold()).isZero();
		}

		@Test
		void rollsBackIfFlushFails() {
			assertThatExceptionOfType(UnexpectedRollbackException.class).isThrownBy(() -> stock().locked(() -> {
				item().sold++;
				this.admin.execute("DELETE FROM item");
				this.context.getBean(JdbcTemplate.class).update("INSERT INTO audit VALUES ('sold')");
			}));
			assertThat(audit()).isEmpty();
		}

		@Test
		void doesNotFlushSessionWithManualFlushMode() {
			stock().locked(() -> {
				entities().unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
				item().sold++;
			});
			assertThat(sold()).isZero();
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	@Tag("long")
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}
