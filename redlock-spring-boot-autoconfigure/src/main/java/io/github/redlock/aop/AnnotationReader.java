package io.github.redlock.aop;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.aop.DistributedLockAttributes.Reactions;
import io.github.redlock.spi.LockRules;
import io.github.redlock.spi.LockRules.Violation;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.function.SingletonSupplier;

/**
 * Reads the attributes of one annotation, and refuses what cannot work.
 *
 * @param annotation the annotation
 * @param method the method of the target class
 * @param targetClass the class of the bean
 * @param beanFactory resolves placeholders and the names of beans
 */
record AnnotationReader(MergedAnnotation<DistributedLock> annotation, Method method, Class<?> targetClass,
		ConfigurableListableBeanFactory beanFactory) {

	/**
	 * Read all attributes.
	 * @param primary takes the lock where the annotation names no other
	 * @throws io.github.redlock.RedlockConfigurationException if they cannot work
	 */
	DistributedLockAttributes read(Supplier<Redlock> primary) {
		ResultKind kind = ResultKind.of(this.method, this.targetClass);
		AnnotatedMethod annotated = AnnotatedMethod.of(this.annotation, this.method, this.targetClass);
		List<LockKeyExpression> keys = Stream.of(this.annotation.getStringArray("key"))
			.map((key) -> LockKeyExpression.parse(resolve("key", key), annotated))
			.toList();
		String name = text("name");
		String section = name.isEmpty() ? locked().sectionName() : name;
		if (keys.isEmpty()) {
			name = name.isEmpty() ? locked().qualifiedName() : name;
			locked().require("name", name, LockRules::resource);
		}
		String condition = text("condition");
		String redlock = text("redlock");
		return new DistributedLockAttributes(this.method, kind, keys, name,
				condition.isEmpty() ? null : LockExpression.parse("condition", condition, annotated),
				duration("ttl", LockRules::ttl).orElse(null), options(section), reactions(kind),
				this.annotation.getBoolean("releaseAfterTransaction") && !hasOwnTransaction(),
				SingletonSupplier.of(() -> redlock(redlock, primary)));
	}

	private Redlock redlock(String name, Supplier<Redlock> primary) {
		try {
			return name.isEmpty() ? primary.get()
					: BeanFactoryAnnotationUtils.qualifiedBeanOfType(this.beanFactory, Redlock.class, name);
		}
		catch (NoSuchBeanDefinitionException ex) {
			throw locked().invalid("redlock", name, "names no Redlock bean: " + ex.getMessage(),
					"Use the name or a qualifier of one, or list its nodes under redlock.sets."
							+ (name.isEmpty() ? "<name>" : name) + ".nodes",
					ex);
		}
	}

	/**
	 * Whether the method runs in a transaction of its own, or in none, where its caller
	 * has one: what it has done is there for everybody when it ends.
	 */
	private boolean hasOwnTransaction() {
		return this.beanFactory.getBeanProvider(TransactionAttributeSource.class)
			.stream()
			.map((source) -> source.getTransactionAttribute(this.method, this.targetClass))
			.filter(Objects::nonNull)
			.map(TransactionDefinition::getPropagationBehavior)
			.anyMatch((propagation) -> propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW
					|| propagation == TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
	}

	private LockedMethod locked() {
		return new LockedMethod(this.method);
	}

	private LockOptions options(String section) {
		LockOptions.Builder options = LockOptions.builder()
			.name(section)
			.autoExtend(this.annotation.getBoolean("autoExtend"));
		duration("waitTime", LockRules::waitTime).ifPresent(options::waitTime);
		Optional<Duration> holdAtLeast = duration("holdAtLeast", LockRules::holdAtLeast);
		holdAtLeast.ifPresent(options::holdAtLeast);
		duration("maxHold",
				(maxHold) -> LockRules.maxHold(maxHold)
					.or(() -> holdAtLeast.flatMap((minimum) -> LockRules.maxHold(maxHold, minimum))))
			.ifPresent(options::maxHold);
		int permits = this.annotation.getInt("permits");
		locked().require("permits", permits, LockRules::permits);
		if (permits != 1 && this.annotation.getStringArray("key").length > 1) {
			throw locked().invalid("permits", permits, "goes with one key, not with several",
					"Lock them one by one, in methods that call each other, or leave permits out");
		}
		LockMode mode = this.annotation.getEnum("mode", LockMode.class);
		if (mode == LockMode.READ) {
			locked().require("permits", permits, LockRules::readPermits);
			if (this.annotation.getStringArray("key").length > 1) {
				throw locked().invalid("mode", mode, "cannot be combined with several keys", "Use a single key");
			}
		}
		return options.mode(mode).permits(permits).build();
	}

	private Reactions reactions(ResultKind kind) {
		LockFailurePolicy onUnavailable = this.annotation.getEnum("onUnavailable", LockFailurePolicy.class);
		LockFailurePolicy onNoQuorum = this.annotation.getEnum("onNoQuorum", LockFailurePolicy.class);
		List<LockFailurePolicy> wanted = List.of(onUnavailable, onNoQuorum);
		SkippedResult skipped = null;
		if (wanted.contains(LockFailurePolicy.SKIP)) {
			String attribute = (onUnavailable == LockFailurePolicy.SKIP) ? "onUnavailable" : "onNoQuorum";
			skipped = SkippedResult.of(this.method, this.targetClass, kind, attribute);
		}
		return new Reactions(onUnavailable, onNoQuorum, skipped, fallback(wanted.contains(LockFailurePolicy.FALLBACK)),
				this.annotation.getEnum("onLost", LockLossPolicy.class));
	}

	private @Nullable FallbackMethod fallback(boolean wanted) {
		String name = text("fallback");
		if (wanted && name.isEmpty()) {
			throw locked().invalid("fallback", name, "names no method, but a reaction is FALLBACK",
					"Name a method of the same bean");
		}
		if (!wanted && !name.isEmpty()) {
			throw locked().invalid("fallback", name, "would never be called",
					"Set onUnavailable or onNoQuorum to FALLBACK, or leave fallback out");
		}
		if (!wanted) {
			return null;
		}
		FallbackMethod fallback = FallbackMethod.find(name, this.method, this.targetClass);
		if (LockAnnotations.find(fallback.method(), this.targetClass).isPresent()) {
			throw locked().invalid("fallback", name, "is locked itself, by an annotation of its own or of its class",
					"Take that away, make the method protected if it is that of the class, or let it call another bean");
		}
		return fallback;
	}

	/**
	 * A text attribute, which may be left out but not be blank.
	 */
	private String text(String attribute) {
		String written = this.annotation.getString(attribute);
		String text = resolve(attribute, written);
		if (!written.isEmpty() && text.isBlank()) {
			throw locked().invalid(attribute, written, "is blank", "Give it a value, or leave it out");
		}
		return text;
	}

	/**
	 * A number attribute or its text twin.
	 */
	private Optional<Duration> duration(String name, Function<Duration, Optional<Violation>> rule) {
		long number = this.annotation.getLong(name);
		String text = this.annotation.getString(name + "String");
		if (number != DistributedLock.UNSET && !text.isEmpty()) {
			throw locked().invalid(name + "String", text, "is set together with " + name + " = " + number,
					"Keep one of them");
		}
		if (number == DistributedLock.UNSET && text.isEmpty()) {
			return Optional.empty();
		}
		Duration value = text.isEmpty() ? duration(name, name, String.valueOf(number))
				: duration(name, name + "String", text);
		locked().require(name, value, rule);
		return Optional.of(value);
	}

	private Duration duration(String name, String attribute, String written) {
		TimeUnit unit = this.annotation.getEnum("timeUnit", TimeUnit.class);
		String text = resolve(attribute, written);
		boolean plain = text.matches("[+-]?\\d+");
		Duration value;
		try {
			value = plain ? Duration.of(Long.parseLong(text), unit.toChronoUnit())
					: DurationFormatterUtils.detectAndParse(text);
		}
		catch (IllegalArgumentException | ArithmeticException ex) {
			String what = plain ? "is out of range in " + unit : "is not a duration";
			throw locked().invalid(attribute, written,
					text.equals(written) ? what : "resolves to \"" + text + "\", which " + what,
					"Write 10s, 500ms, PT10S, or a number in " + unit, ex);
		}
		// A small number without a unit is most likely meant in seconds, and a lock with
		// such a ttl would be lost at once. Short waits are common, but not as short as
		// this.
		long least = name.equals("waitTime") ? 100 : 1000;
		if (plain && unit == TimeUnit.MILLISECONDS && value.toMillis() > 0 && value.toMillis() < least) {
			throw locked().invalid(name, text, "means " + text + " milliseconds",
					"If seconds are meant, add timeUnit = TimeUnit.SECONDS; else say so: " + name + "String = \"" + text
							+ "ms\"");
		}
		return value;
	}

	private String resolve(String attribute, String text) {
		try {
			return Objects.requireNonNullElse(this.beanFactory.resolveEmbeddedValue(text), "");
		}
		catch (IllegalArgumentException ex) {
			throw locked().invalid(attribute, text, "cannot be resolved: " + ex.getMessage(),
					"Define the property, or give a default, as in ${some.property:value}", ex);
		}
	}

}
