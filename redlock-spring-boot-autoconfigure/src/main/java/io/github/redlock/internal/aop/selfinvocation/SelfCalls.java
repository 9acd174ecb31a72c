/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Finds the calls on {@code this} in the bytecode of a bean, without following the
 * receiver. If a method obtains no other value whose type fits the receiver of a call,
 * that receiver can only be {@code this}. The rule misses a few calls, but never mistakes
 * a call on a proxy or on another instance.
 * <p>
 * Compilers pass {@code this} to generated code: as the first fitting parameter of a
 * static method, or in the field {@code this$0} of an anonymous class.
 */
final class SelfCalls {

	private static final Pattern ANONYMOUS = Pattern.compile(".*\\$\\d+");

	/** The fields in which Kotlin saves local variables while a function is suspended. */
	private static final Pattern SAVED_VARIABLE = Pattern.compile("L\\$\\d+");

	/** The types with which code can hold one of this library's locks. */
	private static final Pattern LOCK_API = Pattern.compile("io/github/redlock/(Redlock|LockHandle|Distributed\\w+)"
			+ "|java/util/concurrent/locks/Lock|.*/\\w*(LockRegistry|LockProvider|LockingTaskExecutor)");

	private final Class<?> beanClass;

	private final Set<String> usersOfLockApi = new HashSet<>();

	/** The bean's class, superclasses and interfaces, by their internal names. */
	private final Map<String, Class<?>> types = new LinkedHashMap<>();

	SelfCalls(Class<?> beanClass) {
		this.beanClass = beanClass;
		for (Class<?> type = beanClass; type != null && type != Object.class; type = type.getSuperclass()) {
			this.types.put(Type.getInternalName(type), type);
		}
		addInterfaces(List.copyOf(this.types.values()));
	}

	private void addInterfaces(List<Class<?>> subtypes) {
		List<Class<?>> interfaces = subtypes.stream().flatMap((type) -> Stream.of(type.getInterfaces())).toList();
		for (Class<?> type : interfaces) {
			// Move the interface behind its subtypes.
			this.types.remove(Type.getInternalName(type));
			this.types.put(Type.getInternalName(type), type);
		}
		if (!interfaces.isEmpty()) {
			addInterfaces(interfaces);
		}
	}

	/** Return the types of the bean, in the order in which a method is looked up. */
	Collection<Class<?>> types() {
		return this.types.values();
	}

	/**
	 * Read the methods of a type of the bean, or of an anonymous class in such a type.
	 */
	List<Body> read(String internalName) throws IOException {
		List<Body> bodies = new ArrayList<>();
		try (InputStream bytes = this.beanClass.getResourceAsStream("/" + internalName + ".class")) {
			if (bytes == null) {
				throw new FileNotFoundException(internalName);
			}
			new ClassReader(bytes).accept(new ClassVisitor(SpringAsmInfo.ASM_VERSION) {

				@Override
				public MethodVisitor visitMethod(int access, String name, String descriptor, @Nullable String generic,
						String @Nullable [] exceptions) {
					Body body = new Body(internalName, name, descriptor, access, new ArrayList<>());
					bodies.add(body);
					return new BodyReader(body);
				}

			}, 0);
		}
		return bodies;
	}

	/** Return whether a method that has been read can lock without an annotation. */
	boolean usesLockApi(Body body) {
		return this.usersOfLockApi.contains(body.id());
	}

	/** Return the first parameter that can be the bean. */
	private Optional<Type> beanParameter(String descriptor) {
		return Stream.of(Type.getArgumentTypes(descriptor))
			.filter((type) -> type.getSort() == Type.OBJECT && this.types.containsKey(type.getInternalName()))
			.findFirst();
	}

	private boolean fits(Type value, Class<?> receiver) {
		Type element = (value.getSort() == Type.ARRAY) ? value.getElementType() : value;
		try {
			return element.getSort() == Type.OBJECT && receiver
				.isAssignableFrom(ClassUtils.forName(element.getClassName(), this.beanClass.getClassLoader()));
		}
		catch (ClassNotFoundException | LinkageError _) {
			return true;
		}
	}

	/**
	 * A method, with its calls to methods of the bean's types.
	 *
	 * @param owner the internal name of the declaring class
	 */
	record Body(String owner, String name, String descriptor, int access, List<Call> calls) {

		String signature() {
			return this.name + this.descriptor;
		}

		String id() {
			return this.owner + "." + signature();
		}

		boolean is(int flags) {
			return (this.access & flags) != 0;
		}

		/** Kotlin does not mark all of its generated methods as synthetic. */
		boolean isGenerated() {
			return is(Opcodes.ACC_SYNTHETIC) || this.name.contains("$lambda");
		}

	}

	/**
	 * A call or a method reference.
	 *
	 * @param owner the internal name of the class in which the method is looked up
	 * @param virtual whether an override of the method would run instead
	 * @param onThis whether the receiver is known to be the bean itself
	 */
	record Call(String owner, String signature, boolean virtual, boolean onThis, int line, PassedParameters arguments) {

		boolean createsAnonymousClass() {
			return this.signature.startsWith("<init>");
		}

	}

	private final class BodyReader extends MethodVisitor {

		private final Body body;

		private final ParameterTracker parameters;

		private final List<Type> obtained = new ArrayList<>();

		/** Each call can be evaluated only after the whole method has been read. */
		private final List<Supplier<Call>> calls = new ArrayList<>();

		private int line;

		private boolean restoresVariable;

		BodyReader(Body body) {
			super(SpringAsmInfo.ASM_VERSION);
			this.body = body;
			this.parameters = new ParameterTracker(body.descriptor, body.is(Opcodes.ACC_STATIC));
			this.mv = this.parameters;
			this.obtained.addAll(List.of(Type.getArgumentTypes(body.descriptor)));
			if (body.is(Opcodes.ACC_STATIC)) {
				beanParameter(body.descriptor).ifPresent(this.obtained::remove);
			}
		}

		@Override
		public void visitLineNumber(int number, Label start) {
			this.line = number;
		}

		@Override
		public void visitTypeInsn(int opcode, String type) {
			super.visitTypeInsn(opcode, type);
			if (opcode != Opcodes.INSTANCEOF && !this.restoresVariable) {
				this.obtained.add(Type.getObjectType(type));
			}
			this.restoresVariable = false;
		}

		@Override
		public void visitVarInsn(int opcode, int variable) {
			super.visitVarInsn(opcode, variable);
			this.restoresVariable = false;
		}

		@Override
		public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
			super.visitFieldInsn(opcode, owner, name, descriptor);
			this.restoresVariable = opcode == Opcodes.GETFIELD && SAVED_VARIABLE.matcher(name).matches();
			if (!name.equals("this$0") || SelfCalls.this.types.containsKey(owner)) {
				this.obtained.add(Type.getType(descriptor));
			}
		}

		@Override
		public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
			this.obtained.add(Type.getReturnType(descriptor));
			if (LOCK_API.matcher(owner).matches()) {
				SelfCalls.this.usersOfLockApi.add(this.body.id());
			}
			boolean constructor = name.equals("<init>");
			if (constructor ? ANONYMOUS.matcher(owner).matches() : SelfCalls.this.types.containsKey(owner)) {
				Optional<Type> receiver = (constructor || opcode == Opcodes.INVOKESTATIC) ? beanParameter(descriptor)
						: Optional.of(Type.getObjectType(owner));
				add(receiver, owner, name + descriptor,
						opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE,
						constructor ? () -> PassedParameters.NONE : this.parameters.nextCall(descriptor));
			}
			super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
		}

		@Override
		public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
			super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
			this.obtained.add(Type.getReturnType(descriptor));
			if (arguments.length > 1 && arguments[1] instanceof Handle target
					&& target.getTag() != Opcodes.H_NEWINVOKESPECIAL
					&& SelfCalls.this.types.containsKey(target.getOwner())) {
				// The parameters are the values that the lambda or reference captures.
				add(beanParameter(descriptor), target.getOwner(), target.getName() + target.getDesc(),
						target.getTag() == Opcodes.H_INVOKEVIRTUAL || target.getTag() == Opcodes.H_INVOKEINTERFACE,
						() -> PassedParameters.NONE);
			}
		}

		private void add(Optional<Type> receiver, String owner, String signature, boolean virtual,
				Supplier<PassedParameters> arguments) {
			int line = this.line;
			receiver.map((type) -> SelfCalls.this.types.get(type.getInternalName()))
				.ifPresent((type) -> this.calls.add(() -> new Call(owner, signature, virtual,
						this.obtained.stream().noneMatch((value) -> fits(value, type)), line, arguments.get())));
		}

		@Override
		public void visitEnd() {
			this.calls.forEach((call) -> this.body.calls.add(call.get()));
		}

	}

}
