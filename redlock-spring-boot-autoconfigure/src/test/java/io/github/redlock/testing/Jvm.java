package io.github.redlock.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Another JVM, with the Java and the class path of the tests. */
public final class Jvm {

	private Jvm() {
	}

	/** The command that runs a main class. The caller may add arguments to it. */
	public static List<String> command(Class<?> main, String... jvmOptions) {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(List.of(jvmOptions));
		command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
		return command;
	}

}
