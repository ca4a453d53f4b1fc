package io.quorate.statemachine.cluster.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecords;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out what the records of the metadata shard ask for, on its leader: gather, one step, note it, again. Every step may be
 * repeated, so that a new leader just goes on. One pass at a time, with several shards at once: each waits for the disks of its members.
 */
public final class ShardReconciler {
    private static final Logger log = LoggerFactory.getLogger(ShardReconciler.class);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(10);

    /** A question to all members takes seconds; what stays open for longer than this was given up. */
    private static final Duration SKIP_QUESTION = Duration.ofMinutes(5);

    private static final int SHARDS_AT_ONCE = 8;

    private final AdminClient nodes;
    private final ExecutorService threads;
    private final SkipReconciler skips;
    private final Complaints complaints = new Complaints();
    private final ShardRecords records = new ShardRecords();
    /** Nodes that did not answer in this pass: each costs its timeout once, not once for every shard. */
    private final Map<PeerId, AdminException> silent = new ConcurrentHashMap<>();

    /** The LSN of the metadata at which a pass last found every shard complete. Reading all records costs too much to repeat it. */
    private volatile long completeAt = -1;

    public ShardReconciler(AdminClient nodes, ThreadOwner owner) {
        this.threads = owner.pool("reconcile-shard", SHARDS_AT_ONCE, Stop.INTERRUPT);
        this.nodes = nodes;
        this.skips = new SkipReconciler(nodes, SKIP_QUESTION, System::nanoTime);
    }

    /** One pass over all records. */
    public void reconcile(MetadataShard metadata) {
        skips.reconcile(metadata);
        long lsn = metadata.appliedLsn();
        if (lsn == completeAt) {
            return;
        }
        silent.clear();
        List<Callable<Void>> steps = new ArrayList<>();
        for (ShardRecord record : records.read(metadata)) {
            if (needsStep(record)) {
                steps.add(() -> {
                    tryToAdvance(metadata, record);
                    return null;
                });
            }
        }
        doAll(steps);
        complaints.endPass();
        completeAt = steps.isEmpty() ? lsn : -1;
    }

    private void doAll(List<Callable<Void>> steps) {
        if (steps.isEmpty()) {
            return;
        }

        try {
            for (Future<Void> step : threads.invokeAll(steps)) {
                step.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
        }
    }

    private static boolean needsStep(ShardRecord record) {
        return record.state() != ShardRecord.State.REMOVED && !record.awaitsState() && !isComplete(record);
    }

    private void tryToAdvance(MetadataShard metadata, ShardRecord record) {
        try {
            Optional<ObjectNode> document = metadata.get(record.key());
            document.map(ShardRecord::read)
                    .filter(ShardReconciler::needsStep)
                    .ifPresent(latest -> advance(metadata, latest, document.get()));
        } catch (AdminException e) {
            log.warn("shard {} stays {} for now: {}", record.descriptor().shard(), record.state(), e.getMessage());
        }
    }

    private static boolean isComplete(ShardRecord record) {
        return record.state() == ShardRecord.State.ACTIVE && record.isDoneEverywhere();
    }

    private void advance(MetadataShard metadata, ShardRecord before, ObjectNode document) {
        ShardRecord record = withUnknownMembers(before);
        if (!record.equals(before)) { // noted before anything is deleted: afterwards nobody could name them
            metadata.replace(record.key(), Optional.of(document), Optional.of(record.write()));
            return;
        }
        Set<NodeId> done = new TreeSet<>(record.done());
        done.addAll(gone(metadata, record));
        for (Peer peer : record.descriptor().peers()) {
            if (!done.contains(peer.id().node()) && step(record, peer)) {
                done.add(peer.id().node());
            }
        }
        ShardRecord stepped = record.with(record.state(), done);
        ShardRecord next = stepped.with(nextState(stepped), done);
        if (!next.equals(before)) {
            metadata.replace(record.key(), Optional.of(document), Optional.of(next.write()));
            log.info("shard {} is {} on {}", record.descriptor().shard(), next.state(), done);
            if (before.state() == ShardRecord.State.CREATING && next.state() == ShardRecord.State.ACTIVE) {
                beginLeading(next);
            }
        }
    }

    /** The first member is to lead, so that leaders are spread over the nodes, and nobody waits for an election timeout. */
    private void beginLeading(ShardRecord record) {
        Peer first = record.descriptor().peers().get(0);
        try {
            call(first, ShardOps.LEAD, record.descriptor());
        } catch (AdminException e) {
            log.info(
                    "shard {} is led by whoever campaigns first: {}",
                    record.descriptor().shard(),
                    e.getMessage());
        }
    }

    /** Before anything of a shard is deleted: a change of members that was broken off may have let in whom the metadata does not know. */
    private ShardRecord withUnknownMembers(ShardRecord record) {
        if (record.state() != ShardRecord.State.REMOVING || !record.done().isEmpty()) {
            return record;
        }
        List<Peer> named = new ArrayList<>();
        for (Peer peer : record.descriptor().peers()) {
            replicaOf(record, peer).ifPresent(replica -> named.addAll(replica.peers()));
        }
        return record.withMembers(named);
    }

    /** Who joins late votes for nobody before that, and is not there yet: were the leader to end now, there might be no majority. */
    private boolean hasHeardOfALeader(ShardRecord record, Peer peer) {
        return replicaOf(record, peer)
                .filter(replica -> replica.leader().isPresent())
                .isPresent();
    }

    private Optional<ReplicaStatus> replicaOf(ShardRecord record, Peer peer) {
        ShardDescriptor shard = record.descriptor();
        try {
            return call(peer, StatusRequest.STATUS, StatusRequest.of(shard.shard()))
                    .replica(shard.shard())
                    .filter(its -> its.descriptor().orElseThrow().groupId().equals(shard.groupId()));
        } catch (AdminException unreachable) {
            return Optional.empty(); // said when it is asked to remove the shard
        }
    }

    private <Q, R> R call(Peer peer, AdminOperation<Q, R> operation, Q request) {
        AdminException before = silent.get(peer.id());
        if (before != null) {
            throw before;
        }
        try {
            return nodes.call(peer, operation, request, STEP_TIMEOUT);
        } catch (AdminException e) {
            if (e.error().equals(AdminClient.NO_ANSWER) || e.error().equals(AdminClient.UNREACHABLE)) {
                silent.put(peer.id(), e);
            }
            throw e;
        }
    }

    /** What nodes that were removed from the cluster keep of a shard that is being removed is nobody's any more. */
    private static Set<NodeId> gone(MetadataShard metadata, ShardRecord record) {
        Set<NodeId> gone = new TreeSet<>();
        if (record.state() == ShardRecord.State.REMOVING) {
            for (Peer peer : record.descriptor().peers()) {
                metadata.get(NodeRecord.key(peer.id().node()))
                        .map(NodeRecord::read)
                        .filter(node -> !node.isRegistered() || node.removed().contains(peer.id()))
                        .ifPresent(node -> gone.add(node.node()));
            }
        }
        return gone;
    }

    private boolean step(ShardRecord record, Peer peer) {
        try {
            if (record.state() == ShardRecord.State.REMOVING) {
                call(peer, ShardOps.CLOSE, new ShardOps.Close(record.descriptor(), Optional.empty()));
            } else {
                // once a majority has founded it, its members may be others by now: who comes late joins
                // A late founder of a gossip shard learns of newer members from the other replicas.
                boolean found = record.state() == ShardRecord.State.CREATING
                        || record.descriptor().consensus().isMultiMaster();
                ShardOps.Open arguments =
                        new ShardOps.Open(record.descriptor(), found, Optional.of(peer.id()), record.firstState());
                call(peer, ShardOps.OPEN, arguments);
                return found || hasHeardOfALeader(record, peer);
            }
            return true;
        } catch (AdminException e) {
            ShardId shard = record.descriptor().shard();
            NodeId node = peer.id().node();
            if (complaints.isNew(shard + "@" + node, e.getMessage())) {
                log.warn("shard {} is {}, but not on node {} yet: {}", shard, record.state(), node, e.getMessage());
            }
            return false;
        }
    }

    private static ShardRecord.State nextState(ShardRecord record) {
        int majority = VoterSets.majority(record.descriptor().peers().size());
        if (record.state() == ShardRecord.State.CREATING && record.membersDone() >= majority) {
            return ShardRecord.State.ACTIVE;
        }
        if (record.state() == ShardRecord.State.REMOVING && record.isDoneEverywhere()) {
            return ShardRecord.State.REMOVED;
        }
        return record.state();
    }
}
