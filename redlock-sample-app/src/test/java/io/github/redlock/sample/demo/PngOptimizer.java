/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.awt.image.BufferedImage;
import java.awt.image.DataBuffer;
import java.awt.image.IndexColorModel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.imageio.ImageIO;

/**
 * Reduces the file size of a screenshot by limiting the image to its 256 most frequent
 * colors.
 */
final class PngOptimizer {

	private static final int COLORS = 256;

	private PngOptimizer() {
	}

	static void optimize(Path file) {
		try {
			BufferedImage image = ImageIO.read(file.toFile());
			Map<Integer, Integer> counts = new HashMap<>();
			for (int pixel : image.getRGB(0, 0, image.getWidth(), image.getHeight(), null, 0, image.getWidth())) {
				counts.merge(pixel, 1, Integer::sum);
			}
			List<Integer> palette = counts.entrySet()
				.stream()
				.sorted(Map.Entry.<Integer, Integer>comparingByValue(Comparator.reverseOrder()))
				.limit(COLORS)
				.map(Map.Entry::getKey)
				.toList();
			int[] colors = palette.stream().mapToInt(Integer::intValue).toArray();
			IndexColorModel model = new IndexColorModel(8, colors.length, colors, 0, false, -1, DataBuffer.TYPE_BYTE);
			BufferedImage indexed = new BufferedImage(image.getWidth(), image.getHeight(),
					BufferedImage.TYPE_BYTE_INDEXED, model);
			Map<Integer, Integer> nearest = new HashMap<>();
			for (int y = 0; y < image.getHeight(); y++) {
				for (int x = 0; x < image.getWidth(); x++) {
					int index = nearest.computeIfAbsent(image.getRGB(x, y), (pixel) -> nearest(colors, pixel));
					indexed.getRaster().setSample(x, y, 0, index);
				}
			}
			ImageIO.write(indexed, "png", file.toFile());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static int nearest(int[] colors, int pixel) {
		int nearest = 0;
		for (int i = 1; i < colors.length; i++) {
			if (distance(colors[i], pixel) < distance(colors[nearest], pixel)) {
				nearest = i;
			}
		}
		return nearest;
	}

	private static int distance(int a, int b) {
		int sum = 0;
		for (int shift = 0; shift < 24; shift += 8) {
			int difference = (a >> shift & 0xff) - (b >> shift & 0xff);
			sum += difference * difference;
		}
		return sum;
	}

}
