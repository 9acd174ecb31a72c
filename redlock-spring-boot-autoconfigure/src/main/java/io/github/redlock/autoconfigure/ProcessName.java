package io.github.redlock.autoconfigure;

import java.net.InetAddress;
import java.net.UnknownHostException;

import org.springframework.core.env.Environment;

/**
 * Builds the owner label that identifies this process in lock values. The label consists
 * of the application name, the host name and the process ID. The host name is needed
 * because containerized processes usually all have process ID 1.
 */
final class ProcessName {

	private ProcessName() {
	}

	static String of(Environment environment) {
		String application = environment.getProperty("spring.application.name", "");
		// Prefer the HOSTNAME environment variable, which container runtimes set,
		// because looking up the host name through DNS can take seconds.
		String host = environment.getProperty("HOSTNAME", "");
		String name = host.startsWith(application) ? host : host.isBlank() ? application : application + "@" + host;
		return (name.isBlank() ? localHostName() : name) + ":" + ProcessHandle.current().pid();
	}

	private static String localHostName() {
		try {
			return InetAddress.getLocalHost().getHostName();
		}
		catch (UnknownHostException ex) {
			return "unknown";
		}
	}

}
