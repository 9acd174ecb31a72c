package io.github.redlock.aop;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.annotation.DistributedLock;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Finds {@link DistributedLock}, wherever it may stand.
 */
final class LockAnnotations {

	private static final List<String> FRAMEWORK = Stream
		.of("aop", "beans", "boot", "context", "core", "data", "http", "scheduling", "security", "transaction", "web")
		.map((name) -> "org.springframework." + name + ".")
		.toList();

	private static final Map<Class<?>, Boolean> OCCURS = new ConcurrentReferenceHashMap<>();

	private LockAnnotations() {
	}

	/**
	 * Whether a class may have the annotation. Classes of the framework do not, and most
	 * beans of a small application are such. The packages are named one by one, because
	 * an application may lie below {@code org.springframework}, too.
	 */
	static boolean isCandidate(Class<?> type) {
		return FRAMEWORK.stream().noneMatch(type.getName()::startsWith)
				&& AnnotationUtils.isCandidateClass(type, DistributedLock.class);
	}

	/**
	 * Whether the annotation stands anywhere in a class or above it. Only such a class is
	 * searched method by method, which takes much longer.
	 */
	private static boolean occursIn(Class<?> type) {
		return OCCURS.computeIfAbsent(type, LockAnnotations::searchHierarchy);
	}

	private static boolean searchHierarchy(@Nullable Class<?> type) {
		if (type == null || !AnnotationUtils.isCandidateClass(type, DistributedLock.class)) {
			return false;
		}
		return isAnnotated(type)
				|| Stream.of(ReflectionUtils.getDeclaredMethods(type)).anyMatch(LockAnnotations::isAnnotated)
				|| searchHierarchy(type.getSuperclass())
				|| Stream.of(type.getInterfaces()).anyMatch(LockAnnotations::searchHierarchy);
	}

	private static boolean isAnnotated(AnnotatedElement element) {
		return MergedAnnotations.from(element).isPresent(DistributedLock.class);
	}

	/**
	 * The methods of a class to which an annotation applies.
	 */
	static Set<Method> lockedMethods(Class<?> type) {
		return (isCandidate(type) && occursIn(type))
				? MethodIntrospector.selectMethods(type, (MethodFilter) (method) -> find(method, type).isPresent())
				: Set.of();
	}

	/**
	 * The annotation that applies to a method: its own, also inherited or composed, or,
	 * for a public method, that of its class.
	 */
	static Optional<MergedAnnotation<DistributedLock>> find(Method method, Class<?> targetClass) {
		if (!occursIn(targetClass) && !occursIn(method.getDeclaringClass())) {
			return Optional.empty();
		}
		Method specific = specific(method, targetClass);
		// A superclass that does not have the interface may provide its method.
		Stream<Method> declared = ClassUtils.getAllInterfacesForClassAsSet(targetClass)
			.stream()
			.flatMap((type) -> Stream.of(type.getMethods()))
			.filter((each) -> AnnotatedMethod.isImplementedBy(each, specific, targetClass));
		return Stream.concat(Stream.of(specific), declared)
			.map(LockAnnotations::findOwn)
			.filter(MergedAnnotation::isPresent)
			.findFirst()
			.or(() -> findOnClass(specific, targetClass));
	}

	/**
	 * The annotation of a class holds for public methods of that class and of its
	 * subclasses, but not for methods that it inherits.
	 */
	private static Optional<MergedAnnotation<DistributedLock>> findOnClass(Method method, Class<?> targetClass) {
		boolean ordinary = Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers())
				&& !method.isSynthetic() && !ReflectionUtils.isObjectMethod(method);
		MergedAnnotation<DistributedLock> ofClass = MergedAnnotations.from(targetClass, SearchStrategy.TYPE_HIERARCHY)
			.get(DistributedLock.class);
		boolean applies = ordinary && ofClass.getSource() instanceof Class<?> annotated
				&& (annotated.isAssignableFrom(method.getDeclaringClass()) || (annotated.isInterface()
						&& ClassUtils.hasMethod(annotated, method.getName(), method.getParameterTypes())));
		return applies ? Optional.of(ofClass) : Optional.empty();
	}

	/**
	 * The method of the source code, with the names of its parameters; a proxy class has
	 * only copies.
	 */
	static Method specific(Method method, Class<?> targetClass) {
		return Proxy.isProxyClass(targetClass) ? method : AopUtils.getMostSpecificMethod(method, targetClass);
	}

	static MergedAnnotation<DistributedLock> findOwn(Method method) {
		return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).get(DistributedLock.class);
	}

}
