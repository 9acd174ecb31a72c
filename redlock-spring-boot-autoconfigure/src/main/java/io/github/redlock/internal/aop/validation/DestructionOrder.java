package io.github.redlock.internal.aop.validation;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

import io.github.redlock.Redlock;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.TaskScheduler;

/**
 * Makes the container destroy whoever still locks before it closes the locks: beans with
 * locked methods, as if they had {@link Redlock} injected, and the executors and
 * schedulers that run their methods and may have to finish what waits in their queues.
 *
 * @param beanFactory has the beans
 * @param partsOfLocks types of beans that a lock uses, which outlive it together with
 * what they use
 */
record DestructionOrder(ConfigurableListableBeanFactory beanFactory, List<Class<?>> partsOfLocks) {

	/**
	 * Apply the order to the locks of this container; those of a parent close later
	 * anyway.
	 * @param locked the names of beans with locked methods
	 */
	void apply(Collection<String> locked) {
		Set<String> outliving = new HashSet<>();
		List<String> locks = names(Redlock.class);
		locks.forEach((lock) -> addWithDependencies(lock, outliving));
		this.partsOfLocks.forEach((type) -> names(type).forEach((part) -> addWithDependencies(part, outliving)));
		Set<String> users = new LinkedHashSet<>(locked);
		users.addAll(names(Executor.class));
		users.addAll(names(TaskScheduler.class));
		users.removeAll(outliving);
		locks.forEach((lock) -> users.forEach((user) -> this.beanFactory.registerDependentBean(lock, user)));
	}

	private void addWithDependencies(String name, Set<String> found) {
		if (found.add(name)) {
			for (String dependency : this.beanFactory.getDependenciesForBean(name)) {
				addWithDependencies(dependency, found);
			}
		}
	}

	private List<String> names(Class<?> type) {
		return Arrays.asList(this.beanFactory.getBeanNamesForType(type, true, false));
	}

}
