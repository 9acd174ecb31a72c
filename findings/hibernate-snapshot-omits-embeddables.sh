#!/usr/bin/env bash
# Hibernate's database snapshot of an entity contains null for an embeddable whose columns have values.
#
# Expected: EntityPersister.getDatabaseSnapshot() returns the current state of the row, so that findModified() reports
#           no difference for an entity that has just been loaded.
# Actual:   The snapshot has null in place of the embeddable. findModified() therefore reports the embedded attribute
#           as changed, although nothing has changed. A conflict check that uses these methods rejects every update of
#           such an entity.
# Seen on:  hibernate-core 7.4.15.Final with H2 2.5.252 and Java 17.
# Source:   org.hibernate.loader.ast.internal.DatabaseSnapshotExecutor, which builds its query with a fetch processor
#           that returns no fetches.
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
import java.util.Arrays;

import jakarta.persistence.*;
import org.hibernate.engine.spi.SessionImplementor;

public class Finding {

	@Embeddable
	public record Price(long cents, String currency) {
	}

	@Entity(name = "Article")
	public static class Article {
		@Id
		long id = 1;
		Price price = new Price(250, "EUR");
		int stock = 7;
	}

	public static void main(String[] args) {
		EntityManagerFactory factory = new PersistenceConfiguration("finding").managedClass(Article.class)
			.property("jakarta.persistence.jdbc.url", "jdbc:h2:mem:finding")
			.property("jakarta.persistence.schema-generation.database.action", "create")
			.createEntityManagerFactory();
		factory.runInTransaction((entities) -> entities.persist(new Article()));
		factory.runInTransaction((entities) -> {
			Article article = entities.find(Article.class, 1L);
			SessionImplementor session = entities.unwrap(SessionImplementor.class);
			var entry = session.getPersistenceContext().getEntry(article);
			Object[] snapshot = entry.getPersister().getDatabaseSnapshot(1L, session);
			System.out.println("loaded:   " + Arrays.toString(entry.getLoadedState()));
			System.out.println("snapshot: " + Arrays.toString(snapshot));
			System.out.println("modified: "
					+ Arrays.toString(entry.getPersister().findModified(snapshot, entry.getLoadedState(), article, session)));
		});
		factory.close();
	}

}
JAVA
javac -proc:none -cp 'lib/*' Finding.java
seen=$(java -cp '.:lib/*' Finding 2>hibernate.log)
echo "$seen"
diff <(echo "$seen") - <<'OUTPUT'
loaded:   [Price[cents=250, currency=EUR], 7]
snapshot: [null, 7]
modified: [0]
OUTPUT
