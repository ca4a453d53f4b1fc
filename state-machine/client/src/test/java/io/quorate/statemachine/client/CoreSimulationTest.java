package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.wal.log.LogRecord;
import java.util.function.UnaryOperator;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CoreSimulationTest {
    @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
    void theWriterKeepsItsPromisesInAShortSimulation(@ForAll long seed) {
        new CoreSimulation(seed).run(600);
    }

    @net.jqwik.api.Tag("integration")
    @Property(tries = 1500, edgeCases = EdgeCasesMode.NONE)
    void everyAppendIsAnsweredOnceAppliedAtMostOnceAndNeverAfterARejection(@ForAll long seed) {
        new CoreSimulation(seed).run(600);
    }

    @Property(tries = 1500, edgeCases = EdgeCasesMode.NONE)
    void theLogHoldsAPrefixOfWhatAnOrderedWriterAppends(@ForAll long seed) {
        new CoreSimulation(seed, SimulatedCore::new, true).runExpectingPrefix(600);
    }

    @Property(tries = 500, edgeCases = EdgeCasesMode.NONE)
    void theAppendsOfEachKeyAreCommittedInTheOrderOfTheirCalls(@ForAll long seed) {
        new CoreSimulation(seed).runExpectingOrder(600, UnaryOperator.identity());
    }

    @Test
    void theSimulationFindsAppendsThatDoNotNameTheirPredecessors() {
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> new CoreSimulation(7).runExpectingOrder(600, LogRecord::withoutPredecessors))
                .withMessageContaining("the order of key");
    }

    @Test
    void theSimulationFindsTheGapsOfAWriterThatIsNotOrdered() {
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> new CoreSimulation(7).runExpectingPrefix(600))
                .withMessageContaining("a prefix");
    }

    /** The test of the test. */
    @Tag("integration")
    @Test
    void theSimulationFindsAWriterWhoseResendsWaitBehindOneThatHasNoRoom() {
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> {
                    for (long seed = 1; seed <= 1500; seed++) {
                        new CoreSimulation(seed, BlockedByItsHead::new).run(600);
                    }
                })
                .withMessageContaining("which had time left");
    }

    @Test
    void theSimulationCommitsSomething() {
        CoreSimulation simulation = new CoreSimulation(7);
        simulation.run(600);
        assertThat(simulation.anyCommitted()).isTrue();
    }
}
