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

/**
 * Writes benchmark results as Markdown tables and SVG charts.
 */
final class Report {

	private static final int ROW_HEIGHT = 22;

	private static final int LABEL_WIDTH = 260;

	private static final int BAR_WIDTH = 400;

	private static final int WIDTH = LABEL_WIDTH + BAR_WIDTH + 90;

	private final String header;

	private final List<Table> tables = new ArrayList<>();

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
		this.tables.add(table);
		return table;
	}

	static String number(double value) {
		return Double.isNaN(value) ? "-" : String.format(Locale.ROOT,
				(Math.abs(value) < 10) ? "%.2f" : (Math.abs(value) < 100) ? "%.1f" : "%.0f", value);
	}

	/**
	 * Format the values as {@code median [min..max]}.
	 */
	static String spread(List<Double> values) {
		Samples samples = Samples.of(values);
		return number(samples.quantile(0.5)) + " [" + number(samples.quantile(0)) + ".." + number(samples.quantile(1))
				+ "]";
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
		StringBuilder text = new StringBuilder(this.header).append('\n');
		this.tables.forEach((table) -> text.append('\n').append(table.markdown()));
		Files.writeString(directory.resolve("results.md"), text);
		Files.writeString(directory.resolve("chart.svg"), chart());
		Files.writeString(directory.resolve("wait-times.svg"), waitTimeChart());
	}

	private String chart() {
		StringBuilder bars = new StringBuilder();
		int y = 10;
		for (Table table : this.tables) {
			if (table.rates.size() > 1) {
				y = chart(table, bars, y) + ROW_HEIGHT / 2;
			}
		}
		return svg(bars, y);
	}

	/** Draw the median wait time, followed by a lighter bar up to the 99th percentile. */
	private String waitTimeChart() {
		List<Table> shown = this.tables.stream().filter((table) -> !table.waitTimes.isEmpty()).toList();
		double longest = shown.stream()
			.flatMap((table) -> table.waitTimes.values().stream())
			.mapToDouble((waits) -> waits.quantile(0.99))
			.max()
			.orElse(1);
		StringBuilder bars = new StringBuilder(text(10, ROW_HEIGHT, "normal",
				"Wait time in ms: median (dark) and 99th percentile (light). Shorter is better."));
		int y = ROW_HEIGHT;
		for (Table table : shown) {
			y += 3 * ROW_HEIGHT / 2;
			bars.append(text(10, y - 6, "bold", table.title));
			for (Map.Entry<String, Samples> row : table.waitTimes.entrySet()) {
				boolean isBaseline = row.getKey().equals(table.baseline());
				double median = row.getValue().quantile(0.5);
				double p99 = row.getValue().quantile(0.99);
				long width = Math.round(p99 / longest * BAR_WIDTH);
				bars.append(text(20, y + 15, "normal", row.getKey()))
					.append(bar(y, width, isBaseline ? "#9fd3c1" : "#d5dbe1"))
					.append(bar(y, Math.round(median / longest * BAR_WIDTH), isBaseline ? "#2a7f62" : "#6b7785"))
					.append(text(LABEL_WIDTH + width + 6, y + 15, "normal", number(median) + " / " + number(p99)));
				y += ROW_HEIGHT;
			}
		}
		return svg(bars, y + ROW_HEIGHT / 2);
	}

	private static String bar(int y, long width, String color) {
		return String.format(Locale.ROOT, "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>%n",
				LABEL_WIDTH, y + 3, width, ROW_HEIGHT - 6, color);
	}

	private static String svg(StringBuilder bars, int y) {
		return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"" + WIDTH + "\" height=\"" + y
				+ "\" font-family=\"sans-serif\" font-size=\"12\">\n<rect width=\"100%\" height=\"100%\" fill=\"white\"/>\n"
				+ bars + "</svg>\n";
	}

	private static int chart(Table table, StringBuilder bars, int top) {
		int y = top + ROW_HEIGHT;
		bars.append(text(10, y - 6, "bold", table.title + " (" + table.rate + ", relative to first row)"));
		double max = table.rates.keySet().stream().mapToDouble((name) -> 1 / table.ratio(name)).max().orElse(1);
		for (String name : table.rates.keySet()) {
			double relativeRate = 1 / table.ratio(name);
			long width = Math.max(Math.round(relativeRate / max * BAR_WIDTH), 1);
			bars.append(text(20, y + 15, "normal", name));
			bars.append(bar(y, width, name.equals(table.baseline()) ? "#2a7f62" : "#9aa5b1"));
			bars.append(text(LABEL_WIDTH + width + 6, y + 15, "normal", number(relativeRate)));
			y += ROW_HEIGHT;
		}
		return y;
	}

	private static String text(long x, int y, String weight, String text) {
		return "<text x=\"" + x + "\" y=\"" + y + "\" font-weight=\"" + weight + "\">"
				+ text.replace("&", "&amp;").replace("<", "&lt;") + "</text>\n";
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

		private final Map<String, Samples> waitTimes = new LinkedHashMap<>();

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

		/**
		 * Add an implementation's wait times, in milliseconds, to the wait time chart.
		 */
		void addWaitTimes(String name, Samples millis) {
			this.waitTimes.put(name, millis);
		}

		private String baseline() {
			return this.rates.keySet().iterator().next();
		}

		/**
		 * For each round, divide the baseline's rate by the given implementation's rate.
		 */
		private List<Double> ratios(String name) {
			List<Double> first = this.rates.getOrDefault(baseline(), List.of());
			List<Double> contender = this.rates.getOrDefault(name, List.of());
			List<Double> ratios = new ArrayList<>();
			for (int i = 0; i < contender.size(); i++) {
				ratios.add(first.get(i) / contender.get(i));
			}
			return ratios;
		}

		private double ratio(String name) {
			return Samples.of(ratios(name)).quantile(0.5);
		}

		private String markdown() {
			StringBuilder text = new StringBuilder("## ").append(this.title).append("\n\n");
			text.append("| | ").append(this.rate).append(" | ").append(baseline()).append(" / this row |");
			this.columns.forEach((column) -> text.append(' ').append(column).append(" |"));
			text.append("\n| --- | --- | --- |").append(" --- |".repeat(this.columns.size())).append('\n');
			this.rates.forEach((name, rates) -> {
				text.append("| ").append(name).append(" | ").append(spread(rates)).append(" | ");
				text.append(spread(ratios(name))).append(" |");
				this.others.getOrDefault(name, List.of())
					.forEach((value) -> text.append(' ').append(value).append(" |"));
				text.append('\n');
			});
			return text.toString();
		}

	}

}
