/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Generates self-signed certificates and starts TLS-enabled Redis servers.
 */
public final class TlsServers {

	private static final char[] PASSWORD = "changeit".toCharArray();

	private static final Map<String, KeyStore> CACHE = new HashMap<>();

	private final Path directory;

	/** Create an instance that writes keys and certificates to the given directory. */
	public TlsServers(Path directory) {
		this.directory = directory;
	}

	/**
	 * Return a key and certificate for a subject alternative name such as {@code
	 * ip:127.0.0.1}. The result is cached, because generating a key takes about a second.
	 */
	public KeyStore certificateFor(String subjectAlternativeName) throws Exception {
		synchronized (CACHE) {
			KeyStore keyStore = CACHE.get(subjectAlternativeName);
			if (keyStore == null) {
				keyStore = newCertificateFor(subjectAlternativeName);
				CACHE.put(subjectAlternativeName, keyStore);
			}
			return keyStore;
		}
	}

	/** Generate a new key and certificate for the given subject alternative name. */
	public KeyStore newCertificateFor(String subjectAlternativeName) throws Exception {
		Path store = Files.createTempDirectory(this.directory, "store").resolve("key.p12");
		Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
		Process process = new ProcessBuilder(keytool.toString(), "-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias",
				"redis", "-keyalg", "EC", "-groupname", "secp256r1", "-dname", "CN=redis,OU=" + UUID.randomUUID(),
				"-ext", "san=" + subjectAlternativeName, "-validity", "2", "-storetype", "PKCS12", "-keystore",
				store.toString(), "-storepass", new String(PASSWORD))
			.inheritIO()
			.start();
		assertThat(process.waitFor()).isZero();
		KeyStore keyStore = KeyStore.getInstance("PKCS12");
		try (var stream = Files.newInputStream(store)) {
			keyStore.load(stream, PASSWORD);
		}
		// Each connection reads the client's key, which PKCS12 makes slow on purpose.
		KeyStore fast = KeyStore.getInstance("JKS");
		fast.load(null, null);
		fast.setKeyEntry("redis", keyStore.getKey("redis", PASSWORD), PASSWORD, keyStore.getCertificateChain("redis"));
		return fast;
	}

	/** Start a TLS-only server that presents the given certificate. */
	public RedisServer start(KeyStore keyStore, String... arguments) throws Exception {
		Path keyFile = pem("key", "PRIVATE KEY", keyStore.getKey("redis", PASSWORD).getEncoded());
		return RedisServer.withTls(certificateFile(keyStore), keyFile, arguments);
	}

	/** Start a server with both a plaintext port and a TLS port. */
	public RedisServer startWithPlaintextPort(int tlsPort, KeyStore keyStore) throws Exception {
		Path keyFile = pem("key", "PRIVATE KEY", keyStore.getKey("redis", PASSWORD).getEncoded());
		return new RedisServer(RedisServer.tlsArguments(tlsPort, certificateFile(keyStore), keyFile));
	}

	public static int freePort() {
		return RedisServer.freePort();
	}

	/** Write the certificate to a PEM file. */
	public Path certificateFile(KeyStore keyStore) throws Exception {
		return pem("certificate", "CERTIFICATE", keyStore.getCertificate("redis").getEncoded());
	}

	/** Write the private key and the certificate to a single PEM file. */
	public Path keyFile(KeyStore keyStore) throws Exception {
		Path file = pem("key", "PRIVATE KEY", keyStore.getKey("redis", PASSWORD).getEncoded());
		return Files.writeString(file, Files.readString(certificateFile(keyStore)), StandardOpenOption.APPEND);
	}

	private Path pem(String name, String label, byte[] content) throws IOException {
		String base64 = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(content);
		return Files.writeString(Files.createTempFile(this.directory, name, ".pem"),
				"-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n");
	}

	/**
	 * Connect to a local server as the administrator. If the SSL context is {@code null},
	 * the connection uses plaintext instead of TLS.
	 */
	public static Jedis connect(int port, SSLContext context) {
		SocketFactory sockets = (context != null) ? context.getSocketFactory() : SocketFactory.getDefault();
		return new Jedis(() -> {
			try {
				return sockets.createSocket("127.0.0.1", port);
			}
			catch (IOException ex) {
				throw new JedisConnectionException(ex);
			}
		}, RedisServer.administrator());
	}

	/**
	 * Create an SSL bundle for mutual TLS. The bundle trusts the server's certificate and
	 * presents a client certificate.
	 */
	public static SslBundle bundle(KeyStore serverKeyStore, KeyStore clientKeyStore) throws Exception {
		return SslBundle.of(SslStoreBundle.of(clientKeyStore, new String(PASSWORD), trustStore(serverKeyStore)));
	}

	/** Create a trust store that contains only the given certificate. */
	public static KeyStore trustStore(KeyStore keyStore) throws Exception {
		KeyStore trusted = KeyStore.getInstance("PKCS12");
		trusted.load(null, null);
		trusted.setCertificateEntry("redis", keyStore.getCertificate("redis"));
		return trusted;
	}

	/** Create a client-side SSL context that trusts only the given certificate. */
	public static SSLContext clientContext(KeyStore keyStore) throws Exception {
		TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
		factory.init(trustStore(keyStore));
		SSLContext context = SSLContext.getInstance("TLS");
		context.init(null, factory.getTrustManagers(), null);
		return context;
	}

}
