package io.quorate.paxos.engine;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.MemberSet;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.core.Recovered;
import io.quorate.paxos.core.ReplicaProgress;
import io.quorate.paxos.core.View;
import io.quorate.paxos.core.Vote;
import io.quorate.paxos.storage.AcceptorLogException;
import io.quorate.paxos.storage.GroupRecords;
import io.quorate.paxos.wire.ValueCodec;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.ConsensusEngine.Start;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.GroupVoters;
import io.quorate.wal.engine.LeaderContact;
import io.quorate.wal.engine.LogGuard;
import io.quorate.wal.engine.LogProgress;
import io.quorate.wal.engine.Proposal;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One Paxos replica as the node sees it, from one opening to its close. Queries read what the event loop last published. Thread-safe. */
final class PaxosGroup implements ConsensusGroup {
    /** Leaves room for headers below the 32 MiB that the node's transport carries. */
    private static final int MAX_PAYLOAD_BYTES = 30 << 20;

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(30);

    private final ShardDescriptor shard;
    private final UUID id;
    private final String name;
    private final EngineParts engine;
    private final CatchUpRoom room;
    private final Membership membership = new PaxosMembership(this::running);

    private volatile GroupListener listener;
    private volatile ReplicaRunner runner;
    private volatile GroupRecords disk;
    /** Empty before the replica has started, and from the beginning of its close. */
    private volatile Optional<ReplicaRunner> running = Optional.empty();

    private volatile boolean electable = true;
    /** Completes when {@link #open} has ended, with or without success. A close waits for it. */
    private final CompletableFuture<Void> openEnded = new CompletableFuture<>();

    private CompletableFuture<Void> closed;

    PaxosGroup(ShardDescriptor shard, EngineParts engine) {
        this.shard = shard;
        this.id = shard.groupId();
        this.name = engine.self() + "/" + shard.shard();
        this.engine = engine;
        this.room = new CatchUpRoom(engine.node().room());
    }

    /** Recovers the log and the application, and starts the replica. If this fails, the caller must {@link #close} the group. */
    void open(GroupListener attached, PaxosSettings settings, Start start) throws IOException {
        listener = attached;
        runner = new ReplicaRunner(name, id, engine, settings, attached);
        try {
            recoverAndStart(attached, start);
        } finally {
            openEnded.complete(null);
        }
    }

    private void recoverAndStart(GroupListener attached, Start start) throws IOException {
        Recovered recovered;
        Optional<StateCheckpoint> checkpoint;
        if (engine.log().holds(id)) {
            recovered = recover(AcceptorState.join());
            checkReachesApplied(attached, recovered);
            checkpoint = attached.restore(
                    recovered.state().committed() + recovered.votes().size());
        } else {
            checkpoint = attached.restore(-1);
            recovered = recover(firstState(start, checkpoint));
        }
        long index = checkpoint.map(StateCheckpoint::index).orElse(-1L);
        startUnlessClosed(new Recovered(
                recovered.state(), recovered.votes(), index, attached.guard().appliedBefore()));
        passElectable();
    }

    /** A replica applies only what is on its disk. This finds a truncation that the log itself takes for a torn write. */
    private void checkReachesApplied(GroupListener attached, Recovered recovered) throws IOException {
        long end = recovered.state().committed() + recovered.votes().size();
        long applied = attached.guard().appliedBefore();
        if (applied > end
                && applied
                        > attached.newestCheckpoint()
                                .map(StateCheckpoint::index)
                                .orElse(-1L)) {
            throw DiskErrors.damage(
                    "the Paxos log of " + name + " ends at slot " + end + ", but slot " + applied + " was applied");
        }
    }

    private synchronized void startUnlessClosed(Recovered recovered) throws IOException {
        if (closed != null) {
            throw new IOException("shard " + shard.shard() + " was closed while it was being opened");
        }
        try {
            runner.start(disk, recovered);
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the checkpoint of shard " + shard.shard() + " does not fit its Paxos log: " + e.getMessage(),
                    new CorruptFormatException(e.getMessage(), e));
        }
        running = Optional.of(runner);
    }

    private AcceptorState firstState(Start start, Optional<StateCheckpoint> checkpoint) {
        if (start == Start.JOIN) {
            return AcceptorState.join();
        }
        return checkpoint
                .map(restored -> AcceptorState.bootstrap(shard.peers(), restored.epoch(), restored.index()))
                .orElseGet(() -> AcceptorState.bootstrap(shard.peers()));
    }

    private Recovered recover(AcceptorState first) throws IOException {
        disk = engine.log().open(id, first, new GroupRecords.Listener() {
            @Override
            public void durable(long sequence) {
                runner.run((replica, now) -> replica.durable(now, sequence));
            }

            @Override
            public void failed(AcceptorLogException failure) {
                runner.fail(failure);
            }
        });
        return disk.recover(-1);
    }

    /** Begins to close the group; may be repeated. Completes when the listener is closed. */
    synchronized CompletableFuture<Void> close() {
        if (closed == null) {
            running = Optional.empty();
            closed = openEnded.thenCompose(ended -> runner.close()).whenComplete((done, failure) -> {
                if (disk != null) {
                    disk.close();
                }
            });
        }
        return closed;
    }

    /** Returns a message unless its sender has forked, and without support for a candidate to which the {@link LogGuard} objects. Fetched entries need room. */
    Optional<Message> screen(PeerId from, Message message) {
        LogGuard guard = listener.guard();
        if (message instanceof Message.Standing standing && standing.supports() && !guard.mayElect(engine.self())) {
            return Optional.of(new Message.Standing(standing.promised(), standing.committed(), false));
        }
        boolean refused = guard.hasForked(from) || message instanceof Message.Prepare && !guard.mayElect(from);
        if (!refused && message instanceof Message.Promise promise && !guard.mayElect(engine.self())) {
            // The candidacy must end, because the voters wait for a candidate as long as it asks them.
            return Optional.of(new Message.Rejected(promise.ballot(), promise.ballot(), promise.committed()));
        }
        return refused
                ? Optional.empty()
                : Optional.of(message instanceof Message.Fetched page ? room.screen(page) : message);
    }

    Optional<ReplicaRunner> running() {
        return running;
    }

    @Override
    public Status status() {
        ReplicaRunner open = running.orElse(null);
        return open == null ? Status.CLOSED : open.leadership().status();
    }

    @Override
    public long epoch() {
        return running.map(open -> open.view().epoch()).orElse(0L);
    }

    @Override
    public Optional<Peer> leader() {
        Optional<View> view = running.filter(open -> open.stopped().isEmpty()).map(ReplicaRunner::view);
        return view.flatMap(View::leader)
                .flatMap(leader -> view.get()
                        .configuration()
                        .member(leader)
                        .or(() -> engine.network()
                                .addressOf(leader)
                                .map(address -> new Peer(leader, address, Role.VOTER))))
                .map(peer -> new Peer(
                        peer.id(), engine.node().transport().addressOf(peer.id(), peer.address()), peer.role()));
    }

    @Override
    public List<Peer> peers() {
        return running.map(open -> open.view().configuration())
                .filter(configuration -> configuration.member(engine.self()).isPresent())
                .map(MemberSet::members)
                .orElse(List.of());
    }

    @Override
    public LogProgress progress() {
        return running.map(open -> {
                    ReplicaProgress at = open.progress();
                    return new LogProgress(
                            at.base() + 1, at.logged(), at.durable(), at.committed(), open.receivedBytes());
                })
                .orElse(LogProgress.NONE);
    }

    @Override
    public long announcedCommit() {
        return running.map(open -> open.progress().announced()).orElse(-1L);
    }

    @Override
    public Optional<String> problem() {
        return running.flatMap(open -> room.problem(open.progress().committed())
                .filter(why -> open.stopped().isEmpty())
                .or(open::problem));
    }

    @Override
    public boolean waitsForRoom() {
        return running.flatMap(open -> room.problem(open.progress().committed()))
                .isPresent();
    }

    @Override
    public void propose(Proposal proposal) {
        ReplicaRunner open = running.orElse(null);
        long epoch = open == null ? -1 : open.leadership().proposingEpoch();
        int length = proposal.payload().length();
        if (epoch < 0) {
            proposal.failed(RejectReason.NOT_LEADER, "this replica does not lead shard " + shard.shard());
        } else if (length > MAX_PAYLOAD_BYTES) {
            proposal.failed(
                    RejectReason.TOO_LARGE,
                    "an entry of " + length + " bytes is above the Paxos engine's limit of " + MAX_PAYLOAD_BYTES);
        } else {
            open.propose(proposal, epoch);
        }
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        ReplicaRunner open = running.orElse(null);
        if (open == null) {
            return CompletableFuture.failedFuture(notServing());
        }
        CompletableFuture<Long> answer = new CompletableFuture<>();
        open.run(
                (replica, now) -> replica.read(now, open.requests().addRead(answer)),
                () -> open.requests().fail(answer, notServing()));
        return answer;
    }

    private ReadUnavailableException notServing() {
        return new ReadUnavailableException(
                RejectReason.UNAVAILABLE, "the replica of shard " + shard.shard() + " is closed or has failed");
    }

    @Override
    public CompletableFuture<Long> durableOn(Peer voter, long epoch, long index) {
        ReplicaRunner open = running.orElse(null);
        if (open == null) {
            return CompletableFuture.completedFuture(-1L);
        }
        CompletableFuture<Long> answer = new CompletableFuture<>();
        open.run(
                (replica, now) -> open.requests().addQuestion(voter.id(), epoch, index, answer),
                () -> answer.completeAsync(() -> -1L, engine.threads().workers()));
        return answer;
    }

    @Override
    public Optional<ChosenEntry> read(long index) throws IOException {
        Optional<Prefix> prefix = prefixAt(index);
        Optional<Entry> entry = prefix.isEmpty() ? Optional.empty() : stored(index);
        if (entry.isPresent() && entry.get() instanceof Entry.Share) {
            disk.flush(); // The full copy is written just before the delivery.
            entry = stored(index);
        }
        if (entry.isPresent() && !entry.get().isWhole()) {
            throw new IOException("this replica has only a share or a damaged record of entry " + index + " of shard "
                    + shard.shard() + "; read it on another replica"
                    + engine.log().problem().map(why -> " (" + why + ")").orElse(""));
        }
        return entry.map(whole ->
                new ChosenEntry(prefix.get().epoch(), index, prefix.get().payloadOf(whole)));
    }

    @Override
    public LogSalvage salvage() throws IOException {
        return PaxosSalvage.of(runner.progress(), epoch(), disk, this::prefixAt);
    }

    private Optional<Entry> stored(long index) {
        if (index <= runner.progress().base()) {
            return Optional.empty();
        }
        return disk.read(index, index, 1).stream().findFirst().map(Vote::entry);
    }

    private Optional<Prefix> prefixAt(long index) throws IOException {
        ReplicaRunner open = running.orElseThrow(() -> new IOException("shard " + shard.shard() + " is closed here"));
        return Waits.await(open.ask(replica -> replica.prefixAt(index)), ASK_TIMEOUT, "the Paxos replica " + name);
    }

    /** Returns the newest checkpoint for another member. Blocks. */
    Described newestCheckpoint() throws IOException {
        StateCheckpoint checkpoint =
                listener.newestCheckpoint().orElseThrow(() -> new IOException(name + " has no checkpoint yet"));
        Prefix prefix = prefixAt(checkpoint.index())
                .orElseThrow(() -> new IOException("the log of " + name + " does not continue its checkpoint"));
        return describe(checkpoint, prefix);
    }

    /** As {@link io.quorate.wal.transfer.CheckpointSender.Source#retain}. Blocks. */
    Optional<Described> retainCheckpoint(long index) throws IOException {
        Optional<Prefix> prefix = prefixAt(index);
        return prefix.isEmpty()
                ? Optional.empty()
                : listener.retainCheckpoint(index).map(checkpoint -> describe(checkpoint, prefix.get()));
    }

    private static Described describe(StateCheckpoint checkpoint, Prefix prefix) {
        Encoder note = new Encoder();
        ValueCodec.writePrefix(note, prefix);
        return new Described(checkpoint, note.toBytes());
    }

    void sending(long index, long sizeBytes) {
        listener.sending(index, sizeBytes);
    }

    void abandoned(long index) {
        listener.abandoned(index);
    }

    @Override
    public CompletableFuture<Void> compact(Duration timeout) {
        ReplicaRunner open = running.orElse(null);
        if (open == null) {
            return CompletableFuture.failedFuture(notServing());
        }
        return open.applyQueue()
                .call(() -> listener.compactableUpTo(open.progress().slowest()))
                .thenCompose(upTo -> {
                    CompletableFuture<Void> trimmed = new CompletableFuture<>();
                    open.post(
                            (replica, now) -> {
                                open.requests().addCompaction(trimmed);
                                replica.compact(now, upTo);
                            },
                            () -> open.requests().fail(trimmed, notServing()));
                    return trimmed;
                })
                .orTimeout(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    }

    @Override
    public CompletableFuture<Void> compactedFilesGone() {
        try {
            return disk.eraseDropped();
        } catch (AcceptorLogException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** {@link #compactedFilesGone} rewrites the log, so no entry depends on where a segment ends. */
    @Override
    public void closeSegment() {}

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public void setElectable(boolean wanted) {
        electable = wanted;
        passElectable();
    }

    private void passElectable() {
        running.ifPresent(open -> open.post((replica, now) -> replica.setElectable(now, electable)));
    }

    @Override
    public void campaign() {
        running.ifPresent(open -> open.post((replica, now) -> replica.campaign(now)));
    }

    @Override
    public void hurry() {
        running.ifPresent(ReplicaRunner::hurry);
    }

    @Override
    public long configurationNumber() {
        return running.map(open -> open.view().configuration().number()).orElse(0L);
    }

    /** An idle group sends nothing, so the nodes' pings count: a follower forgets a leader that steps down or closes its group. */
    @Override
    public Optional<LeaderContact> leaderContact() {
        return running.filter(open -> open.stopped().isEmpty())
                .map(ReplicaRunner::view)
                .flatMap(view -> view.status() == View.Status.LEADER
                        ? majoritySilence(view.configuration())
                        : view.leader()
                                .filter(leader -> !leader.equals(engine.self()))
                                .flatMap(engine.network()::silenceOf))
                .map(silence -> new LeaderContact(silence, engine.node().electionTimeout()));
    }

    private Optional<Duration> majoritySilence(MemberSet configuration) {
        Map<PeerId, Duration> silences = new HashMap<>();
        for (Peer member : configuration.members()) {
            engine.network().silenceOf(member.id()).ifPresent(silence -> silences.put(member.id(), silence));
        }
        return LeaderContact.ofMajority(GroupVoters.among(configuration.members()), silences);
    }

    @Override
    public boolean reportsActivity() {
        return true;
    }
}
