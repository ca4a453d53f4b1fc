package io.quorate.statemachine.raft;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.raft.compat.RatisCompatibility;
import io.quorate.statemachine.raft.storage.GroupLogs;
import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.statemachine.shard.write.ClusterClock;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.GroupEvents;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.apply.SlotJournal;
import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.io.AotCache;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * The state machine alone, to be registered in a {@code RaftServer} that the user runs already.
 *
 * <p>Holds here, too: entries applied in order, each once, with data and position in one atomic write; RocksDB without a log of its
 * own and restart from a durable checkpoint; snapshots as checkpoints installed into new and far-behind peers; by {@link #prepare},
 * which is called before the server is made, the missing fsyncs and a look at the logs that it will open; a replica that cannot apply
 * parks at a named LSN, and goes on leading if it led.
 *
 * <p>Needs the shard host ({@link RatisShardHost}): batching over clients, exactly-once by writer sessions (Ratis' own retry cache
 * forgets after a minute and at a restart), linearizable reads by a majority probe (Ratis' own may be stale in a partition),
 * write concerns, admission control, checkpoints by time.
 *
 * <p>The server must run with {@code raft.server.log.append-entries.compose.enabled=false}, which is not Ratis' default, and with
 * {@code async-flush}, {@code unsafe-flush}, {@code use.memory}, {@code corruption.policy} and {@code install.snapshot} as they are by
 * default: a group under another setting is not opened ({@link io.quorate.statemachine.raft.sync.RequiredSettings}). A close writes a checkpoint unless {@code trigger-when-stop} is off. Others are made, and the log purged, only with {@code
 * raft.server.snapshot.auto.trigger.enabled=true}. {@code raft.server.log.log-metadata.enabled} is as it likes.
 *
 * <p>A client's message is one command for the application; the answer is {@link Answer}.
 */
@Stable
public final class QuorateStateMachine extends RatisStateMachineAdapter {
    /** What an entry of the log has besides its command, generously. */
    private static final int ENTRY_ROOM_BYTES = 1024;

    /** Largest command in bytes. Looked up once: Ratis logs each look at its settings. */
    private final Supplier<Integer> largest = MemoizedSupplier.valueOf(() ->
            RaftServerConfigKeys.Log.Appender.bufferByteLimit(getServer().join().getProperties())
                            .getSizeInt()
                    - ENTRY_ROOM_BYTES);

    private final ClusterClock clock =
            new ClusterClock(() -> state().clusterTimeMillis(), System::nanoTime, System::currentTimeMillis);

    /**
     * What a client gets back, encoded as u8 refused, u64 LSN, value.
     *
     * @param lsn of the entry
     * @param refused true if the application refused the command
     * @param value the application's answer
     */
    public record Answer(Lsn lsn, boolean refused, Bytes value) {
        private static final int HEADER_BYTES = 9;

        Message encode() {
            byte[] bytes = new byte[HEADER_BYTES + value.length()];
            ByteBuffer.wrap(bytes).put((byte) (refused ? 1 : 0)).putLong(lsn.value());
            value.copyTo(bytes, HEADER_BYTES);
            return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
        }

        /** @throws IllegalArgumentException if it is no answer of this state machine */
        public static Answer decode(Message message) {
            Bytes bytes = Bytes.wrap(message.getContent().asReadOnlyByteBuffer());
            if (bytes.length() < HEADER_BYTES) {
                throw new IllegalArgumentException("answer of " + bytes.length() + " bytes");
            }
            long lsn = bytes.longAt(1);
            if (bytes.at(0) >> 1 != 0 || lsn < 0) {
                throw new IllegalArgumentException("answer that begins with " + bytes.at(0) + ", of lsn " + lsn);
            }
            return new Answer(new Lsn(lsn), bytes.at(0) != 0, bytes.slice(HEADER_BYTES, bytes.length() - HEADER_BYTES));
        }
    }

    /**
     * To be called before each start of a server, with its settings. Looks at the logs of all groups that this state machine has opened in its
     * directories: cuts what a crash tore off, which Ratis would not open, syncs what a killed process had not, and refuses any other damage
     * by name. Installs what Ratis leaves out of fsyncs.
     *
     * @param parameters that the server is made with
     * @param failures is told which group to close because its disk fails
     * @return for the state machines of this server
     * @throws IOException if a log is damaged, or a server has it open; names the file. Also if the Ratis on the class path lacks
     *     what the state machine relies on, or if the JVM's AOT cache may hold the classes of other jars
     */
    public static RaftSync prepare(
            RaftProperties properties, Parameters parameters, BiConsumer<RaftGroupId, Exception> failures)
            throws IOException {
        AotCache.check();
        RatisCompatibility.checkForOwnServer();
        GroupLogs.prepareAll(properties);
        RaftSync sync = new RaftSync(failures::accept);
        sync.install(parameters);
        return sync;
    }

    /**
     * A replica of one group. Its id is written into every entry, so that another group's log is refused.
     *
     * @param live directory for the running state, outside of Ratis' own; rebuilt at every start
     * @param sync by {@link #prepare} for the server that this is registered in
     */
    public QuorateStateMachine(
            RaftGroupId group, Application application, StateStoreFactory stores, Path live, RaftSync sync) {
        this(descriptor(group, application), application, stores, live, sync);
    }

    /** Who its members are is Ratis' matter; a descriptor cannot be without any. */
    private static ShardDescriptor descriptor(RaftGroupId group, Application application) {
        Peer somebody = new Peer(new PeerId(new NodeId("member"), new Incarnation(1)), "localhost:1", Role.VOTER);
        return new ShardDescriptor(
                new ClusterId(group.getUuid()),
                new ShardId(application.name()),
                Generation.FIRST,
                application.name(),
                List.of(somebody));
    }

    /**
     * A replica of one group, by an identity of one's own.
     *
     * @param descriptor identity that is written into every entry; equal on all peers
     * @param live directory for the running state, outside of Ratis' own; rebuilt at every start
     * @param sync by {@link #prepare} for the server that this is registered in
     */
    public QuorateStateMachine(
            ShardDescriptor descriptor, Application application, StateStoreFactory stores, Path live, RaftSync sync) {
        super(
                new ReplicaDriver(
                        new AppliedState(descriptor, application, stores, live, EntryVerdicts.NONE, SlotJournal.NONE),
                        new ReplicaHealth(),
                        KeptLog.nothing()),
                sync);
        listen(new GroupEvents() {
            @Override
            public void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index) {
                throw new IllegalStateException("no batch of a shard host can come here");
            }

            @Override
            public void leaderReady() {
                // Ratis answers its clients itself
            }

            @Override
            public void leaderLost() {
                // Ratis answers its clients itself
            }

            @Override
            public void parked() {
                // elections are the owner's of the server; what is parked shows in the log
            }

            @Override
            public void healed() {
                // shows in the log, too
            }
        });
    }

    @Internal
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        Bytes command = Bytes.wrap(request.getMessage().getContent().asReadOnlyByteBuffer());
        if (command.isEmpty()) {
            throw new StateMachineException(
                    "empty command for shard " + descriptor().shard(), null, false);
        }
        if (command.length() > largest.get()) { // Ratis would refuse the entry, and depose the leader
            throw new StateMachineException(
                    "command of " + command.length() + " bytes for shard "
                            + descriptor().shard() + "; at most " + largest.get() + " fit an entry ("
                            + RaftServerConfigKeys.Log.Appender.BUFFER_BYTE_LIMIT_KEY + ")",
                    null,
                    false);
        }
        long term = getServer().join().getDivision(getGroupId()).getInfo().getCurrentTerm();
        EntryBatch batch;
        synchronized (clock) {
            batch = new EntryBatch(
                    descriptor().cluster(),
                    descriptor().generation(),
                    clock.now(term),
                    List.of(LogRecord.sessionless(EntryKind.USER, command)));
        }
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(UnsafeByteOperations.unsafeWrap(batch.encode().buffer()))
                .build();
    }

    @Override
    boolean answersEach() {
        return true;
    }

    @Override
    CompletableFuture<Message> reply(List<AppendOutcome> outcomes) {
        Committed committed = (Committed) outcomes.get(0);
        Answer answer = new Answer(
                committed.lsn(),
                committed.result().refused(),
                committed.result().value());
        return CompletableFuture.completedFuture(answer.encode());
    }

    @Internal
    @Override
    public CompletableFuture<Message> query(Message request) {
        Bytes query = CallerQuery.anonymous(Bytes.wrap(request.getContent().asReadOnlyByteBuffer()));
        try {
            return CompletableFuture.completedFuture(Message.valueOf(UnsafeByteOperations.unsafeWrap(
                    state().reader().query(query).value().buffer())));
        } catch (IllegalArgumentException failure) { // Ratis' client would retry after any other kind of exception.
            return CompletableFuture.failedFuture(new StateMachineException(failure.getMessage(), failure, false));
        }
    }

    /** Makes a checkpoint now: without a host, Ratis says when. */
    @Override
    public long takeSnapshot() throws IOException {
        try {
            checkpoint();
        } catch (RuntimeException e) {
            // Ratis goes on after an IOException, and closes the division after anything else
            throw new IOException("checkpoint of shard " + descriptor().shard() + " failed; tried again later", e);
        }
        return super.takeSnapshot();
    }
}
