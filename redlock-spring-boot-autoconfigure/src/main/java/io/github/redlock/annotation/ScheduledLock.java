/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.core.annotation.AliasFor;

/**
 * Indicates that only one instance runs a scheduled task at each scheduled time. The
 * other instances skip that execution. <pre class="code">
 * &#64;Scheduled(cron = "0 0 3 * * *", zone = "UTC")
 * &#64;ScheduledLock(name = "nightly-report")
 * public void createReport() {
 *     this.reports.create();
 * }
 * </pre>
 * <p>
 * Within the execution of a cron task, a call first reserves its resources for the latest
 * scheduled time that is due, and then acquires the lock. The call is skipped if another
 * instance, or another execution of the same task, has reserved that time. A call that
 * does not obtain the lock gives its reservation back. A reservation expires one minute
 * after the following time. Any other call is <em>manual</em>, and only acquires the
 * lock.
 * <p>
 * A call inside a method that has already reserved its time is manual too, because only
 * one instance runs that method. If one job calls another, the second therefore runs
 * unless its lock is held. This does not apply if the calling method has several
 * {@link #permits() permits}, or only a {@code @DistributedLock}, which reserves nothing.
 * The calls of such a method reserve the time of the cron task, like those of a task
 * without a lock, if they are made on the scheduler's thread.
 * <p>
 * Like any manual call, the call of another job is also skipped if its
 * {@link #holdAtLeast()} time has not elapsed. If several jobs, or the calls for several
 * tenants, call the same job, each of these calls runs it. A job that must wait for
 * another calls a method that has only a common {@code @DistributedLock}.
 * <p>
 * This annotation is a composed {@link DistributedLock} that skips the method without
 * waiting if another instance holds the lock. If too few Redis nodes are available, a
 * {@link io.github.redlock.NoQuorumException} is thrown instead. The first
 * {@code @ScheduledLock} call of a cron execution retries before it throws, unless its
 * method returns a future or a publisher. The retries end 10 seconds after the scheduled
 * time, or after a tenth of the task's interval or {@code redlock.fail-fast-after} if
 * that is shorter. An interrupt also ends them.
 * <p>
 * Manual calls and jobs with a fixed rate or delay do not retry. They have no
 * reservation, so a retry could repeat work that another instance has just finished.
 * <p>
 * Do not use this annotation for a job that every instance must run, such as one that
 * fills a local cache.
 * <p>
 * {@code @ScheduledLock} can be combined with {@code @DistributedLock} on the same
 * method. Its attributes have the same names and formats as those of
 * {@code @DistributedLock}, and all strings support <code>${...}</code> placeholders.
 *
 * @since 1.0.0
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@DistributedLock(waitTime = 0, onContention = LockFailurePolicy.SKIP)
public @interface ScheduledLock {

	/**
	 * The name of the task, which must be the same on all instances. The name is literal
	 * text. If the lock depends on the method arguments, also set {@link #key()}.
	 * @return the name
	 */
	@AliasFor(annotation = DistributedLock.class)
	String name();

	/**
	 * The keys that distinguish executions of the same task, for example {@code #tenant}.
	 * The locked resource is {@code name:key}.
	 * <p>
	 * Run a loop over keys outside a transaction. A transaction keeps its locks until it
	 * ends, and later calls in that transaction reuse them. If the loop reached the same
	 * tenant twice, the second call would therefore run instead of being skipped.
	 * <p>
	 * Each reservation takes memory in Redis and on the heap until the next scheduled
	 * time. For a loop over 100,000 customers, put {@code @ScheduledLock} on the cron job
	 * as well. One instance then runs the whole loop, whose calls reserve nothing. Also
	 * set {@code holdAtLeast = "0"} on the method that it calls, so that no lock stays
	 * behind for each customer.
	 * @return the keys in the format of {@link DistributedLock#key()}, none by default
	 */
	@AliasFor(annotation = DistributedLock.class)
	String[] key() default {};

	/**
	 * The minimum time that the task stays locked, measured from its start, such as
	 * {@code 1m}. It is required unless the method has only cron schedules. It should be
	 * shorter than the interval, and must not exceed {@link #maxHold()}. Any call during
	 * that time is skipped, including a manual call or a retry. However, if the instance
	 * crashes while running the task, the lock expires within its {@link #ttl() TTL}.
	 * <ul>
	 * <li>For a fixed rate or delay, use 95% of the interval, such as {@code 285s} for
	 * five minutes. Each instance counts from its own startup, so with a much shorter
	 * time, several instances run the task in each interval. A late start can skip the
	 * next run, so give the scheduler enough threads.</li>
	 * <li>For a cron job that also runs once at startup, use {@code 0}, because that run
	 * could otherwise keep the lock until after the next cron time. Each starting
	 * instance may then run the job.</li>
	 * <li>If a cron task calls the method directly, as in a loop over tenants, a short
	 * time is enough, because the scheduled time is reserved, either by this call or by
	 * the calling job.</li>
	 * <li>If the times of a cron task cannot be reserved, for example because it calls
	 * the method on another thread, use more than any instance can lag behind the first.
	 * For example, if the clocks differ by up to one minute and an hourly job can wait
	 * five minutes for a scheduler thread, the lag is up to six minutes, so {@code 10m}
	 * is enough.</li>
	 * </ul>
	 * <p>
	 * The library does not apply the 95% by itself, because the hold time also applies to
	 * manual calls. Unlike a fixed delay, the hold time counts from the start of a run.
	 * With a delay of five minutes, a run from 12:00 to 12:03 can therefore be followed
	 * by a run on another instance as early as 12:04:45, instead of at 12:08. With one
	 * property for both the interval and the hold time, the job would find its own lock
	 * still held, and skip every second run. The library warns about that at startup.
	 * <p>
	 * To retry a failed job, put {@code @Retryable} on a method of another bean, and call
	 * that method from the job. All attempts then run under one lock. The library logs a
	 * warning when a job with a hold time first fails, unless it returns a future or a
	 * reactive type.
	 * <p>
	 * If you have set {@code redlock.command-timeout}, the winner of a split vote can
	 * keep a lock with a hold time for up to nine such timeouts, during which all
	 * instances skip the job. Keep the interval of a frequent job above that time.
	 * @return the minimum hold time, none by default
	 */
	@AliasFor(annotation = DistributedLock.class)
	String holdAtLeast() default "";

	/**
	 * The number of instances that run the task at each scheduled time.
	 * @return the number of permits, 1 by default
	 */
	@AliasFor(annotation = DistributedLock.class)
	int permits() default 1;

	/**
	 * The time after which a task that is still running loses its lock. Defaults to
	 * {@code redlock.max-hold}.
	 * @return the maximum hold time
	 */
	@AliasFor(annotation = DistributedLock.class)
	String maxHold() default "";

	/**
	 * The lock's TTL in milliseconds, which bounds how long the task stays locked if the
	 * instance crashes while running it. Defaults to {@code redlock.ttl}.
	 * @return the TTL
	 */
	@AliasFor(annotation = DistributedLock.class)
	long ttl() default DistributedLock.UNSET;

	/**
	 * The TTL as a string, such as {@code 10s}. Cannot be combined with {@link #ttl()}.
	 * @return the TTL
	 */
	@AliasFor(annotation = DistributedLock.class)
	String ttlString() default "";

	/**
	 * The policy to apply if the lock is lost while the task runs.
	 * @return the policy, {@link LockLossPolicy#FAIL} by default
	 */
	@AliasFor(annotation = DistributedLock.class)
	LockLossPolicy onLost() default LockLossPolicy.FAIL;

	/**
	 * Whether the transactions of the task use the fencing table.
	 * @return {@code true} by default
	 */
	@AliasFor(annotation = DistributedLock.class)
	boolean fenced() default true;

	/**
	 * The name or qualifier of the {@link io.github.redlock.Redlock} bean to use. For
	 * nodes that are configured under {@code redlock.sets.<name>}, use the name of the
	 * node set.
	 * @return the bean name, empty by default for the primary bean
	 */
	@AliasFor(annotation = DistributedLock.class)
	String redlock() default "";

}
