/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.EnumSet;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests the parts of the explorer that need no server. */
class ExplorerTests {

	private static final List<NamedScenario> SCENARIOS = NamedScenario.all();

	private final Generator generator = new Generator(Setup.parse("postgresql+snapshot"));

	@Test
	void eachCostHasNamedScenario() {
		assertThat(SCENARIOS.stream().flatMap((named) -> named.costs().stream())).contains(Cost.values());
	}

	@Test
	void eachExceptionHasNamedScenarioThatLosesUpdate() {
		assertThat(SCENARIOS.stream()
			.filter((named) -> named.faults().contains(Fault.LOST_UPDATE))
			.flatMap((named) -> Analysis.of(named.scenario().program()).stream())).containsAll(Guarantee.EXCEPTIONS);
	}

	@Test
	void generatorUsesEachWordExceptPause() {
		assertThat(this.generator.sample(1, 300).stream().flatMap(Program::allSteps).map(Step::word).distinct())
			.containsExactlyInAnyOrderElementsOf(EnumSet.complementOf(EnumSet.of(Word.PAUSE)));
	}

	@Test
	void enumerationIncludesLockFromSuspensionAfterRead() {
		assertThat(this.generator.withTwoRelatedSteps()).contains(Program.parse("tx{read new{lock} book}"));
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			lockedTx{new{book}},            mysql+snapshot, false
			lockedTx{new{book}},            mysql,          true
			lockedTx{new{write} book},      mysql+snapshot, true
			tx{lockedNew{book}},            mysql+snapshot, true
			tx{run{new{book}}},             mysql+snapshot, false
			lockedTx{ddl book},             mysql,          false
			lockedTx{ddl book},             postgresql,     true
			tx{new{lock} book ddl},         mysql,          false
			tx{ddl run{book}},              mysql,          true
			tx{nested!{lock} book},         mysql,          false
			tx{nested{lock} book},          mysql,          true
			lockedTx{nested!{lock} book},   mysql,          true
			tx{run{} book},                 mysql,          false
			""")
	void exemptsOnlyDocumentedPrograms(String program, String setup, boolean covered) {
		assertThat(Guarantee.covers(Program.parse(program), Setup.parse(setup))).isEqualTo(covered);
	}

	@ParameterizedTest
	@ValueSource(strings = { "tx{book", "tx{book}}", "tx{bok}", "book{read}", "tx book", "tx{book} ; tx{book}" })
	void rejectsMalformedLine(String line) {
		assertThatIllegalArgumentException().isThrownBy(() -> Scenario.parse(line));
	}

}
