package io.quorate.statemachine.raft.group;

import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.statemachine.shard.peer.PeerCalls.LogState;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.apply.WitnessStore;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Where the log of a witness may begin. Invariant: each voter with data holds the entry behind which it begins, or a majority without the
 * witness does. So while a majority is alive one of them has data and can be given the rest. Thread-safe.
 *
 * <p>Source: Paris, "Voting with Witnesses" (1986); Lamport and Massa, "Cheap Paxos" (2004).
 */
public record Witnesses(RaftView view, UUID group, PeerCalls peers) {
    /** What a leader does where Ratis would send a checkpoint from or to a witness. */
    public enum Sending {
        /** The follower has that entry after all. */
        LOG,
        /** The witness begins behind that entry. */
        POSITION,
        /** Heartbeats, for now. */
        NOTHING
    }

    /** A whole checkpoint at an entry, as Ratis sends it. */
    public static SnapshotChunkProto sent(String requestId, TermIndex entry) {
        byte[] content =
                WitnessStore.at(entry.getTerm(), entry.getIndex()).encode().toArray();
        String directory = CheckpointStorage.nameOf(entry.getTerm(), entry.getIndex());
        return SnapshotChunkProto.newBuilder()
                .setRequestId(requestId)
                .setTermIndex(entry.toProto())
                .setTotalSize(content.length)
                .setDone(true)
                .addFileChunks(FileChunkProto.newBuilder()
                        .setFilename(
                                RaftStorageDirectory.STATE_MACHINE_DIR_NAME + "/" + directory + "/" + WitnessStore.FILE)
                        .setTotalSize(content.length)
                        .setData(ByteString.copyFrom(content))
                        .setFileDigest(ByteString.copyFrom(MD5FileUtil.newMD5().digest(content)))
                        .setDone(true))
                .build();
    }

    private List<Peer> voters() {
        return view.peers().stream().filter(peer -> peer.role() == Role.VOTER).toList();
    }

    /** Empty where it does not answer. */
    private CompletableFuture<Optional<LogState>> ask(Peer peer, long index) {
        return peers.logState(peer, group, index).handle((state, silent) -> Optional.ofNullable(state));
    }

    /** The least that the answers of some peers come to; -1 if one is silent. */
    private CompletableFuture<Long> least(List<Peer> voters, long index, ToLongFunction<LogState> measure) {
        return voters.stream()
                .map(voter -> ask(voter, index)
                        .thenApply(state -> state.map(measure::applyAsLong).orElse(-1L)))
                .reduce((one, other) -> one.thenCombine(other, Math::min))
                .orElse(CompletableFuture.completedFuture(-1L));
    }

    /** Of a committed entry; a log that is empty behind a checkpoint knows no term. */
    private static boolean has(LogState state, TermIndex entry) {
        return state.termAtIndex() == entry.getTerm()
                || state.termAtIndex() == PeerCalls.PURGED
                || state.termAtIndex() == -1 && state.flushedIndex() >= entry.getIndex();
    }

    /**
     * On a witness: the last entry that all voters with data say they have on their disks; empty if one does not answer.
     *
     * @param committed no later one is named
     */
    public CompletableFuture<Optional<TermIndex>> heldByVoters(long committed, Executor worker) {
        List<Peer> voters = voters();
        return least(voters, -1, LogState::flushedIndex)
                .thenComposeAsync(flushed -> confirmed(voters, Math.min(flushed, committed)), worker);
    }

    /** What they have at an index may be of a deposed leader. */
    private CompletableFuture<Optional<TermIndex>> confirmed(List<Peer> voters, long index) {
        long term = view.termAt(index);
        if (term < 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        TermIndex entry = TermIndex.valueOf(term, index);
        return least(voters, index, state -> has(state, entry) ? state.flushedIndex() : -1)
                .thenApply(flushed -> flushed >= index ? Optional.of(entry) : Optional.empty());
    }

    /**
     * On a leader: the voters with data that are not known to have an entry.
     *
     * @param matched how far a follower has said that it has the log
     */
    public List<PeerId> lacking(long index, ToLongFunction<PeerId> matched) {
        return voters().stream()
                .map(Peer::id)
                .filter(voter -> !voter.equals(view.self()) && matched.applyAsLong(voter) < index)
                .toList();
    }

    /**
     * On a leader: the voters for which one that has more must stay, since the witness may have been brought up past them on its account. One
     * that is not known to have more is asked, and may go if it is silent.
     *
     * @param index no witness was brought up past it: this leader's checkpoint, and at least its first entry
     */
    public CompletableFuture<List<PeerId>> needing(
            PeerId leaving, long index, ToLongFunction<PeerId> matched, Executor worker) {
        Optional<Peer> voter =
                voters().stream().filter(peer -> peer.id().equals(leaving)).findAny();
        if (voter.isEmpty() || view.peers().stream().noneMatch(peer -> peer.role() == Role.WITNESS)) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<PeerId> lacking = new ArrayList<>(lacking(index, matched));
        if (!lacking.remove(leaving) || lacking.isEmpty()) {
            return CompletableFuture.completedFuture(lacking);
        }
        return ask(voter.get(), -1).thenApplyAsync(state -> state.isPresent() ? lacking : List.of(), worker);
    }

    /**
     * On a leader; blocks. A member is asked, since Ratis forgets how far a follower is when its connection breaks. A witness that is one and lacks
     * a committed entry was not of the majority that committed it; a newcomer waits until all voters with data have it.
     *
     * @param checkpoint the last entry of this replica's
     * @param own whether that is a witness', which is sent to nobody
     */
    public Sending inPlaceOf(TermIndex checkpoint, boolean own, Peer follower, ToLongFunction<PeerId> matched) {
        if (view.peers().stream().noneMatch(member -> member.id().equals(follower.id()))) {
            return !own && lacking(checkpoint.getIndex(), matched).isEmpty() ? Sending.POSITION : Sending.NOTHING;
        }
        return ask(follower, checkpoint.getIndex())
                .join()
                .map(state -> has(state, checkpoint) ? Sending.LOG : own ? Sending.NOTHING : Sending.POSITION)
                .orElse(Sending.NOTHING);
    }
}
