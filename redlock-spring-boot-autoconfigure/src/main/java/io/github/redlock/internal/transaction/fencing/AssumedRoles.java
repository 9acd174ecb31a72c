/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.util.List;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Finds the roles of PostgreSQL under which the application may write, as it does with
 * {@code SET LOCAL ROLE} for row-level security. Such a role has been granted a privilege
 * to write a table of the schema, and the application's user can assume it. The role of a
 * report or a backup only reads, and that of another client cannot be assumed.
 * <p>
 * A superuser can assume every role. For a superuser, a role therefore counts only if it
 * has been granted to that user, or if it has neither a login nor a member, so that no
 * other client can use it.
 */
final class AssumedRoles {

	private static final String QUERY = """
			SELECT DISTINCT quote_ident(r.rolname)
			FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid CROSS JOIN aclexplode(c.relacl) granted
			JOIN pg_roles r ON r.oid = granted.grantee JOIN pg_roles login ON login.rolname = session_user
			WHERE n.nspname = ? AND c.relkind IN ('r', 'p') AND granted.privilege_type IN ('INSERT', 'UPDATE', 'DELETE')
			AND r.oid <> c.relowner AND NOT pg_has_role(r.oid, current_user, 'USAGE')
			AND CASE WHEN login.rolsuper
			  THEN coalesce((SELECT bool_or(m.member = login.oid) FROM pg_auth_members m WHERE m.roleid = r.oid),
			    NOT r.rolcanlogin)
			  ELSE pg_has_role(login.oid, r.oid, ?) END
			AND NOT ARRAY['SELECT', 'INSERT', 'UPDATE'] <@ ARRAY(
			  SELECT future.privilege_type FROM pg_default_acl d CROSS JOIN aclexplode(d.defaclacl) future
			  WHERE d.defaclobjtype = 'r' AND d.defaclnamespace IN (0, n.oid)
			  AND pg_get_userbyid(d.defaclrole) = current_user
			  AND (future.grantee = 0 OR pg_has_role(r.oid, future.grantee, 'USAGE')))
			ORDER BY 1""";

	private AssumedRoles() {
	}

	/**
	 * Return the quoted names of the roles that could not store a token in a table that
	 * this user creates, because no default privileges cover it.
	 */
	static List<String> withoutAccessToNewTable(JdbcTemplate jdbc, String schema, int majorVersion) {
		// Since version 16, a member can lack the right to assume its role.
		return jdbc.query(QUERY, (row, _) -> row.getString(1), schema, (majorVersion >= 16) ? "SET" : "MEMBER");
	}

}
