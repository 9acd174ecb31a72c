/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.FileSystemUtils;

/**
 * Minimal headless browser driver that uses the Chrome DevTools Protocol over a JDK
 * WebSocket. The tests use this class because a browser automation library would add a
 * large download to the build.
 *
 * @see <a href="https://chromedevtools.github.io/devtools-protocol/">Chrome DevTools
 * Protocol</a>
 */
final class Browser implements AutoCloseable {

	private static final int TIMEOUT_SECONDS = 30;

	private static final String ADDRESS_PREFIX = "DevTools listening on ";

	private static final JsonMapper JSON = new JsonMapper();

	private final Path profile;

	private final Process process;

	private final WebSocket socket;

	private final AtomicInteger ids = new AtomicInteger();

	private final Map<Integer, CompletableFuture<JsonNode>> pendingResponses = new ConcurrentHashMap<>();

	private final Map<String, Page> pages = new ConcurrentHashMap<>();

	Browser(Path executable) throws IOException {
		this.profile = Files.createTempDirectory("redlock-browser-");
		List<String> command = new ArrayList<>(List.of(executable.toString(), "--headless=new",
				"--remote-debugging-port=0", "--user-data-dir=" + this.profile, "--disable-gpu", "--disable-quic",
				"--no-first-run", "--no-default-browser-check", "--disable-background-networking",
				"--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--disable-extensions",
				"--hide-scrollbars", "--force-color-profile=srgb", "about:blank"));
		// A test with two pages needs both. On a busy machine, the hidden one would
		// starve.
		command.addAll(1, List.of("--disable-renderer-backgrounding", "--disable-background-timer-throttling"));
		if (Chromium.isRoot()) {
			command.add(1, "--no-sandbox");
		}
		this.process = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
		this.socket = HttpClient.newHttpClient()
			.newWebSocketBuilder()
			.buildAsync(address(), new Listener())
			.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
			.join();
	}

	/**
	 * Read the DevTools address from standard error, and then discard further output in
	 * the background.
	 */
	private URI address() throws IOException {
		BufferedReader stderr = this.process.errorReader(StandardCharsets.UTF_8);
		StringBuilder output = new StringBuilder();
		for (String line = stderr.readLine(); line != null; line = stderr.readLine()) {
			output.append(line).append('\n');
			if (line.startsWith(ADDRESS_PREFIX)) {
				Thread drain = new Thread(() -> stderr.lines().forEach((rest) -> {
				}), "browser");
				drain.setDaemon(true);
				drain.start();
				return URI.create(line.substring(ADDRESS_PREFIX.length()).strip());
			}
		}
		throw new IllegalStateException("Failed to start the browser:\n" + output);
	}

	Page open(String url) {
		String target = send(null, "Target.createTarget", Map.of("url", "about:blank")).path("targetId").asString();
		String session = send(null, "Target.attachToTarget", Map.of("targetId", target, "flatten", true))
			.path("sessionId")
			.asString();
		Page page = new Page(target, session);
		this.pages.put(session, page);
		for (String domain : List.of("Page", "Runtime", "Log", "Network")) {
			page.send(domain + ".enable", Map.of());
		}
		page.send("Page.navigate", Map.of("url", url));
		return page;
	}

	private synchronized CompletableFuture<JsonNode> sendAsync(String session, String method,
			Map<String, ?> parameters) {
		int id = this.ids.incrementAndGet();
		CompletableFuture<JsonNode> response = new CompletableFuture<>();
		this.pendingResponses.put(id, response);
		Map<String, Object> message = new HashMap<>(Map.of("id", id, "method", method, "params", parameters));
		if (session != null) {
			message.put("sessionId", session);
		}
		this.socket.sendText(JSON.writeValueAsString(message), true).join();
		return response;
	}

	private JsonNode send(String session, String method, Map<String, ?> parameters) {
		try {
			return sendAsync(session, method, parameters).orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
		}
		catch (CompletionException ex) {
			throw new IllegalStateException(method + " " + parameters + ": " + ex.getCause(), ex);
		}
	}

	private void onMessage(JsonNode message) {
		if (message.has("id")) {
			CompletableFuture<JsonNode> response = this.pendingResponses.remove(message.path("id").asInt());
			if (message.has("error")) {
				response.completeExceptionally(new IllegalStateException(message.path("error").toString()));
			}
			else {
				response.complete(message.path("result"));
			}
			return;
		}
		Page page = this.pages.get(message.path("sessionId").asString(""));
		if (page != null) {
			page.onEvent(message.path("method").asString(), message.path("params"));
		}
	}

	@Override
	public void close() {
		this.socket.abort();
		this.process.descendants().forEach(ProcessHandle::destroyForcibly);
		this.process.destroyForcibly().onExit().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
		try {
			FileSystemUtils.deleteRecursively(this.profile);
		}
		catch (IOException ex) {
			// Ignore the failure, because the operating system cleans up the temporary
			// directory.
		}
	}

	/**
	 * Reassembles fragmented WebSocket messages.
	 */
	private final class Listener implements WebSocket.Listener {

		private final StringBuilder text = new StringBuilder();

		@Override
		public CompletionStage<?> onText(WebSocket webSocket, CharSequence data, boolean last) {
			this.text.append(data);
			if (last) {
				String message = this.text.toString();
				this.text.setLength(0);
				onMessage(JSON.readTree(message));
			}
			webSocket.request(1);
			return null;
		}

	}

	/**
	 * A browser tab that records its console errors and network requests.
	 */
	final class Page implements AutoCloseable {

		private final String target;

		private final String session;

		private final List<String> errors = new CopyOnWriteArrayList<>();

		private final List<String> requests = new CopyOnWriteArrayList<>();

		private volatile CompletableFuture<Void> navigation = new CompletableFuture<>();

		Page(String target, String session) {
			this.target = target;
			this.session = session;
		}

		private JsonNode send(String method, Map<String, ?> parameters) {
			return Browser.this.send(this.session, method, parameters);
		}

		private void onEvent(String event, JsonNode details) {
			switch (event) {
				case "Runtime.exceptionThrown" -> this.errors.add(details.path("exceptionDetails").toString());
				case "Runtime.consoleAPICalled" -> {
					if (!details.path("type").asString().equals("log")) {
						this.errors.add(details.path("type") + " " + details.path("args"));
					}
				}
				case "Log.entryAdded" -> this.errors.add(details.path("entry").toString());
				case "Network.requestWillBeSent" -> this.requests.add(details.path("request").path("url").asString());
				case "Page.frameNavigated" -> this.navigation.complete(null);
				default -> {
				}
			}
		}

		List<String> errors() {
			return this.errors;
		}

		List<String> requests() {
			return this.requests;
		}

		/**
		 * Evaluate a JavaScript expression and return the result, awaiting it if it is a
		 * promise.
		 */
		JsonNode evaluate(String expression) {
			JsonNode response = send("Runtime.evaluate",
					Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
			if (response.has("exceptionDetails")) {
				throw new IllegalStateException(expression + ": " + response.path("exceptionDetails"));
			}
			return response.path("result").path("value");
		}

		boolean isTrue(String expression) {
			return evaluate("Boolean(" + expression + ")").asBoolean();
		}

		String text(String selector) {
			return evaluate("(document.querySelector(" + quoted(selector) + ") || {}).textContent || ''").asString();
		}

		private static String quoted(String text) {
			return JSON.writeValueAsString(text);
		}

		/**
		 * Click the center of an element with real mouse events. If another element
		 * covers the target, the covering element receives the click, as it would for a
		 * real user.
		 */
		void click(String selector) {
			JsonNode center = evaluate("(() => { const found = document.querySelector(" + quoted(selector) + ");"
					+ " found.scrollIntoView({ block: 'center', behavior: 'instant' });"
					+ " const box = found.getBoundingClientRect();"
					+ " return { x: box.x + box.width / 2, y: box.y + box.height / 2 }; })()");
			for (String type : List.of("mousePressed", "mouseReleased")) {
				send("Input.dispatchMouseEvent", Map.of("type", type, "x", center.path("x").asDouble(), "y",
						center.path("y").asDouble(), "button", "left", "clickCount", 1));
			}
		}

		/**
		 * Keep the requests that match a URL pattern pending, without sending them.
		 */
		void holdRequests(String pattern) {
			send("Fetch.enable", Map.of("patterns", List.of(Map.of("urlPattern", pattern))));
		}

		/**
		 * Reload the page, and wait until the new document has replaced the old one.
		 */
		void reload() {
			this.navigation = new CompletableFuture<>();
			send("Page.reload", Map.of());
			this.navigation.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
		}

		/**
		 * Wait until the browser has applied the pending layout and scrolling.
		 */
		void awaitFrames() {
			evaluate("new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))");
		}

		void press(String key, int code, String text) {
			send("Input.dispatchKeyEvent",
					Map.of("type", "keyDown", "key", key, "code", key, "windowsVirtualKeyCode", code, "text", text));
			send("Input.dispatchKeyEvent",
					Map.of("type", "keyUp", "key", key, "code", key, "windowsVirtualKeyCode", code));
		}

		void tab() {
			press("Tab", 9, "");
		}

		void enter() {
			press("Enter", 13, "\r");
		}

		void setViewport(int width, int height, boolean dark) {
			send("Emulation.setDeviceMetricsOverride",
					Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
			send("Emulation.setEmulatedMedia", Map.of("features",
					List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
		}

		/**
		 * Save a PNG screenshot of the full page.
		 */
		void screenshot(Path file, int width) {
			int height = evaluate("document.documentElement.scrollHeight").asInt();
			JsonNode screenshot = send("Page.captureScreenshot", Map.of("format", "png", "captureBeyondViewport", true,
					"clip", Map.of("x", 0, "y", 0, "width", width, "height", height, "scale", 1)));
			try {
				Files.createDirectories(file.getParent());
				Files.write(file, Base64.getDecoder().decode(screenshot.path("data").asString()));
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

		@Override
		public void close() {
			Browser.this.send(null, "Target.closeTarget", Map.of("targetId", this.target));
			Browser.this.pages.remove(this.session);
		}

	}

}
