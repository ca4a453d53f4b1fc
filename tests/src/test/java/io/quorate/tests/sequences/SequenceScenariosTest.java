package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short forms of failures that {@link OperatorSequencesTest} has found. */
@Tag("chaos")
class SequenceScenariosTest {
    @Test
    void aClusterRecoversFromTheLossOfAllItsMetadata() {
        check("lost-metadata", "init 3 1; create s gossip a1,a2,a3; stop a1; recover a1");
    }

    @Test
    void shardsAreRestoredFromBackupsInPlace() {
        check("backup", "init 2 2; create s paxos a1,a2 own; create t gossip a1,a2; backup s; backup t; backup t");
    }

    @Test
    void aRecreatedStandbyDoesNotLoseItsArbiterUnnoticed() {
        check("lost-arbiter", "init 1 1; create s paxos a1; standby s; arbiter s; recreate-standby s");
    }

    @Test
    void aPromotionDoesNotEndAnArchiveUnnoticed() {
        check("ended-archive", "init 1 1; create s paxos a1; standby s; archive s; promote s");
    }

    @Test
    void theLossOfAPrimaryDoesNotEndItsArchiveUnnoticed() {
        check("lost-archiver", "init 2 2; create s raft a1; standby s; archive s; stop a1; recover a1; promote s");
    }

    @Test
    void aFormerPrimaryTakesOverFromItsLostSuccessor() {
        check(
                "lost-successor",
                "init 2 2; create s raft a2; standby s; promote s; rejoin s; promote s; stop a2; recover a2");
    }

    @Test
    void aPrimaryIsFencedByAStandbyThatHasMovedToANewNode() {
        check(
                "moved-standby",
                "init 1 1; create s raft a1; standby s; switchover s; stop b1; promote s; move-replica s a1 a2; start b1");
    }

    @Test
    void aPrimaryRejoinsASuccessorWhoseNodesWereAllReplaced() {
        check(
                "replaced-standby",
                "init 1 1; create s raft a1; standby s; arbiter s; switchover s; stop b1; replace a1 a2; promote s; start b1");
    }

    @Test
    void aRemovedGossipReplicaTakesNoWritesForItsSuccessor() {
        check(
                "removed-replica",
                "init 3 1; create t gossip a1,a2; stop a2; remove-absent-peer t a2; recreate t raft a1");
    }

    @Test
    void anOwnStateIsArchivedAndTakenOver() {
        check("own-state", "init 1 1; create s paxos a1 own; snapshot s; standby s; archive s; promote s");
    }

    @Test
    void damageIsRepairedUnderWrites() {
        check(
                "damage",
                "init 3 3; create s paxos a1,a2,a3; create t gossip a1,a2,a3; damage a1 paxos-log FLIP; repair; damage a2 gossip-log FLIP; lose-files a2 shards");
    }

    @Test
    void aNodeSleepsThroughASplitWithTimers() {
        check("split-timers", "init 3 3; create s raft a1,a2,a3; stop a3; ttl s; split s");
    }

    @Test
    void anImportedStateIsSplitAndSwitchedOverWithItsArchive() {
        check("split-own", "init 1 1; restore-files s paxos a1 own; archive s; split s; standby sa; switchover sa");
    }

    private static void check(String name, String text) {
        List<OperatorStep> steps = OperatorStep.parseAll(text);

        Sequence.Result result =
                Batch.run(Stream.of(() -> Sequence.replay(name, steps))).get(0);

        assertThat(result.steps()).as("the steps that were possible").isEqualTo(steps);
    }
}
