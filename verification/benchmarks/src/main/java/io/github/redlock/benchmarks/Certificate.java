/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A self-signed certificate and private key for the benchmark's Redis servers.
 */
final class Certificate {

	private static final char[] PASSWORD = "changeit".toCharArray();

	private static final String ALIAS = "redis";

	static final Certificate INSTANCE = new Certificate();

	private final KeyStore keyStore;

	private final Path keyFile;

	private final Path certificateFile;

	private Certificate() {
		try {
			Path directory = Files.createTempDirectory("redlock-benchmark-tls");
			this.keyStore = generate(directory.resolve("key.p12"));
			this.keyFile = write(directory.resolve("key.pem"), "PRIVATE KEY",
					this.keyStore.getKey(ALIAS, PASSWORD).getEncoded());
			this.certificateFile = write(directory.resolve("certificate.pem"), "CERTIFICATE",
					this.keyStore.getCertificate(ALIAS).getEncoded());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("Failed to generate a certificate", ex);
		}
	}

	private static KeyStore generate(Path store) throws IOException, GeneralSecurityException {
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
				"-genkeypair", "-alias", ALIAS, "-keyalg", "RSA", "-dname", "CN=redis", "-ext", "san=ip:" + Nodes.HOST,
				"-validity", "2", "-storetype", "PKCS12", "-keystore", store.toString(), "-storepass",
				new String(PASSWORD))
			.inheritIO()
			.start();
		if (process.onExit().join().exitValue() != 0) {
			throw new IOException("keytool exited with an error");
		}
		KeyStore keyStore = KeyStore.getInstance("PKCS12");
		try (InputStream stream = Files.newInputStream(store)) {
			keyStore.load(stream, PASSWORD);
		}
		return keyStore;
	}

	private static Path write(Path file, String label, byte[] content) throws IOException {
		String base64 = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(content);
		file.toFile().deleteOnExit();
		return Files.writeString(file, "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n");
	}

	/**
	 * Return the Redis settings that enable TLS with this certificate on the given port.
	 */
	List<String> settings(int port) {
		return List.of("tls-port " + port, "tls-cert-file " + this.certificateFile, "tls-key-file " + this.keyFile,
				"tls-ca-cert-file " + this.certificateFile, "tls-auth-clients no");
	}

	/**
	 * Create a client context that trusts this certificate.
	 */
	SSLContext createClientContext() {
		try {
			KeyStore trusted = KeyStore.getInstance("PKCS12");
			trusted.load(null, null);
			trusted.setCertificateEntry(ALIAS, this.keyStore.getCertificate(ALIAS));
			TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
			factory.init(trusted);
			SSLContext context = SSLContext.getInstance("TLS");
			context.init(null, factory.getTrustManagers(), null);
			return context;
		}
		catch (IOException | GeneralSecurityException ex) {
			throw new IllegalStateException("Failed to create the SSL context", ex);
		}
	}

}
