/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes benchmark results as Markdown tables and SVG charts.
 */
final class Report {

	/** The start of the name of every row that shows this library. */
	static final String LIBRARY = "This library";

	static final String ONE_NODE = LIBRARY + ", one node";

	static final String THREE_NODES = LIBRARY + ", three nodes";

	private static final int ROW_HEIGHT = 22;

	private static final int LABEL_WIDTH = 260;

	private static final int BAR_WIDTH = 400;

	private static final int PANEL_WIDTH = 180;

	private static final int WIDTH = LABEL_WIDTH + 3 * PANEL_WIDTH;

	private final String header;

	private final List<Supplier<String>> sections = new ArrayList<>();

	private final List<Comparison<?>> charted = new ArrayList<>();

	private final Map<String, Map<String, Samples>> waitTimes = new LinkedHashMap<>();

	/**
	 * Create a report.
	 * @param header a description of the environment and library versions
	 */
	Report(String header) {
		this.header = header;
	}

	/**
	 * Add a table that compares lock implementations by a rate, such as locks per second.
	 * @param rate the heading of the rate column
	 * @param columns the headings of the additional columns
	 */
	Table table(String title, String rate, String... columns) {
		Table table = new Table(title, rate, List.of(columns));
		this.sections.add(table::markdown);
		return table;
	}

	/** Add a table whose first row contains the headings. */
	void add(String title, List<List<String>> rows) {
		this.sections.add(() -> markdown(title, rows));
	}

	/** Add a table with a row for each implementation and a column for each workload. */
	void add(Comparison<?> comparison) {
		List<List<String>> rows = new ArrayList<>();
		rows.add(row("Implementation", comparison.workloads().stream()));
		for (String name : comparison.names()) {
			rows.add(row(name,
					comparison.workloads()
						.stream()
						.map((workload) -> name.equals(comparison.baseline())
								? baseline(comparison.rates(workload, name))
								: spread(comparison.ratios(workload, name)))));
		}
		add(comparison.title(), rows);
	}

	/**
	 * Add a table with a row for each comparison and a column for each workload. It shows
	 * the ratios and the median rates of one implementation.
	 */
	void addRatios(String title, List<? extends Comparison<?>> comparisons, String name) {
		List<String> workloads = comparisons.get(0).workloads();
		List<List<String>> rows = new ArrayList<>();
		rows.add(row("Call", workloads.stream()));
		for (Comparison<?> comparison : comparisons) {
			rows.add(row(comparison.title(),
					workloads.stream()
						.map((workload) -> spread(comparison.ratios(workload, name)) + ", "
								+ rate(comparison.rates(workload, name)))));
		}
		add(title, rows);
	}

	void addWithChart(Comparison<?> comparison) {
		add(comparison);
		this.charted.add(comparison);
	}

	/** Add an implementation's wait times, in milliseconds, to the wait time chart. */
	void addWaitTimes(String scenario, String name, Samples millis) {
		this.waitTimes.computeIfAbsent(scenario, (key) -> new LinkedHashMap<>()).put(name, millis);
	}

	private static List<String> row(String first, Stream<String> others) {
		return Stream.concat(Stream.of(first), others).toList();
	}

	private static String markdown(String title, List<List<String>> rows) {
		List<String> lines = new ArrayList<>();
		rows.forEach((row) -> lines.add("| " + String.join(" | ", row) + " |\n"));
		lines.add(1, "|" + " --- |".repeat(rows.get(0).size()) + "\n");
		return "## " + title + "\n\n" + String.join("", lines);
	}

	/** Divide each round's rate by another rate from the same round. */
	static List<Double> ratios(List<Double> dividends, List<Double> divisors) {
		return IntStream.range(0, divisors.size()).mapToObj((i) -> dividends.get(i) / divisors.get(i)).toList();
	}

	/** Format the rates to which the other rows of a table refer. */
	static String baseline(List<Double> rates) {
		return "1.00 (" + rate(rates) + ")";
	}

	private static String rate(List<Double> rates) {
		return String.format(Locale.ROOT, "%,.0f/s", median(rates));
	}

	static double median(List<Double> values) {
		return Samples.of(values).quantile(0.5);
	}

	static String number(double value) {
		return Double.isNaN(value) ? "-" : String.format(Locale.ROOT,
				(Math.abs(value) < 10) ? "%.2f" : (Math.abs(value) < 100) ? "%.1f" : "%.0f", value);
	}

	/**
	 * Format the values as {@code median (min to max)}.
	 */
	static String spread(List<Double> values) {
		Samples samples = Samples.of(values);
		return number(samples.quantile(0.5)) + " (" + number(samples.quantile(0)) + " to " + number(samples.quantile(1))
				+ ")";
	}

	/**
	 * Format the 95% confidence interval of the median.
	 */
	static String confidence(List<Double> values) {
		Samples samples = Samples.of(values);
		double distance = Math.min(0.98 / Math.sqrt(values.size()), 0.5);
		return number(samples.quantile(0.5 - distance)) + ".." + number(samples.quantile(0.5 + distance));
	}

	void write(Path directory) throws IOException {
		Files.createDirectories(directory);
		StringBuilder text = new StringBuilder(this.header);
		this.sections.forEach((section) -> text.append('\n').append(section.get()));
		Files.writeString(directory.resolve("results.md"), text);
		Files.writeString(directory.resolve("benchmarks.svg"), chart());
		Files.writeString(directory.resolve("wait-times.svg"), waitTimeChart());
	}

	/** Draw a row of panels for each comparison, with one panel for each workload. */
	private String chart() {
		StringBuilder bars = new StringBuilder(text(10, ROW_HEIGHT, "normal", "Median throughput. Longer is better."));
		int y = ROW_HEIGHT;
		for (Comparison<?> comparison : this.charted) {
			y += 3 * ROW_HEIGHT / 2;
			bars.append(text(10, y - 6, "bold", comparison.title() + " (" + comparison.baseline() + " = 1.00)"));
			double longest = comparison.workloads()
				.stream()
				.flatMap((workload) -> comparison.names().stream().map((name) -> comparison.ratios(workload, name)))
				.mapToDouble(Report::median)
				.max()
				.orElse(1);
			int x = LABEL_WIDTH;
			for (String workload : comparison.workloads()) {
				bars.append(text(x, y + 15, "normal", workload));
				x += PANEL_WIDTH;
			}
			y += ROW_HEIGHT;
			for (String name : comparison.names()) {
				bars.append(text(20, y + 15, "normal", name));
				x = LABEL_WIDTH;
				for (String workload : comparison.workloads()) {
					double ratio = median(comparison.ratios(workload, name));
					long width = Math.round(ratio / longest * (PANEL_WIDTH - 50));
					bars.append(bar(x, y, width, name.startsWith(LIBRARY) ? "#2a7f62" : "#9aa5b1"))
						.append(text(x + width + 6, y + 15, "normal", number(ratio)));
					x += PANEL_WIDTH;
				}
				y += ROW_HEIGHT;
			}
		}
		return svg(bars, y + ROW_HEIGHT / 2);
	}

	/** Draw the median wait time, followed by a lighter bar up to the 99th percentile. */
	private String waitTimeChart() {
		double longest = this.waitTimes.values()
			.stream()
			.flatMap((rows) -> rows.values().stream())
			.mapToDouble((waits) -> waits.quantile(0.99))
			.max()
			.orElse(1);
		StringBuilder bars = new StringBuilder(text(10, ROW_HEIGHT, "normal",
				"Wait time in ms: median (dark) and 99th percentile (light). Shorter is better."));
		int y = ROW_HEIGHT;
		for (Map.Entry<String, Map<String, Samples>> scenario : this.waitTimes.entrySet()) {
			y += 3 * ROW_HEIGHT / 2;
			bars.append(text(10, y - 6, "bold", scenario.getKey()));
			for (Map.Entry<String, Samples> row : scenario.getValue().entrySet()) {
				boolean isLibrary = row.getKey().startsWith(LIBRARY);
				double median = row.getValue().quantile(0.5);
				double p99 = row.getValue().quantile(0.99);
				long width = Math.round(p99 / longest * BAR_WIDTH);
				bars.append(text(20, y + 15, "normal", row.getKey()))
					.append(bar(LABEL_WIDTH, y, width, isLibrary ? "#9fd3c1" : "#d5dbe1"))
					.append(bar(LABEL_WIDTH, y, Math.round(median / longest * BAR_WIDTH),
							isLibrary ? "#2a7f62" : "#6b7785"))
					.append(text(LABEL_WIDTH + width + 6, y + 15, "normal", number(median) + " / " + number(p99)));
				y += ROW_HEIGHT;
			}
		}
		return svg(bars, y + ROW_HEIGHT / 2);
	}

	private static String bar(int x, int y, long width, String color) {
		return String.format(Locale.ROOT, "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>%n", x,
				y + 3, width, ROW_HEIGHT - 6, color);
	}

	private static String svg(StringBuilder bars, int y) {
		return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"" + WIDTH + "\" height=\"" + y
				+ "\" font-family=\"sans-serif\" font-size=\"12\">\n<rect width=\"100%\" height=\"100%\" fill=\"white\"/>\n"
				+ bars + "</svg>\n";
	}

	private static String text(long x, int y, String weight, String text) {
		return "<text x=\"" + x + "\" y=\"" + y + "\" font-weight=\"" + weight + "\">"
				+ text.replace("`", "").replace("&", "&amp;").replace("<", "&lt;") + "</text>\n";
	}

	/**
	 * The results of one workload. The implementation that is added first serves as the
	 * baseline for the other implementations.
	 */
	static final class Table {

		private final String title;

		private final String rate;

		private final List<String> columns;

		private final Map<String, List<Double>> rates = new LinkedHashMap<>();

		private final Map<String, List<String>> others = new LinkedHashMap<>();

		private Table(String title, String rate, List<String> columns) {
			this.title = title;
			this.rate = rate;
			this.columns = columns;
		}

		/**
		 * Add the results of a lock implementation.
		 * @param rates the rate in each round
		 * @param others the values of the additional columns
		 */
		void add(String name, List<Double> rates, List<String> others) {
			this.rates.put(name, rates);
			this.others.put(name, others);
		}

		private String markdown() {
			Map.Entry<String, List<Double>> first = this.rates.entrySet().iterator().next();
			List<List<String>> rows = new ArrayList<>();
			rows.add(row("",
					Stream.concat(Stream.of(this.rate, first.getKey() + " / this row"), this.columns.stream())));
			this.rates.forEach((name, rates) -> rows
				.add(row(name, Stream.concat(Stream.of(spread(rates), spread(ratios(first.getValue(), rates))),
						this.others.getOrDefault(name, List.of()).stream()))));
			return Report.markdown(this.title, rows);
		}

	}

}
