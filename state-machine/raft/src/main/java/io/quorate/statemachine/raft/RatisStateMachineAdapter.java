package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.FollowerTransactions;
import io.quorate.statemachine.raft.compat.LogCacheEviction;
import io.quorate.statemachine.raft.compat.RatisThreads;
import io.quorate.statemachine.raft.replication.CheckpointFetch;
import io.quorate.statemachine.raft.storage.GroupDurability;
import io.quorate.statemachine.raft.storage.RatisCheckpoints;
import io.quorate.statemachine.raft.sync.FetchedSnapshot;
import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.statemachine.raft.sync.RequiredSettings;
import io.quorate.statemachine.raft.sync.SyncFailedException;
import io.quorate.statemachine.shard.lifecycle.ClosingGroups;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.ChainListener;
import io.quorate.statemachine.store.apply.GroupEvents;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Thin: turns Ratis' calls into those of the {@link ReplicaDriver}, and adds the fsyncs that Ratis leaves out.
 *
 * <p>Threads: Ratis' updater thread of the group applies, publishes checkpoints and reloads; any thread reads. Nothing that the
 * application throws reaches Ratis, which would close the division. While the replica is parked, the updater thread waits here.
 */
class RatisStateMachineAdapter extends BaseStateMachine {
    private static final Logger log = LoggerFactory.getLogger(RatisStateMachineAdapter.class);
    private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

    private final ReplicaDriver driver;
    private final AppliedState state;
    private final ReplicaHealth health;
    private final RaftSync sync;
    private final RatisCheckpoints checkpoints;
    private GroupDurability durability;
    private volatile boolean snapshotsOnStop;
    private Optional<CheckpointFetch> fetch = Optional.empty();

    /** The last entry that Ratis has brought, whether or not it was applied. Owned by the updater thread. */
    private long lastIndex = RaftLog.INVALID_LOG_INDEX;

    RatisStateMachineAdapter(ReplicaDriver driver, RaftSync sync) {
        this.driver = driver;
        this.state = driver.state();
        this.health = driver.health();
        this.sync = sync;
        this.checkpoints = new RatisCheckpoints(state.checkpoints());
    }

    /** Sets what takes the replica past entries of a dropped apply version; before Ratis sees this machine. */
    void fetchWith(CheckpointFetch given) {
        fetch = Optional.of(given);
    }

    /** Sets who hears of events; before Ratis sees this machine. */
    void listen(GroupEvents events) {
        driver.listen(events);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        getLifeCycle().transition(LifeCycle.State.STARTING);
        try {
            RequiredSettings.check(server.getProperties());
            snapshotsOnStop = RaftServerConfigKeys.Snapshot.triggerWhenStopEnabled(server.getProperties());
            FollowerTransactions.stopRetaining(server.getDivision(groupId));
            durability = new GroupDurability(sync, server, groupId, storage);
            checkpoints.init(storage);
            if (answersEach()) { // There is no node that has a place for the file.
                state.recordOutcomesIn(
                        storage.getStorageDir().getRoot().toPath().resolve("quorate-outcomes"));
            }
            driver.runAs(String.valueOf(getId()));
            driver.open(durability, at -> setLastAppliedTermIndex(TermIndex.valueOf(at.term(), at.index())));
        } catch (IOException | RuntimeException e) {
            close(); // Ratis closes neither the machine nor the storage of a group that it could not open
            storage.close();
            throw e;
        }
        getLifeCycle().transition(LifeCycle.State.RUNNING);
        LogCacheEviction.openLog(server.getDivision(groupId));
        if (state.chainListener() != ChainListener.NONE) {
            long logEnd = server.getDivision(groupId).getRaftLog().getNextIndex() - 1;
            state.chainListener().logOpened(Math.max(logEnd, state.position().index()));
            durability.guardBy(driver.guard());
        }
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        if (!(request.getMessage() instanceof RatisProposal batch)) {
            throw new StateMachineException(
                    "shard " + descriptor().shard() + " takes appends through Quorate's own service only", null, false);
        }
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setStateMachineContext(batch)
                .build();
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws StateMachineException {
        if (transaction.getStateMachineContext() instanceof RatisProposal batch && !batch.handOver(transaction)) {
            throw new StateMachineException(
                    "a batch of shard " + descriptor().shard() + " was rejected before it came here", null, false);
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        lastIndex = entry.getIndex();
        if (entry.getIndex() <= state.position().index()) {
            return DONE;
        }
        if (health.isParked()) {
            driver.flush();
        }
        if (waitsOut(entry.getIndex())) {
            return DONE; // nothing is applied any more, or a snapshot covers it; nobody is answered from here
        }
        Optional<List<AppendOutcome>> outcomes = driver.applyBatch(chosen(transaction), answersEach());
        if (outcomes.isEmpty() && fetch.isPresent() && state.needsReplacement()) {
            waitsOut(entry.getIndex()); // No further entry may come that would start the fetch.
        }
        if (outcomes.isPresent() && answersEach() && transaction.getClientRequest() != null) {
            state.outcomes().confirmPublished();
        }
        return outcomes.map(this::reply).orElse(DONE);
    }

    /** Holds the apply thread while the replica is halted, and returns true if the entry must not be applied. */
    private boolean waitsOut(long index) {
        BooleanSupplier over = () -> isSuperseded(index) || durability.isClosing() || health.isClosing();
        while (health.awaitUnparked(() ->
                over.getAsBoolean() || fetch.filter(CheckpointFetch::isDue).isPresent())) {
            if (over.getAsBoolean()
                    || Thread.currentThread().isInterrupted()
                    || fetch.isEmpty()
                    || fetch.get().advance(index, over)) {
                return true;
            }
        }
        return false;
    }

    private static ChosenEntry chosen(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        return transaction.getStateMachineContext() instanceof RatisProposal own
                ? new ChosenEntry(
                        entry.getTerm(), entry.getIndex(), own.proposal().payload(), Optional.of(own.proposal()))
                : chosen(entry);
    }

    static ChosenEntry chosen(LogEntryProto entry) {
        Bytes payload = entry.hasStateMachineLogEntry()
                ? Bytes.wrap(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer())
                : Bytes.EMPTY;
        return new ChosenEntry(entry.getTerm(), entry.getIndex(), payload);
    }

    /** True if {@link #reply} is an entry's answer, and Ratis tells readers of it. */
    boolean answersEach() {
        return false;
    }

    /**
     * True once a received snapshot that covers an entry lies in the place of the checkpoints, and {@link #reinitialize} is about to
     * open it.
     */
    private boolean isSuperseded(long index) {
        return getLifeCycleState() == LifeCycle.State.PAUSED
                && state.checkpoints().covers(index);
    }

    /** What Ratis keeps and sends as the answer to an entry; nothing, since our appends are answered by the listener. */
    CompletableFuture<Message> reply(List<AppendOutcome> outcomes) {
        return DONE;
    }

    private String name() {
        return getId() + "/" + descriptor().shard();
    }

    ShardDescriptor descriptor() {
        return state.descriptor();
    }

    /** What has been applied here. */
    AppliedState state() {
        return state;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        lastIndex = index;
        driver.pass(term, index);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        if (RatisThreads.isApplying()) { // and not taking a snapshot
            driver.flush(); // nobody waits for what is synced now
        }
        Optional<SyncFailedException> failure = durability.group().configurationWritten(index);
        if (failure.isPresent() && !health.isParked()) {
            driver.halt(
                    index,
                    failure.get()); // or the log could be purged past it, the only place that has the configuration
        }
        int voters = configuration.getPeersCount();
        int observers = configuration.getListenersCount();
        log.info("[{}] configuration at index {}: {} voters, {} observers", name(), index, voters, observers);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
        log.info("[{}] leader is now {}", name(), newLeader);
        durability.group().leaderChanged(member.getPeerId(), newLeader);
        if (member.getPeerId().equals(newLeader)) {
            driver.abdicateIfHalted();
        } else {
            driver.leaderLost();
        }
    }

    @Override
    public void notifyLeaderReady() {
        driver.leaderReady();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        driver.logFailed(cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto roleInfo, boolean allServer) {
        health.divisionClosed();
    }

    /** Called by any thread; the state goes on meanwhile. Returns the LSN and index that are durable afterwards. */
    Position checkpoint() throws IOException {
        return driver.checkpoint();
    }

    /**
     * Ratis asks, on the updater thread, how far its log may go: only up to what lies in a durable checkpoint already, less what is
     * {@link KeptLog kept}.
     */
    @Override
    public long takeSnapshot() throws IOException {
        driver.flush(); // Ratis may take its time before it goes on
        checkpoints.reload();
        if (checkpoints.getLatestSnapshot() == null) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        long slowest = getServer().join().getDivision(getGroupId()).getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .min()
                .orElse(RaftLog.INVALID_LOG_INDEX);
        return driver.purgeable(slowest);
    }

    /** Of the group; empty before it is opened. */
    Optional<GroupDurability> durability() {
        return Optional.ofNullable(durability);
    }

    @Override
    public DataApi data() {
        return durability.log();
    }

    /** Ratis asks between publishing a received snapshot and purging the log behind it. */
    @Override
    public SnapshotInfo getLatestSnapshot() {
        try {
            durability.install().published();
        } catch (IOException e) {
            throw new UncheckedIOException("an installed snapshot cannot be made durable", e);
        }
        return super.getLatestSnapshot();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return checkpoints;
    }

    /** A snapshot was received and is about to take the place of the checkpoints. */
    @Override
    public void pause() {
        if (state.keepsOwnState()) {
            refuseIfUnreadable();
        }
        try {
            durability.install().beforePublish();
        } catch (IOException e) {
            throw new UncheckedIOException("a received snapshot cannot be made durable", e);
        }
        durability.log().snapshotReceived();
        driver.beginInstall(() -> {
            // their directory is about to be replaced; it is paused already where an earlier installation broke off
            if (getLifeCycleState() != LifeCycle.State.PAUSED) {
                getLifeCycle().transition(LifeCycle.State.PAUSING);
                getLifeCycle().transition(LifeCycle.State.PAUSED);
            }
        });
    }

    /** This is the last moment to refuse a snapshot: afterwards, Ratis deletes the checkpoints and the log. */
    private void refuseIfUnreadable() {
        try {
            durability.install().checkReceived(received -> {
                if (!FetchedSnapshot.wasFetched(received)) { // A download has tried it, outside Ratis' lock.
                    driver.refuseIfUnreadable(received);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public void reinitialize() throws IOException {
        if (fetch.isPresent()) {
            fetch.get().discard();
        }
        checkpoints.reloadReceived();
        driver.finishInstall(() -> {
            durability.log().snapshotInstalled();
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        });
    }

    /** Also where Ratis' updater or log closes the division, which it tells nobody otherwise. */
    @Override
    public void close() throws IOException {
        if (RatisThreads.isApplying() && !health.isClosing() && getLifeCycleState() == LifeCycle.State.RUNNING) {
            try {
                durability.stoppedAfter(lastIndex);
            } catch (IOException e) {
                log.warn("[{}] the entry after index {} cannot be read", name(), lastIndex, e);
            }
        }
        health.divisionClosed();
        if (durability != null) {
            durability.close(driver::flush);
            // A node decides this itself, because it also closes a group to reopen it.
            if (snapshotsOnStop && answersEach()) {
                driver.finalCheckpoint()
                        .request(Runnable::run, System.nanoTime() + ClosingGroups.CHECKPOINTS.toNanos());
            }
            driver.finalCheckpoint().beforeClose();
        }
        state.close();
    }
}
