#!/usr/bin/env bash
# Hibernate cannot read the database snapshot of an entity that has an @Any reference.
#
# Expected: EntityPersister.getDatabaseSnapshot() returns the current state of the row, as it does for other references.
# Actual:   It throws a NullPointerException, although the same entity loads normally. A conflict check that compares
#           an entity with its row must therefore skip such entities.
# Seen on:  hibernate-core 7.4.15.Final with H2 2.5.252 and Java 17.
# Source:   org.hibernate.sql.results.graph.entity.internal.DiscriminatedEntityInitializer, in which the exception is
#           thrown.
#
# Requires bash and JDK 17 or later.
set -euo pipefail
project=$(cd "$(dirname "$0")/.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'XML'
<project>
	<modelVersion>4.0.0</modelVersion>
	<groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
	<dependencies>
		<dependency>
			<groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><version>7.4.15.Final</version>
		</dependency>
		<dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>2.5.252</version></dependency>
	</dependencies>
</project>
XML
"$project/mvnw" -q -f pom.xml -Dmaven.repo.local="$folder/repository" \
	org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$folder/lib"

cat >Finding.java <<'JAVA'
import jakarta.persistence.*;
import org.hibernate.annotations.Any;
import org.hibernate.annotations.AnyDiscriminatorValue;
import org.hibernate.annotations.AnyKeyJavaClass;
import org.hibernate.engine.spi.SessionImplementor;

public class Finding {

	@Entity(name = "Article")
	public static class Article {
		@Id
		Long id = 1L;
	}

	@Entity(name = "Review")
	public static class Review {
		@Id
		Long id = 1L;
		@Any
		@AnyKeyJavaClass(Long.class)
		@AnyDiscriminatorValue(discriminator = "A", entity = Article.class)
		@Column(name = "subject_type")
		@JoinColumn(name = "subject_id")
		Object subject;
	}

	public static void main(String[] args) {
		EntityManagerFactory factory = new PersistenceConfiguration("finding").managedClass(Article.class)
			.managedClass(Review.class)
			.property("jakarta.persistence.jdbc.url", "jdbc:h2:mem:finding")
			.property("jakarta.persistence.schema-generation.database.action", "create")
			.createEntityManagerFactory();
		factory.runInTransaction((entities) -> {
			Review review = new Review();
			review.subject = new Article();
			entities.persist(review.subject);
			entities.persist(review);
		});
		factory.runInTransaction((entities) -> {
			Review review = entities.find(Review.class, 1L);
			System.out.println("loaded:   " + review.subject.getClass().getSimpleName());
			SessionImplementor session = entities.unwrap(SessionImplementor.class);
			try {
				System.out.println("snapshot: " + session.getEntityPersister(null, review).getDatabaseSnapshot(1L, session).length);
			}
			catch (RuntimeException ex) {
				System.out.println("snapshot: " + ex.getClass().getName() + " in " + ex.getStackTrace()[0].getClassName());
			}
		});
		factory.close();
	}

}
JAVA
javac -proc:none -cp 'lib/*' Finding.java
seen=$(java -cp '.:lib/*' Finding 2>hibernate.log)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
loaded:   Article
snapshot: java.lang.NullPointerException in org.hibernate.sql.results.graph.entity.internal.DiscriminatedEntityInitializer
OUTPUT
