/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.aot.shop;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.boot.aot.library.Envelope;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;

/**
 * The application that {@code LockedMethodAotProcessorTests} processes. Each expression
 * has its own types, so that the hints for one cannot help another.
 */
public final class Shop {

	private Shop() {
	}

	public static Class<?> namesClass() {
		return Names.class;
	}

	public static LongConsumer anonymous() {
		return new LongConsumer() {

			@Override
			@DistributedLock(key = "#id")
			public void accept(long id) {
			}

		};
	}

	public static class Hidden implements LongConsumer {

		@Override
		@DistributedLock(key = "#id")
		public void accept(long id) {
		}

	}

	public static class Base {

		protected void busy() {
		}

	}

	public static class Service extends Base {

		@DistributedLock(fallback = "busy")
		public void withFallback() {
		}

		@DistributedLock(key = "#invoice.customer.name")
		public void nested(Invoice invoice) {
		}

		@DistributedLock(key = "#line")
		public void wholeRecord(Line line) {
		}

		@DistributedLock(key = "#lists.![#this[0].id]")
		public void projection(List<List<Item>> lists) {
		}

		@DistributedLock(key = "#items[0].id")
		public void array(Part[] items) {
		}

		@DistributedLock(key = "#event.accountId")
		public void subtype(Event event) {
		}

		@DistributedLock(key = "#envelope.payload.text")
		public void library(Envelope<Letter> envelope) {
		}

		@DistributedLock(key = "#ids.toString() + #ids.size() + #map.size()")
		public void collection(Collection<Long> ids, Map<String, String> map) {
		}

		@DistributedLock(key = "#map.![key]", condition = "{'a', 'b'}.contains(#code)")
		public void createdCollections(Map<String, String> map, String code) {
		}

		@DistributedLock(key = "${region}-#{#ticket.lockKey()}")
		public void template(Ticket ticket) {
		}

		@DistributedLock(key = "${ticket.key}")
		public void placeholder(Ticket ticket) {
		}

		@DistributedLock(key = "@names.of(#id) + T(Math).abs(#id) + new StringBuilder()")
		public void helpers(long id) {
		}

		@DistributedLock(key = "#root.method.name + #root.target.tenant")
		public void root() {
		}

		@DistributedLock(condition = "#job.urgent", permitsString = "#job.permits")
		public void otherAttributes(Job job) {
		}

		public String getTenant() {
			return "";
		}

	}

	/** None of these can be analyzed completely, but the last has a valid part. */
	public static class Odd {

		@DistributedLock(key = { "order:all", "#id +", "${missing}", "T(com.example.Missing).ID" })
		public void malformed(long id) {
		}

		@DistributedLock(key = "@missing.of(#user.id)")
		public void missingBean(User user) {
		}

	}

	public static class Invoice {

		public Customer getCustomer() {
			return new Customer();
		}

	}

	public static class Customer {

		public String getName() {
			return "";
		}

		public String getAddress() {
			return "";
		}

	}

	public static class Item {

		public long getId() {
			return 1;
		}

	}

	public static class Part {

		public long getId() {
			return 1;
		}

	}

	public static class User {

		public long getId() {
			return 1;
		}

	}

	public static class Letter {

		public String getText() {
			return "";
		}

	}

	public interface Naming {

		String of(long id);

	}

	/** Stands for an inactive class, which the processor must not inspect. */
	@ConditionalOnClass(name = "com.example.Missing")
	public static class Inactive extends Hidden {

	}

	static class Names implements Naming {

		@Override
		public String of(long id) {
			return "";
		}

	}

	public static class Created implements Event {

		@Override
		public long getAccountId() {
			return 1;
		}

	}

	public static class Ticket {

		public String lockKey() {
			return "";
		}

		public String getSeat() {
			return "";
		}

	}

	public static class Job {

		public final int permits = 2;

		public boolean isUrgent() {
			return true;
		}

	}

	public interface Event {

		long getAccountId();

	}

	public record Line(Sku sku) {
	}

	public record Sku(String value) {
	}

}
