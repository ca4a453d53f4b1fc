package io.quorate.statemachine.raft.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.engine.CopyRoom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;

/** What a group has to have on disk before it answers. */
class GroupSyncTest extends OneGroup {
    @Test
    void theStartSyncsTheDirectoriesUpToTheOneOfTheGroups() {
        assertThat(synced).containsExactly(directory, directory.resolve("group"), current());
    }

    @Test
    void aReplyOfAGroupThatWasClosedMeanwhileIsWithheld() {
        RaftSync sync = new RaftSync(this::sync, (id, failure) -> failures.add(failure));
        RequestVoteReplyProto reply = RequestVoteReplyProto.newBuilder()
                .setTerm(7)
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(groupId))
                        .setSuccess(true))
                .build();
        sync.beforeReply(reply); // of somebody else's group
        sync.register(groupId, storage, Optional.empty());
        sync.beforeReply(reply);
        sync.unregister(groupId);
        assertThatThrownBy(() -> sync.beforeReply(reply)).isInstanceOf(SyncFailedException.class);
        sync.register(groupId, storage, Optional.empty());
        sync.beforeReply(reply);
    }

    private RequestVoteReplyProto vote(boolean granted) {
        return RequestVoteReplyProto.newBuilder()
                .setTerm(8)
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(groupId))
                        .setSuccess(granted))
                .build();
    }

    @Test
    void aPeerThatJoinsAgainKeepsItsVoteAndVotesOnlyOnceItHasItsEntriesAgain() throws IOException {
        RaftSync sync = new RaftSync(this::sync, (id, failure) -> failures.add(failure));
        sync.remember(groupId, new PeerMemory(new VoteRecord(7, "n2"), 6, 9));
        GroupSync joined = sync.register(groupId, storage, Optional.empty());
        assertThat(storage.getMetadataFile().getMetadata())
                .as("put back before Ratis goes by it")
                .isEqualTo(RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("n2")));
        joined.watch(log);
        for (TermIndex tooFew : List.of(TermIndex.valueOf(5, 100), TermIndex.valueOf(6, 8))) {
            assertThatThrownBy(() -> sync.beforeReply(vote(true)))
                    .isInstanceOf(SyncFailedException.class)
                    .hasMessageContaining("votes for nobody");
            sync.beforeReply(vote(false));
            log.lastEntry = Optional.of(tooFew);
        }
        assertThat(failures).as("it may vote later").isEmpty();
        for (TermIndex enough : List.of(TermIndex.valueOf(6, 9), TermIndex.valueOf(7, 3))) {
            log.lastEntry = Optional.of(enough);
            sync.beforeReply(vote(true));
        }
    }

    @Test
    void ofTwoStaysTheLaterVoteAndTheLongerLogAreRemembered() {
        PeerMemory first = new PeerMemory(new VoteRecord(7, "n2"), 6, 9);
        PeerMemory second = new PeerMemory(new VoteRecord(8, ""), 6, 4);
        assertThat(first.and(second)).isEqualTo(new PeerMemory(new VoteRecord(8, ""), 6, 9));
        assertThat(second.and(first)).isEqualTo(first.and(second));
    }

    @Test
    void entriesAreAcknowledgedOnlyOnceTheyAreOnDisk() {
        group.beforeAcknowledging(1_000);
        log.flushIndex = 7;
        group.watch(log);
        group.beforeAcknowledging(7);
        assertThatThrownBy(() -> group.beforeAcknowledging(8))
                .isInstanceOf(SyncFailedException.class)
                .hasMessageContaining("up to 8 were sent again, but only those up to 7 are on disk");
        log.flushIndex = 8;
        group.beforeAcknowledging(8);
        assertThat(failures).as("asked again, it is no failure").isEmpty();
    }

    @Test
    void aChangeIsSyncedOnceAndAnUnchangedVoteCostsNothing() throws IOException {
        synced.clear();
        group.ensureVoteDurable();
        assertThat(synced).isEmpty();
        vote(4, "n2");
        group.ensureVoteDurable();
        group.ensureVoteDurable(4);
        assertThat(synced).containsExactly(current());
        assertThat(VoteMirror.read(current())).contains(new VoteRecord(4, "n2"));
    }

    @Test
    void aTermThatRatisHasNotWrittenYetIsCoveredAllTheSame() throws IOException {
        vote(4, "n2");
        group.ensureVoteDurable(5);
        assertThat(VoteMirror.read(current())).contains(new VoteRecord(5, ""));
        vote(5, "n1");
        group.ensureVoteDurable(5);
        assertThat(VoteMirror.read(current())).contains(new VoteRecord(5, "n1"));
    }

    @Test
    void aLateWriteOfAnOlderTermDoesNotTakeAPromiseBack() throws IOException {
        vote(5, "n2");
        group.ensureVoteDurable(5);
        vote(4, "n1");
        group.ensureVoteDurable(5);
        assertThat(VoteMirror.read(current())).contains(new VoteRecord(5, "n2"));
        stop();
        start();
        assertThat(storage.getMetadataFile().getMetadata())
                .as("put back before Ratis goes by it")
                .isEqualTo(RaftStorageMetadata.valueOf(5, RaftPeerId.valueOf("n2")));
        assertThat(Files.readString(current().resolve("raft-meta")))
                .contains("term=5")
                .contains("votedFor=n2");
    }

    @Test
    void aSecondVoteInOneTermDoesNotReplaceTheFirst() throws IOException {
        vote(5, "n2");
        group.ensureVoteDurable();
        vote(5, "n1");
        group.ensureVoteDurable();
        assertThat(VoteMirror.read(current())).contains(new VoteRecord(5, "n2"));
    }

    @Test
    void aFailureIsToldOnceAndIsFinal() throws IOException {
        failing = true;
        vote(4, "n2");
        assertThatThrownBy(() -> group.ensureVoteDurable())
                .isInstanceOf(SyncFailedException.class)
                .hasMessageContaining("term 4 and vote 'n2'")
                .hasMessageContaining(current().toString());
        failing = false;
        assertThatThrownBy(() -> group.ensureVoteDurable()).isSameAs(failures.get(0));
        assertThatThrownBy(() -> group.configurationWritten(0)).isSameAs(failures.get(0));
        assertThat(failures).hasSize(1);
    }

    @Test
    void aPartOfASnapshotThatComesLateIsRefusedAndHoldsUpNobody() throws Exception {
        vote(4, "n2");
        assertThatThrownBy(() -> group.enterInstall(3))
                .isInstanceOf(SyncFailedException.class)
                .hasMessageContaining("from the leader of term 3 comes late: this peer is in term 4");
        assertThat(failures).as("it may go on").isEmpty();
        CompletableFuture.runAsync(() -> group.enterInstall(4).close()).get(60, TimeUnit.SECONDS);
    }

    @Test
    void noSnapshotTakesThePlaceOfALogThatAloneHasTheConfiguration() throws IOException {
        vote(4, "n2");
        writeConfiguration(7);
        assertThatThrownBy(() -> group.configurationWritten(8)).isSameAs(failures.get(0));
        assertThatThrownBy(() -> group.enterInstall(4)).isSameAs(failures.get(0));
    }

    @Test
    void anOlderConfigurationThanThePresentOneIsNotTaken() throws IOException {
        writeConfiguration(7);
        group.configurationWritten(7);
        writeConfiguration(3);
        synced.clear();
        assertThatThrownBy(() -> group.configurationWritten(3))
                .isInstanceOf(MustReopenException.class)
                .hasMessageContaining("the configuration of index 3 by an earlier leader, and had that of index 7");
        assertThat(synced).as("its copy holds the newer one").isEmpty();
    }

    @Test
    void theLogMayHoldAnOlderConfigurationThanTheSnapshotBeforeItCameWith() throws Exception {
        writeConfiguration(9);
        group.configurationWritten(9);
        writeConfiguration(8);
        onTheApplyingThread(() -> group.configurationWritten(8));
        assertThat(failures).isEmpty();
        assertThat(ConfigurationMirror.read(current()).orElseThrow())
                .isEqualTo(ByteBuffer.wrap(Files.readAllBytes(current().resolve("raft-meta.conf"))));
    }

    @Test
    void theThreadThatAppliesTheLogIsToldOfAFailureAndNothingIsThrownIntoIt() throws Exception {
        writeConfiguration(7);
        onTheApplyingThread(() -> assertThat(group.configurationWritten(7)).isEmpty());
        onTheApplyingThread(() -> assertThat(group.configurationWritten(8)).containsSame(failures.get(0)));
        assertThat(failures).hasSize(1);
        assertThatThrownBy(() -> group.ensureVoteDurable()).isSameAs(failures.get(0));
    }

    private static void onTheApplyingThread(Runnable body) throws InterruptedException {
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        Thread applying = new Thread(body, "n1@group-StateMachineUpdater");
        applying.setUncaughtExceptionHandler((thread, e) -> thrown.set(e));
        applying.start();
        applying.join();
        assertThat(thrown).hasValue(null);
    }

    @Test
    void aConfigurationThatWasNotWrittenIsNoticed() throws IOException {
        writeConfiguration(7);
        synced.clear();
        group.configurationWritten(7);
        assertThat(synced).containsExactly(current());
        assertThatThrownBy(() -> group.configurationWritten(8))
                .isInstanceOf(SyncFailedException.class)
                .hasRootCauseMessage(current().resolve("raft-meta.conf") + " holds index 7");
    }

    @Test
    void aConfigurationThatRatisStoppedAtIsReportedWithTheCause() throws IOException {
        Path obstacle = Files.createDirectory(current().resolve("raft-meta.conf.tmp"));

        group.stoppedAt(configuration(8));

        assertThat(failures.getFirst())
                .isNotInstanceOf(MustReopenException.class)
                .hasMessageContaining("the configuration of index 8")
                .cause()
                .hasMessageContaining(obstacle.toString());
    }

    @Test
    void aGroupIsReopenedIfThatConfigurationCanBeWrittenNow() throws IOException {
        group.stoppedAt(configuration(8));

        assertThat(failures).singleElement().isInstanceOf(MustReopenException.class);
        assertThat(ConfigurationMirror.read(current()))
                .contains(ByteBuffer.wrap(configuration(8).toByteArray()));
    }

    @Test
    void aConfigurationThatRatisTookFromASnapshotWithoutWritingItFailsTheGroup() throws IOException {
        Files.createDirectory(current().resolve("raft-meta.conf.tmp"));
        InstallSnapshotRequestProto request = InstallSnapshotRequestProto.newBuilder()
                .setLastRaftConfigurationLogEntryProto(configuration(8))
                .build();
        group.watch(log);

        group.enterInstall(request, CopyRoom.UNLIMITED).close();
        assertThat(failures).as("Ratis has not taken it").isEmpty();

        log.configurationIndex = 8;
        group.enterInstall(request, CopyRoom.UNLIMITED).close();
        assertThat(failures.getFirst()).hasMessageContaining("the configuration of index 8");
    }

    @Test
    void aDamagedMirrorStopsTheStart() throws IOException {
        stop();
        Files.write(current().resolve(VoteMirror.FILE_NAME), new byte[30]);
        assertThatThrownBy(this::start)
                .isInstanceOf(SyncFailedException.class)
                .hasMessageContaining("what was found at the start");
    }

    private void writeConfiguration(long index) throws IOException {
        Files.write(current().resolve("raft-meta.conf"), configuration(index).toByteArray());
    }

    private static LogEntryProto configuration(long index) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                .build();
    }
}
