/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.selfinvocation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

import static io.github.redlock.internal.aop.selfinvocation.PassedParameters.UNKNOWN;

/**
 * Finds the {@link PassedParameters} of the calls in one method, by following the top of
 * the operand stack. It forgets the stack at each branch, and at each instruction that it
 * does not model, so it can miss a parameter but never mistakes one.
 * <p>
 * It also notes which parameters the method compares, because {@code save(bodyId)} after
 * {@code if (pathId != bodyId) throw ...} passes the value of both. A comparison does not
 * count if it leaves the method when the two are equal.
 */
final class ParameterTracker extends MethodVisitor {

	private static final Set<String> BOXES = Set.of("java/lang/Long", "java/lang/Integer", "java/lang/Short",
			"java/lang/Byte", "java/lang/Character");

	/** The index of each parameter, by its local variable. */
	private final Map<Integer, Integer> parameters = new HashMap<>();

	private final Set<Integer> reassigned = new HashSet<>();

	/** The values on top of the stack, as indexes of parameters. */
	private final List<Integer> stack = new ArrayList<>();

	private final List<Set<Integer>> compared = new ArrayList<>();

	/** The jump that would be taken if the latest compared parameters differ. */
	private int jumpIfDifferent = Opcodes.NOP;

	/** Whether the current instruction runs only if those parameters are equal. */
	private boolean equal;

	ParameterTracker(String descriptor, boolean isStatic) {
		super(SpringAsmInfo.ASM_VERSION);
		int variable = isStatic ? 0 : 1;
		for (Type type : Type.getArgumentTypes(descriptor)) {
			this.parameters.put(variable, this.parameters.size());
			variable += type.getSize();
		}
	}

	/**
	 * Return the arguments of the call that is visited next. The result is available once
	 * the whole method has been read.
	 */
	Supplier<PassedParameters> nextCall(String descriptor) {
		this.equal = false;
		List<Integer> arguments = top(Type.getArgumentTypes(descriptor).length);
		List<Set<Integer>> pairs = List.copyOf(this.compared);
		return () -> new PassedParameters(
				arguments.stream().map((each) -> this.reassigned.contains(each) ? UNKNOWN : each).toList(),
				Set.copyOf(pairs));
	}

	@Override
	public void visitVarInsn(int opcode, int variable) {
		int parameter = this.parameters.getOrDefault(variable, UNKNOWN);
		if (opcode >= Opcodes.ILOAD && opcode <= Opcodes.ALOAD) {
			replace(0, parameter);
		}
		else {
			this.reassigned.add(parameter);
			forget();
		}
	}

	@Override
	public void visitIincInsn(int variable, int increment) {
		this.reassigned.add(this.parameters.getOrDefault(variable, UNKNOWN));
	}

	@Override
	public void visitInsn(int opcode) {
		if ((opcode >= Opcodes.ACONST_NULL && opcode <= Opcodes.DCONST_1) || opcode == Opcodes.DUP) {
			replace(0, (opcode == Opcodes.DUP) ? top(1).getFirst() : UNKNOWN);
		}
		else if (opcode >= Opcodes.IADD && opcode <= Opcodes.DREM) {
			replace(2, UNKNOWN);
		}
		else if (opcode >= Opcodes.INEG && opcode <= Opcodes.DNEG) {
			replace(1, UNKNOWN);
		}
		else if (opcode >= Opcodes.I2L && opcode <= Opcodes.I2S) {
			replace(1, (opcode == Opcodes.I2L) ? top(1).getFirst() : UNKNOWN);
		}
		else if (opcode >= Opcodes.LCMP && opcode <= Opcodes.DCMPG) {
			compare(2, Opcodes.IFNE);
		}
		else {
			if (this.equal && (opcode == Opcodes.ATHROW || (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN))) {
				this.compared.removeLast();
				this.equal = false;
			}
			forget();
		}
	}

	@Override
	public void visitIntInsn(int opcode, int operand) {
		replace((opcode == Opcodes.NEWARRAY) ? 1 : 0, UNKNOWN);
	}

	@Override
	public void visitLdcInsn(Object value) {
		replace(0, UNKNOWN);
	}

	@Override
	public void visitTypeInsn(int opcode, String type) {
		if (opcode != Opcodes.CHECKCAST) {
			replace((opcode == Opcodes.NEW) ? 0 : 1, UNKNOWN);
		}
	}

	@Override
	public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
		if (opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC) {
			replace((opcode == Opcodes.GETFIELD) ? 1 : 0, UNKNOWN);
		}
		else {
			forget();
		}
	}

	@Override
	public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
		int arguments = Type.getArgumentTypes(descriptor).length;
		int operands = arguments + ((opcode == Opcodes.INVOKESTATIC) ? 0 : 1);
		Type result = Type.getReturnType(descriptor);
		if (BOXES.contains(owner) && operands == 1 && (name.equals("valueOf") || name.endsWith("Value"))) {
			return;
		}
		// Besides equals() and compareTo(), a helper such as requireSame(a, b) can
		// compare.
		if (arguments == 2 || result.equals(Type.BOOLEAN_TYPE) || (operands == 2 && result.equals(Type.INT_TYPE))) {
			compare(operands, (name.equals("equals") || name.equals("areEqual")) ? Opcodes.IFEQ : Opcodes.NOP);
		}
		else {
			replace(operands, UNKNOWN);
		}
		if (result.equals(Type.VOID_TYPE)) {
			pop(1);
		}
	}

	@Override
	public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
		replace(Type.getArgumentTypes(descriptor).length, UNKNOWN);
	}

	@Override
	public void visitJumpInsn(int opcode, Label label) {
		if (opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE) {
			compare(2, (opcode == Opcodes.IF_ICMPNE || opcode == Opcodes.IF_ACMPNE) ? opcode : Opcodes.NOP);
		}
		this.equal = opcode == this.jumpIfDifferent;
		forget();
	}

	/** Each target of a jump, each case of a switch and each handler has a frame. */
	@Override
	public void visitFrame(int type, int locals, Object @Nullable [] localTypes, int values,
			Object @Nullable [] valueTypes) {
		this.equal = false;
		forget();
	}

	@Override
	public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
		forget();
	}

	/** Replace the operands of a possible comparison with its result. */
	private void compare(int operands, int jumpIfDifferent) {
		List<Integer> known = top(operands).stream().filter((each) -> each != UNKNOWN).distinct().toList();
		replace(operands, UNKNOWN);
		for (int i = 0; i < known.size(); i++) {
			for (int other : known.subList(0, i)) {
				this.compared.add(Set.of(known.get(i), other));
				this.jumpIfDifferent = jumpIfDifferent;
				this.equal = false;
			}
		}
	}

	/** Return the topmost values, of which the last is the top. */
	private List<Integer> top(int count) {
		List<Integer> values = new ArrayList<>();
		for (int i = this.stack.size() - count; i < this.stack.size(); i++) {
			values.add((i >= 0) ? this.stack.get(i) : UNKNOWN);
		}
		return values;
	}

	private void replace(int operands, int result) {
		pop(operands);
		this.stack.add(result);
	}

	private void pop(int count) {
		this.stack.subList(Math.max(this.stack.size() - count, 0), this.stack.size()).clear();
		this.jumpIfDifferent = Opcodes.NOP;
	}

	private void forget() {
		pop(this.stack.size());
	}

}
