/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;

import org.springframework.beans.BeanUtils;

/**
 * A host name against which a server's certificate is verified, although the client
 * connects to an IP address that Sentinel or a Redis Cluster has announced.
 * <p>
 * The name is sent as the TLS server name indication (RFC 6066). The JDK then accepts a
 * certificate for either that name or the IP address. A server with a certificate for a
 * configured name is already trusted to announce any address, so this trusts no one else.
 */
public record ServerName(SNIHostName name) {

	private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|.*:.*");

	/**
	 * Return the first candidate that is a host name, or nothing if the address has its
	 * own name.
	 */
	public static Optional<ServerName> of(Address address, Stream<String> candidates) {
		return isIpAddress(address.host()) ? candidates.flatMap(ServerName::parse).findFirst() : Optional.empty();
	}

	private static Stream<ServerName> parse(String host) {
		try {
			return isIpAddress(host) ? Stream.empty() : Stream.of(new ServerName(new SNIHostName(host)));
		}
		catch (IllegalArgumentException _) {
			// TLS does not allow this name, for example because of an underscore.
			return Stream.empty();
		}
	}

	private static boolean isIpAddress(String host) {
		return IP_ADDRESS.matcher(host).matches();
	}

	/**
	 * Return parameters with this name, unless the application has chosen one. The given
	 * parameters are copied, because other connections may share them.
	 */
	public SSLParameters addTo(SSLParameters original) {
		if (original.getServerNames() != null) {
			return original;
		}
		SSLParameters copy = new SSLParameters();
		// SSLParameters has no copy constructor.
		BeanUtils.copyProperties(original, copy);
		copy.setServerNames(List.of(this.name));
		return copy;
	}

}
