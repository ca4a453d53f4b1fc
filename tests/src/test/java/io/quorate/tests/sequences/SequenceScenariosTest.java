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
        check(
                "backup",
                "init 2 2; create s paxos a1,a2 own; create t gossip a1,a2; backup; restore-backup s; restore-backup t; replace-backup; restore-backup t");
    }

    @Test
    void aRecreatedStandbyDoesNotLoseItsArbiterUnnoticed() {
        check("lost-arbiter", "init 1 1; create s paxos a1; standby s; arbiter s; recreate-standby s");
    }

    @Test
    void aPromotionDoesNotLoseStripedFilesUnnoticed() {
        check(
                "lost-files",
                "init 2 2; create s raft a1; standby s; drill-standby s; put-file s; snapshot s; promote s");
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
    void aSiteIsLostInEachRoleAndRebuiltAtItsAddresses() {
        check(
                "lost-site",
                "init 1 1; create s raft a1; standby s; lose-site s; promote s; lose-site s; arbiter s; switchover s; lose-site s");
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
                "init 3 3; create s paxos a1,a2,a3; create t gossip a1,a2,a3; damage a1 s log FLIP; repair; damage a2 t log FLIP; lose-files a2 shards");
    }

    @Test
    void aNodeSleepsThroughASplitWithTimers() {
        check("split-timers", "init 3 3; create s raft a1,a2,a3; stop a3; ttl s; split s");
    }

    @Test
    void anImportedStateIsSplitAndSwitchedOverWithItsArchive() {
        check("split-own", "init 1 1; restore-files s paxos a1 own; archive s; split s; standby sa; switchover sa");
    }

    @Test
    void aRepairKeepsTheOnlyCopyOfAWrite() {
        check(
                "last-copy",
                "init 3 3; create s raft a1,a2,a3; image a2; stop a3; stop a2; rollback a2; damage a1 s vote FLIP; start a2,a3; repair");
    }

    @Test
    void logsThatAreDamagedInDifferentPlacesGiveBackEveryWrite() {
        check("damaged-logs", "init 3 3; create s paxos a1,a2,a3; snapshot meta; status; damage-all s");
    }

    @Test
    void gossipLogsThatAreDamagedInDifferentPlacesGiveBackEveryWrite() {
        check("damaged-gossip", "init 3 3; create s gossip a1,a2,a3; status; damage-all s");
    }

    @Test
    void aNodeWithoutShardFilesFindsItsSharedLogDamaged() {
        check("unnamed-log", "init 3 3; create s paxos a1,a2,a3; lose-files a1 shards; damage-all s");
    }

    @Test
    void theReportOfACopyEndsAfterItsDiskIsWiped() {
        check("wiped-copy", "init 3 3; create s paxos a1,a2,a3; lose-files a2 engines/paxos; status; wipe a2");
    }

    @Test
    void aReplicaIsSetAsideAlthoughNoSurvivorKnowsItsEngineOrApplication() {
        check("undescribed", "init 3 1; create s paxos a1,a2; status; lose-files a2 shards; stop a1; recover a1");
    }

    @Test
    void aFileIsReportedLostIfItsOnlyChunkOnAPresentNodeRots() {
        check("removed-and-rotten", "init 2 2; create s raft a1,a2; put-file s; stop a1; recover a1; rot-chunk a2");
    }

    @Test
    void aHalfThatLosesItsPromotionTakesItsOwnKeysAgain() {
        check("demoted-half", "init 3 3; create s raft a1,a2,a3; backup; status; status; split s; damage-all sb");
    }

    @Test
    void halvesWhoseCopiedStateIsDamagedGiveBackTheirWrites() {
        check("damaged-halves", "init 3 3; create s paxos a1,a2,a3; status; status; status; split s; damage-all sb");
    }

    @Test
    void aDrillAndATrimLeaveTheirShardsWhole() {
        check("drill", "init 3 3; create s raft a1,a2,a3; backup; drill s; restore-beside s; trim s; split s; trim sa");
    }

    @Test
    void anArchiveGivesAnIndependentCopyAndItsRestoreCanBeAborted() {
        check(
                "archive-drill",
                "init 1 1; create s paxos a1 own; archive s; drill-archive s; abort-restore s; restore s");
    }

    @Test
    void aRestoredShardTakesNoWritesBesideItsPromotedStandby() {
        check(
                "restored-primary",
                "init 1 1; create s raft a1; standby s; arbiter s; backup; restore-backup s promoted");
    }

    @Test
    void aPrimaryIsFencedByASuccessorWhoseNodesWereAllReplaced() {
        check("replaced-successor", "init 1 1; create s raft a1; standby s; lose-primary s; replace b1 b2; start-all");
    }

    @Test
    void aWipedInitialPeerServesNoSecondCluster() {
        check("second-cluster", "bootstrap 3 1 raft; wipe-initial-peer a1");
    }

    @Test
    void aScrubCoversChunks() {
        check("rotten-chunk", "init 3 3; create s raft a1,a2,a3; put-file s; rot-chunk a1; wipe a3");
    }

    @Test
    void failoverReportsTheWritesThatOnlyAWipedGossipReplicaHad() {
        check(
                "refilled-gossip",
                "init 3 3; create t gossip a2,a3; stop a2; wipe a3; start a2; enable-failover; await-failover");
    }

    @Test
    void aSplitAndASwitchoverOutliveTheirCommands() {
        check("killed-hand-overs", "init 1 1; create s raft a1; kill-commands 2; split s; standby sa; switchover sa");
    }

    @Test
    void abortedOperationsAndAScheduledBackupLoseNoWrite() {
        check(
                "aborts-and-schedule",
                "init 1 1; create s raft a1; create t paxos a1; schedule-backups; restore-backup s; standby s; abort-switchover s; abort-split t");
    }

    @Test
    void aKilledRepairLosesNoVoterUnnoticed() {
        check("killed-repair", "init 3 3; create s raft a1,a2; kill-commands 8; wipe a3; repair");
    }

    @Test
    void aHalfRefusesTheKeysOfTheOther() {
        check("foreign-keys", "init 1 1; create s raft a1; split s");
    }

    @Test
    void aRestoreUsesNoVersionAgain() {
        check("reused-version", "init 1 1; create s paxos a1; ttl s; backup; restore-backup s");
    }

    @Test
    void aPromotionUsesNoVersionAgain() {
        check("promoted-version", "init 1 1; create s paxos a1; standby s; stop b1; slot s; swap; lose-primary s");
    }

    @Test
    void aFileThatHasLostTwoChunksIsReported() {
        check("lost-file", "init 3 3; create s paxos a1,a2,a3; image a1; put-file s; rollback a1; wipe a2; repair");
    }

    @Test
    void aNodeThatMovesRightAfterItsRefillIsFound() {
        check(
                "moved-after-refill",
                "init 3 3; create s raft a1,a2,a3; enable-failover; wipe a4; await-failover; move-node a4");
    }

    @Test
    void anIdleShardRefillsAFollowerThatReturnsFromADiskImage() {
        check("idle-rollback", "init 3 3; image a2; create u gossip a3; rollback a2; follow-status");
    }

    @Test
    void aKilledRecoveryIsFinishedOnANodeThatIsNoSeed() {
        check(
                "killed-recovery",
                "init 4 3; create u gossip a1,a2,a3; replace a4 a5; remove-node a5; kill-commands 3; damage-all u; rebalance a6");
    }

    @Test
    void anEditedBuildLosesNoWriteAfterAKillOrAStop() {
        check(
                "edited-build",
                "init 2 2; create-tables s raft a1,a2; import s; deploy a1 killed; deploy a2 stopped; deploy a2 killed");
    }

    @Test
    void backupsOfABusyBankAddUp() {
        check(
                "bank-backups",
                "init 1 1; bank raft a1 a1; bank-backup; bank-backup scheduled; bank-backup split low; bank-backup");
    }

    @Test
    void aBankNamesWhatTheRestoreOfOneShardHasUndone() {
        check(
                "bank-restores",
                "init 1 1; bank paxos a1 a1; bank-backup; bank-split low; bank-restore high; bank-rewind low1; bank-split high; bank-backup");
    }

    @Test
    void aBankIsPromotedWithALaggingStandbyAtEachSite() {
        check(
                "bank-promotions",
                "init 1 1; bank raft a1 a1; bank-standbys; bank-promote high; bank-switchover; bank-promote low");
    }

    @Test
    @Tag("faults")
    void aBankAddsUpThroughKillsAndTheRecoveryOfOneShard() {
        check(
                "bank-recovery",
                "init 4 3; bank raft a1 a2,a3,a4; bank-kill high; bank-backup kill high; bank-recover high a2");
    }

    @Test
    void noChangeOfRoutesDivertsABanksMessages() {
        check(
                "bank-routes",
                "init 1 1; bank raft a1 a1; bank-reroute alias; bank-reroute second; bank-reroute move; bank-reroute replace; bank-reroute delete");
    }

    private static void check(String name, String text) {
        List<OperatorStep> steps = OperatorStep.parseAll(text);

        Sequence.Result result =
                Batch.run(Stream.of(() -> Sequence.replay(name, steps))).get(0);

        assertThat(result.steps()).as("the steps that were possible").isEqualTo(steps);
    }
}
