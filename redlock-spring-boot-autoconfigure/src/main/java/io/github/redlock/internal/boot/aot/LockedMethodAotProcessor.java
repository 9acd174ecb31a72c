/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.aot;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.key.LockExpression;
import io.github.redlock.internal.aop.key.LockKeyRoot;
import io.github.redlock.internal.aop.key.Supertypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.Environment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.Projection;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.QualifiedIdentifier;
import org.springframework.expression.spel.ast.Selection;
import org.springframework.expression.spel.support.StandardTypeLocator;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Registers the reflection hints that an application's locked methods need in a native
 * image. This class runs only at build time.
 * <p>
 * An image shows only the methods that have a hint, so a lock annotation on any other
 * method is ignored without an error. This processor therefore registers each class with
 * locked methods, including those in the application's packages that no bean definition
 * reveals, as when a {@code @Bean} method returns an interface.
 * <p>
 * For an expression such as {@code #order.customer.id}, it collects the names
 * {@code customer} and {@code id} from the syntax tree. It registers the members with
 * those names on the parameter types, and then on the types that those members return. An
 * image hides an overriding method that has no hint of its own, so the known subtypes of
 * each type are treated alike. Any other subtype is called through its
 * {@link Supertypes}.
 * <p>
 * Applications on the JVM are also processed ahead of time, and need none of these hints.
 * A class or an expression that cannot be analyzed therefore never fails the build.
 */
public final class LockedMethodAotProcessor implements BeanFactoryInitializationAotProcessor {

	private static final Logger logger = LoggerFactory.getLogger(LockedMethodAotProcessor.class);

	/**
	 * The usual public classes behind a collection or a map, which no scan can find. An
	 * image often lists their methods, and those of supertypes such as
	 * {@code AbstractList}, without being able to call them. The internal classes behind
	 * {@code List.of}, {@code Set.of} or {@code Arrays.asList} are called through those
	 * supertypes. Do not add them. Any hint also reveals their constructors, whose
	 * parameters of type {@code E[]} make Jackson fail for every such collection that the
	 * application serializes.
	 */
	private static final List<Class<?>> JDK_COLLECTIONS = List.of(ArrayList.class, LinkedList.class, HashSet.class,
			LinkedHashSet.class, TreeSet.class, HashMap.class, LinkedHashMap.class, TreeMap.class,
			ConcurrentHashMap.class);

	@Override
	public BeanFactoryInitializationAotContribution processAheadOfTime(ConfigurableListableBeanFactory beanFactory) {
		return (generation, _) -> new Registrar(beanFactory, generation.getRuntimeHints().reflection()).register();
	}

	/** Run an analysis, which fails if a class refers to a library that is absent. */
	private static void attempt(Object subject, Runnable analysis) {
		try {
			analysis.run();
		}
		catch (RuntimeException | LinkageError ex) {
			logger.debug("Cannot register the reflection hints for {}", subject, ex);
		}
	}

	private static final class Registrar {

		private final ConfigurableListableBeanFactory beanFactory;

		private final ReflectionHints hints;

		private final List<String> applicationPackages;

		private final Map<String, List<Class<?>>> scannedPackages = new HashMap<>();

		Registrar(ConfigurableListableBeanFactory beanFactory, ReflectionHints hints) {
			this.beanFactory = beanFactory;
			this.hints = hints;
			this.applicationPackages = AutoConfigurationPackages.has(beanFactory)
					? AutoConfigurationPackages.get(beanFactory) : List.of();
		}

		void register() {
			this.hints.registerType(LockKeyRoot.class, MemberCategory.INVOKE_PUBLIC_METHODS);
			Set<Class<?>> types = new LinkedHashSet<>(scan(this.applicationPackages));
			for (String name : this.beanFactory.getBeanDefinitionNames()) {
				attempt(name, () -> beanTypes(name).forEach(types::add));
			}
			types.forEach((type) -> attempt(type, () -> registerLockedMethods(type)));
		}

		/** Return the declared type of a bean, and that of its proxy or its product. */
		private Stream<Class<?>> beanTypes(String name) {
			Class<?> declared = this.beanFactory.containsBeanDefinition(name)
					? this.beanFactory.getMergedBeanDefinition(name).getResolvableType().resolve() : null;
			return Stream.concat(Stream.ofNullable(declared), Stream.ofNullable(this.beanFactory.getType(name, false)))
				.map(ClassUtils::getUserClass);
		}

		private void registerLockedMethods(Class<?> type) {
			Set<Method> methods = LockAnnotations.lockedMethods(type);
			if (!methods.isEmpty()) {
				registerHierarchy(type);
			}
			for (Method method : methods) {
				LockAnnotations.findEffective(method, type)
					.stream()
					.flatMap(Registrar::expressions)
					.forEach((text) -> attempt(text, () -> registerExpression(text, method, type)));
			}
		}

		/**
		 * Register the methods of a type and its supertypes, any of which can declare an
		 * annotation, the names of the parameters or a fallback.
		 */
		private void registerHierarchy(@Nullable Class<?> type) {
			if (type != null && type != Object.class) {
				// Refer to the type by name, because Spring skips an anonymous class.
				this.hints.registerType(TypeReference.of(type.getName()), MemberCategory.INVOKE_DECLARED_METHODS);
				registerHierarchy(type.getSuperclass());
				Stream.of(type.getInterfaces()).forEach(this::registerHierarchy);
			}
		}

		private static Stream<String> expressions(MergedAnnotation<DistributedLock> lock) {
			return Stream
				.concat(Stream.of(lock.getStringArray("key")),
						Stream.of(lock.getString("condition"), lock.getString("permitsString")))
				.filter(StringUtils::hasText);
		}

		private void registerExpression(String text, Method method, Class<?> targetClass) {
			Environment environment = this.beanFactory.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME,
					Environment.class);
			Set<String> names = new HashSet<>();
			List<Class<?>> roots = new ArrayList<>(List.of(LockKeyRoot.class, targetClass));
			for (SpelNode node : LockExpression.nodes(environment.resolvePlaceholders(text))) {
				switch (node) {
					case PropertyOrFieldReference property -> {
						String suffix = StringUtils.capitalize(property.getName());
						Collections.addAll(names, property.getName(), "get" + suffix, "is" + suffix);
					}
					case MethodReference call -> names.add(call.getName());
					// These create collections, or iterate over the entries of a map.
					case InlineList _, InlineMap _, Projection _, Selection _ ->
						Collections.addAll(roots, List.class, Map.class, Map.Entry.class);
					case BeanReference bean -> attempt(text, () -> beanTypes(bean.getName()).forEach(roots::add));
					case QualifiedIdentifier type ->
						attempt(text, () -> roots.add(registerNamedType(type.toStringAST())));
					default -> {
					}
				}
			}
			Members members = new Members(names);
			roots.forEach((root) -> members.register(ResolvableType.forClass(root)));
			for (int i = 0; i < method.getParameterCount(); i++) {
				members.register(ResolvableType.forMethodParameter(method, i, targetClass));
			}
		}

		/** Register the type in {@code T(name)} or {@code new name()}. */
		private Class<?> registerNamedType(String name) {
			Class<?> type = new StandardTypeLocator(this.beanFactory.getBeanClassLoader()).findType(name);
			this.hints.registerType(type, MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS);
			return type;
		}

		/** Omit the default package, whose scan would load the whole classpath. */
		private List<Class<?>> scan(List<String> packages) {
			return packages.stream()
				.filter(StringUtils::hasText)
				.flatMap((name) -> this.scannedPackages.computeIfAbsent(name, this::loadClasses).stream())
				.toList();
		}

		private List<Class<?>> loadClasses(String packageName) {
			ClassLoader classLoader = this.beanFactory.getBeanClassLoader();
			List<Class<?>> classes = new ArrayList<>();
			attempt(packageName, () -> {
				for (BeanDefinition found : new ClassScanner(classLoader).findCandidateComponents(packageName)) {
					String name = Objects.requireNonNull(found.getBeanClassName());
					attempt(name, () -> classes.add(ClassUtils.resolveClassName(name, classLoader)));
				}
			});
			return classes;
		}

		/**
		 * Registers the members that one expression names. It also registers all
		 * components of a record, because a record can be a key as a whole.
		 */
		private final class Members {

			private final Set<String> names;

			private final Set<Object> visited = new HashSet<>();

			Members(Set<String> names) {
				this.names = names;
			}

			void register(ResolvableType type) {
				Class<?> resolved = type.resolve();
				// Remember the declaration too, so that List<A> does not hide List<B>.
				if (resolved == null || resolved.isPrimitive()
						|| !this.visited.add(List.of(type.getType(), resolved))) {
					return;
				}
				attempt(resolved, () -> {
					register(type.getComponentType());
					Stream.of(type.getGenerics()).forEach(this::register);
					registerMembers(resolved);
					subtypes(resolved).forEach((subtype) -> attempt(subtype, () -> registerMembers(subtype)));
				});
			}

			private void registerMembers(Class<?> type) {
				if (!this.visited.add(type)) {
					return;
				}
				Stream<Method> accessors = type.isRecord()
						? Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor) : Stream.empty();
				Stream.concat(accessors, namedMethods(type)).forEach((method) -> {
					registerMethod(method);
					register(ResolvableType.forMethodReturnType(method, type));
				});
				// A method of a hidden or non-public class is called through a supertype.
				Supertypes.of(type).flatMap(this::namedMethods).forEach(this::registerMethod);
				for (Field field : type.getFields()) {
					if (this.names.contains(field.getName())) {
						Registrar.this.hints.registerField(field);
						register(ResolvableType.forField(field, type));
					}
				}
			}

			private Stream<Method> namedMethods(Class<?> type) {
				return Stream.of(type.getMethods()).filter((method) -> this.names.contains(method.getName()));
			}

			private void registerMethod(Method method) {
				Registrar.this.hints.registerType(TypeReference.of(method.getDeclaringClass().getName()),
						(hint) -> hint.withMethod(method.getName(), TypeReference.listOf(method.getParameterTypes()),
								ExecutableMode.INVOKE));
			}

			/**
			 * Return the subtypes in the application's packages and, for an abstract
			 * type, in its own package. A library's package can be large, so it is
			 * scanned only if the expression may use the type.
			 */
			private Stream<Class<?>> subtypes(Class<?> type) {
				if (type == Object.class || Modifier.isFinal(type.getModifiers())) {
					return Stream.empty();
				}
				List<String> packages = new ArrayList<>(Registrar.this.applicationPackages);
				if (Modifier.isAbstract(type.getModifiers()) && type.getClassLoader() != null
						&& (type.isSealed() || namedMethods(type).findAny().isPresent())) {
					packages.add(type.getPackageName());
				}
				return Stream.concat(JDK_COLLECTIONS.stream(), scan(packages).stream()).filter(type::isAssignableFrom);
			}

		}

	}

	/**
	 * Finds classes whether or not they are components, including inner classes. It omits
	 * configuration classes and those with {@code @ConditionalOnClass}. An active one has
	 * a bean definition, and Spring would warn about the annotations of an inactive one.
	 */
	private static final class ClassScanner extends ClassPathScanningCandidateComponentProvider {

		ClassScanner(@Nullable ClassLoader classLoader) {
			super(false);
			setResourceLoader(new DefaultResourceLoader(classLoader));
			// Without a filter, Spring would list only the classes in a component index.
			addIncludeFilter((_, _) -> true);
		}

		@Override
		protected boolean isCandidateComponent(MetadataReader reader) {
			MergedAnnotations annotations = reader.getAnnotationMetadata().getAnnotations();
			return !annotations.isPresent(Configuration.class) && !annotations.isPresent(ConditionalOnClass.class);
		}

		@Override
		protected boolean isCandidateComponent(AnnotatedBeanDefinition definition) {
			return true;
		}

	}

}
