package io.quorate.tests.simulation.salvage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.HeldWritesReader;
import io.quorate.tests.simulation.PatchedBuild;
import io.quorate.tests.simulation.PatchedBuild.Patch;
import io.quorate.tests.simulation.Simulator;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy counts as covered only if the live log has all its writes, and each part of that proof is needed. */
class CoverageProofTest {

    @TempDir
    private Path directory;

    @Test
    void noCopyWithAWriteOfItsOwnCountsAsCovered() {
        new ClosedCopies().accept(new Simulator(0));
    }

    @Test
    @Tag("integration")
    void aProofWithoutChecksumsIsCaught() throws Exception {
        assertCaught(HeldWrites.class, "chains.stream().anyMatch(live::contradicts)", "false", "write would be lost");
    }

    @Test
    @Tag("integration")
    void aProofThatIgnoresTheUncommittedTailIsCaught() throws Exception {
        assertCaught(
                HeldWritesReader.class,
                "parts.add(new LogChain(after, index, runs));",
                "parts.add(LogChain.EMPTY);",
                "write would be lost");
    }

    @Test
    @Tag("integration")
    void aProofThatTrustsTheEpochIsCaught() throws Exception {
        assertCaught(HeldWrites.class, "hasSameLeaderAs(run) ?", "true ?", "write would be lost");
    }

    @Test
    @Tag("integration")
    void aProofThatIgnoresDamageIsCaught() throws Exception {
        assertCaught(HeldWritesReader.class, "end.index() > lastWrite", "false", "a hidden write would be lost");
    }

    private void assertCaught(Class<?> type, String before, String after, String check) throws Exception {
        Consumer<Simulator> patched = PatchedBuild.load(
                ClosedCopies.class,
                List.of(HeldWrites.class),
                List.of(Patch.ofMain("state-machine/store", type.getName(), before, after)),
                directory);
        assertThatThrownBy(() -> patched.accept(new Simulator(0)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(check);
    }
}
