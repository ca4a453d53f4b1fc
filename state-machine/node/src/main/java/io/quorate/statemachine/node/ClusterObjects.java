package io.quorate.statemachine.node;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.stripe.ChunkHost;
import io.quorate.statemachine.node.stripe.DestroyedFiles;
import io.quorate.statemachine.node.stripe.GrpcChunkNodes;
import io.quorate.statemachine.node.watch.ChunkHosts;
import io.quorate.statemachine.raft.NodeChannels;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.UserFiles;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.ObjectLog;
import io.quorate.wal.stripe.store.RefusedException;
import io.quorate.wal.stripe.store.StripedStore;
import io.quorate.wal.stripe.store.TooFewNodesException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.LoggerFactory;

/** The striped objects of a shard, over the network. Blocking; thread-safe. */
@Stable
public final class ClusterObjects implements AutoCloseable {
    private final ClusterCalls calls;
    private final ShardId shard;
    private final UUID group;
    private final UUID chunkGroup;
    private final GrpcChunkNodes nodes;
    private final ShardDescriptor descriptor;
    private final DestroyedFiles losses;

    ClusterObjects(ClusterCalls calls, Optional<TlsFiles> tls, Optional<AccessToken> token, ShardId shard) {
        this.calls = calls;
        this.shard = shard;
        ReplicaStatus leader = calls.awaitLeader(shard, calls.deadline());
        this.descriptor = leader.descriptor().orElseThrow();
        this.losses = new DestroyedFiles(loss -> calls.onMetadata(LossOps.RECORD, loss));
        this.group = descriptor.groupId();
        this.chunkGroup = descriptor.chunkGroupId();
        Map<NodeId, ChunkHost> hosts = ChunkHosts.ask(calls);
        this.nodes = new GrpcChunkNodes(descriptor::cluster, () -> hosts, new NodeChannels(tls, token));
    }

    /** The objects, to be written and read. */
    @Internal
    public StripedStore store() {
        return new StripedStore(new Log(), nodes);
    }

    /** Names of the files that users have put; also those that a standby has from its time as a primary. */
    public List<String> files() {
        return UserFiles.of(
                calls.onLeader(LogOps.OBJECTS, query(Optional.empty(), true)).listing());
    }

    /**
     * What the shard's log says of them now; no node is asked for its chunks.
     *
     * @throws IOException if the shard's leader cannot be asked
     */
    @Internal
    public Listing list() throws IOException {
        return new Log().objects();
    }

    /** When old log moves to stripes, now. */
    Optional<TierPolicy> tiering() throws IOException {
        return list().tiering();
    }

    private LogOps.ObjectQuery query(Optional<String> name, boolean orStandby) {
        return new LogOps.ObjectQuery(shard, group.toString(), name, orStandby);
    }

    private final class Log implements ObjectLog {
        @Override
        public UUID group() {
            return chunkGroup;
        }

        @Override
        public Listing objects() throws IOException {
            return call(LogOps.OBJECTS, query(Optional.empty(), false)).listing();
        }

        @Override
        public Optional<StripedObject> find(String name) throws IOException {
            return call(LogOps.OBJECTS, query(Optional.of(name), true))
                    .listing()
                    .find(name);
        }

        @Override
        public Lsn change(StripeCommand command) throws IOException {
            if (command instanceof StripeCommand.Delete delete) {
                recordIfUnreadable(delete);
            }
            Lsn lsn = command instanceof StripeCommand.Tier tier ? tier(tier) : commit(command);
            if (command instanceof StripeCommand.Delete delete) {
                clearLoss(delete);
            }
            return lsn;
        }

        @Override
        public void destroyed(StripedObject object, long stripe) {
            losses.report(descriptor, object, stripe);
        }

        /** The caller need not be a node, so it uses the outbox of the shard's leader. A pass also ends the finding at once. */
        @Override
        public void scrubbed(Optional<NodeId> unrepaired) {
            ScrubOps.Outcome outcome = ScrubOps.Outcome.of(descriptor, unrepaired);
            if (!tell(shard, ScrubOps.POST, outcome) || unrepaired.isEmpty()) {
                if (!tell(ShardId.METADATA, ScrubOps.NOTE, outcome) && unrepaired.isPresent()) {
                    LoggerFactory.getLogger(ClusterObjects.class)
                            .warn(
                                    "[{}] the status cannot be told of a chunk that was not repaired; repeat the scrub",
                                    shard);
                }
            }
        }

        private boolean tell(ShardId led, AdminOperation<ScrubOps.Outcome, ?> operation, ScrubOps.Outcome outcome) {
            long deadline = outcome.unrepaired().isPresent()
                    ? calls.deadline()
                    : System.nanoTime() + ClusterCalls.STEP.toNanos();
            try {
                calls.onLeader(led, operation, outcome, deadline);
                return true;
            } catch (AdminException e) {
                LoggerFactory.getLogger(ClusterObjects.class).debug("[{}] '{}' has failed", shard, operation, e);
                return false;
            }
        }

        /**
         * The record of a loss keeps the file's last backup from expiring. A file that has lost too many nodes has none yet, and shows that in
         * its first stripe.
         */
        private void recordIfUnreadable(StripeCommand.Delete delete) throws IOException {
            Optional<StripedObject> file =
                    find(delete.name()).filter(found -> found.version().equals(delete.version()));
            if (file.isEmpty() || file.get().length() == 0) {
                return;
            }
            try (InputStream content = store().read(file.get())) {
                content.readNBytes(file.get().form().stripeBytes());
            } catch (IOException unreadable) {
                try {
                    calls.call(
                            calls.locateLeader(ShardId.METADATA, List.of()).address(),
                            LossOps.RECORD,
                            LossOps.ofFile(descriptor, file.get(), 0, System.currentTimeMillis()));
                } catch (AdminException e) {
                    LoggerFactory.getLogger(ClusterObjects.class)
                            .warn(
                                    "[{}] backups do not learn that {} was lost: {}",
                                    shard,
                                    delete.name(),
                                    e.getMessage());
                }
            }
        }

        /** A file that was deleted on purpose is no loss any more. One attempt is enough, because an operator can still acknowledge it. */
        private void clearLoss(StripeCommand.Delete delete) {
            LossOps.Id id = new LossOps.Id(LossOps.idOfFile(descriptor, delete.name(), delete.version()));
            try {
                calls.call(calls.locateLeader(ShardId.METADATA, List.of()).address(), LossOps.CLEAR, id);
            } catch (AdminException e) {
                LoggerFactory.getLogger(ClusterObjects.class)
                        .debug("[{}] any possible loss of {} stays: {}", shard, delete.name(), e.getMessage());
            }
        }

        /** The policy is a part of the topology, whose version grows behind it: no file that shows the old policy has the new version. */
        private Lsn tier(StripeCommand.Tier tier) throws IOException {
            Map<NodeId, ChunkUse> aside = nodes.setAside();
            Optional<Redundancy> tooWide = tier.policy()
                    .map(policy -> policy.form().redundancy())
                    .filter(redundancy -> redundancy.width() > nodes.all().size() - aside.size());
            if (tooWide.isPresent()) {
                throw new TooFewNodesException(tooWide.get() + " needs "
                        + tooWide.get().width() + " nodes, and the cluster has "
                        + nodes.all().size()
                        + (aside.isEmpty() ? "" : ", of which these are set aside ('quorate nodes chunks'): " + aside)
                        + "; add nodes with 'quorate nodes add'");
            }
            Lsn lsn = commit(tier);
            try {
                calls.onMetadata(ShardOps.TOUCH, new ShardOps.Name(shard.value(), Optional.of(group)));
            } catch (AdminException e) {
                throw new IOException(e.getMessage(), e);
            }
            return lsn;
        }

        private Lsn commit(StripeCommand command) throws IOException {
            return call(LogOps.CHANGE_OBJECT, new LogOps.ObjectChange(shard, group.toString(), command.encode()))
                    .lsn();
        }

        private <Q, R> R call(AdminOperation<Q, R> operation, Q arguments) throws IOException {
            try {
                return calls.onLeader(shard, operation, arguments, calls.deadline());
            } catch (AdminException e) {
                throw e.error().equals("REFUSED") || e.error().equals(PermissionDeniedException.ERROR)
                        ? new RefusedException(e.getMessage())
                        : new IOException(e.getMessage(), e);
            }
        }
    }

    @Override
    public void close() {
        nodes.close();
    }
}
