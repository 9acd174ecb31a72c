/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

import io.github.redlock.annotation.DistributedLock;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.NativeDetector;
import org.springframework.stereotype.Component;

/**
 * Checks expressions. Each check has its own types, so that the hints for one cannot help
 * another.
 */
@Component
@RegisterReflection(classNames = "com.example.locks.KeyChecks$Registered",
		memberCategories = MemberCategory.INVOKE_PUBLIC_METHODS)
class KeyChecks extends Checks {

	@Autowired
	private Keys keys;

	@Override
	void run() {
		returns("#id", "k:1", () -> this.keys.id(1));
		returns("UUID and enum", "k:00000000-0000-0001-0000-000000000002:DAYS",
				() -> this.keys.joined(new UUID(1, 2), TimeUnit.DAYS));
		returns("#ids", "k:1 k:2", () -> this.keys.many(List.of(1L, 2L)));
		returns("#map['id']", "k:1", () -> this.keys.map(Map.of("id", "1")));
		returns("#root", "k:root:Keys:t:1", () -> this.keys.root(new Argument(1)));
		returns("#root.methodName", "k:methodName", this.keys::methodName);
		returns("#order.id", "k:7", () -> this.keys.getter(new Order()));
		returns("#order.id of a subclass", "k:8", () -> this.keys.getter(new RushOrder()));
		returns("#invoice.customer.name", "k:ann", () -> this.keys.nested(new Invoice()));
		returns("#record.id", "k:3", () -> this.keys.accessor(new Command(3)));
		returns("#record.lockKey()", "k:3!", () -> this.keys.call(new Ticket(3)));
		returns("#record", "k:a,4", () -> this.keys.record(new Seat("a", 4)));
		returns("#record in a record", "k:x", () -> this.keys.nestedRecord(new Line(new Sku("x"))));
		returns("#items.![id]", "k:1 k:2", () -> this.keys.projection(List.of(new Item(1), new Item(2))));
		returns("#interface.id", "k:5", () -> this.keys.subtype(new Created(5)));
		returns("template with a placeholder", "k:eu-6", () -> this.keys.template(new User(6)));
		returns("methods of the JDK", "k:a:2027", () -> this.keys.jdk("A", LocalDate.of(2027, 1, 1)));
		returns("@bean.method()", "k:n1", () -> this.keys.bean(1));
		returns("T(type).method()", "k:t:1", () -> this.keys.type(-1));
		returns("condition", "k", () -> this.keys.condition(new Job()));
		returns("permits", "k", () -> this.keys.permits(new Plan()));
		returns("#object.id with the application's hint", "k:1", () -> this.keys.object(new Registered(1)));
		if (NativeDetector.inNativeImage()) {
			fails("#object.id names the missing hint", "classNames = \"" + Unregistered.class.getName(),
					() -> this.keys.object(new Unregistered(1)));
			fails("#object as a record names the missing hint", "@RegisterReflection",
					() -> this.keys.wholeObject(new Unregistered(1)));
		}
	}

	@Component
	public static class Keys {

		@DistributedLock(name = "k", key = "#id")
		public String id(long id) {
			return held();
		}

		@DistributedLock(name = "k", key = "#id + ':' + #unit")
		public String joined(UUID id, TimeUnit unit) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ids")
		public String many(List<Long> ids) {
			return held();
		}

		@DistributedLock(name = "k", key = "#map['id']")
		public String map(Map<String, String> map) {
			return held();
		}

		@DistributedLock(name = "k", key = "#{#root.method.name}:#{#root.targetClass.simpleName}:#{#root.target.tenant}:#{#root.args[0].id}")
		public String root(Argument argument) {
			return held();
		}

		@DistributedLock(name = "k", key = "#root.methodName")
		public String methodName() {
			return held();
		}

		@DistributedLock(name = "k", key = "#order.id")
		public String getter(Order order) {
			return held();
		}

		@DistributedLock(name = "k", key = "#invoice.customer.name")
		public String nested(Invoice invoice) {
			return held();
		}

		@DistributedLock(name = "k", key = "#command.id")
		public String accessor(Command command) {
			return held();
		}

		@DistributedLock(name = "k", key = "#ticket.lockKey()")
		public String call(Ticket ticket) {
			return held();
		}

		@DistributedLock(name = "k", key = "#seat")
		public String record(Seat seat) {
			return held();
		}

		@DistributedLock(name = "k", key = "#line")
		public String nestedRecord(Line line) {
			return held();
		}

		@DistributedLock(name = "k", key = "#items.![id]")
		public String projection(List<Item> items) {
			return held();
		}

		@DistributedLock(name = "k", key = "#event.id")
		public String subtype(Event event) {
			return held();
		}

		@DistributedLock(name = "k", key = "${region:eu}-#{#user.id}")
		public String template(User user) {
			return held();
		}

		@DistributedLock(name = "k", key = "#name.toLowerCase() + ':' + #day.year")
		public String jdk(String name, LocalDate day) {
			return held();
		}

		@DistributedLock(name = "k", key = "@names.of(#id)")
		public String bean(long id) {
			return held();
		}

		@DistributedLock(name = "k", key = "T(com.example.locks.KeyChecks$Tenants).current() + ':' + T(Math).abs(#id)")
		public String type(long id) {
			return held();
		}

		@DistributedLock(name = "k", condition = "#job.urgent")
		public String condition(Job job) {
			return held();
		}

		@DistributedLock(name = "k", permitsString = "#plan.permits")
		public String permits(Plan plan) {
			return held();
		}

		@DistributedLock(name = "k", key = "#value.id")
		public String object(Object value) {
			return held();
		}

		@DistributedLock(name = "k", key = "#value")
		public String wholeObject(Object value) {
			return held();
		}

		public String getTenant() {
			return "t";
		}

	}

	public interface Naming {

		String of(long id);

	}

	@Component("names")
	static class Names implements Naming {

		@Override
		public String of(long id) {
			return "n" + id;
		}

	}

	public static class Tenants {

		public static String current() {
			return "t";
		}

	}

	public static class Order {

		public long getId() {
			return 7;
		}

	}

	public static class RushOrder extends Order {

		@Override
		public long getId() {
			return 8;
		}

	}

	public static class Invoice {

		public Customer getCustomer() {
			return new Customer();
		}

	}

	public static class Customer {

		public String getName() {
			return "ann";
		}

	}

	public static class Job {

		public boolean isUrgent() {
			return true;
		}

	}

	public static class Plan {

		public final int permits = 2;

	}

	public interface Event {

		long id();

	}

	public record Ticket(long id) {

		public String lockKey() {
			return this.id + "!";
		}

	}

	record Created(long id) implements Event {
	}

	public record Argument(long id) {
	}

	record Command(long id) {
	}

	record Seat(String show, int number) {
	}

	public record Line(Sku sku) {
	}

	public record Sku(String value) {
	}

	public record Item(long id) {
	}

	public record User(long id) {
	}

	public record Registered(long id) {
	}

	public record Unregistered(long id) {
	}

}
