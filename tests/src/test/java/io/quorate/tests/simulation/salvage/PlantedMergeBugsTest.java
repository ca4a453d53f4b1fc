package io.quorate.tests.simulation.salvage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.paxos.core.VoteMerge;
import io.quorate.statemachine.raft.storage.RaftLogMerge;
import io.quorate.tests.simulation.PatchedBuild;
import io.quorate.tests.simulation.PatchedBuild.Patch;
import io.quorate.tests.simulation.Simulator;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class PlantedMergeBugsTest {
    @TempDir
    private Path directory;

    @Test
    void aMergeWithoutLogMatchingIsCaught() throws Exception {
        assertCaught(
                Patch.ofMain(
                        "state-machine/raft", RaftLogMerge.class.getName(), "if (continues(log, last))", "if (true)"),
                "the Raft log");
    }

    @Test
    void aMergeThatPrefersTheLowerBallotIsCaught() throws Exception {
        assertCaught(Patch.ofMain("paxos", VoteMerge.class.getName(), ".max(", ".min("), "the Paxos value");
    }

    private void assertCaught(Patch bug, String check) throws Exception {
        new ConflictingLogs().accept(new Simulator(0));
        Consumer<Simulator> patched = PatchedBuild.load(
                ConflictingLogs.class,
                List.of(RaftLogMerge.class, RaftLog.class, VoteMerge.class),
                List.of(bug),
                directory);
        assertThatThrownBy(() -> patched.accept(new Simulator(0)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(check);
    }
}
