package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecords;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.resource.Timeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out what the records of the metadata shard ask for, on its leader: gather, one step, note it, again. Every step may be
 * repeated, so that a new leader just goes on. Several shards step at once, and a slow step outlasts its pass, so that it delays
 * no other shard. One thread at a time calls {@link #reconcile}.
 */
public final class ShardReconciler {
    private static final Logger log = LoggerFactory.getLogger(ShardReconciler.class);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(10);

    /** A question to all members takes seconds; what stays open for longer than this was given up. */
    private static final Duration SKIP_QUESTION = Duration.ofMinutes(5);

    private static final int SHARDS_AT_ONCE = 8;

    /** How long a pass waits for its steps, and the steps for a node's greeting. */
    private static final Duration BRIEF_WAIT = Duration.ofSeconds(2);

    private final AdminClient nodes;
    private final ExecutorService threads;
    private final SkipReconciler skips;
    private final Complaints complaints = new Complaints();
    private final ShardRecords records = new ShardRecords();
    private final SilentNodes silent;
    private final Supplier<CpuShortage> cpu;

    /** The keys of the records whose step waits or runs. */
    private final Set<String> stepping = ConcurrentHashMap.newKeySet();

    /** The LSN of the metadata at which a pass last found every shard complete. Reading all records costs too much to repeat it. */
    private volatile long completeAt = -1;

    public ShardReconciler(AdminClient nodes, ThreadOwner owner, Supplier<CpuShortage> cpu) {
        ExecutorService greeters = owner.cachedPool("reconcile-hello", Stop.INTERRUPT);
        this.cpu = cpu;
        this.silent = new SilentNodes(
                peer -> CompletableFuture.supplyAsync(
                        () -> nodes.call(peer, NodeOps.HELLO, AdminOperation.EMPTY, stretched(STEP_TIMEOUT)), greeters),
                () -> stretched(BRIEF_WAIT),
                System::nanoTime);
        this.threads = owner.pool("reconcile-shard", SHARDS_AT_ONCE, Stop.INTERRUPT);
        this.nodes = nodes;
        this.skips = new SkipReconciler(nodes, SKIP_QUESTION, System::nanoTime);
    }

    private Duration stretched(Duration time) {
        return Timeout.ADMIN_REPLY.of(time, cpu.get().slowdown());
    }

    /** One pass over all records. */
    public void reconcile(MetadataShard metadata) {
        skips.reconcile(metadata);
        long lsn = metadata.appliedLsn();
        if (lsn == completeAt) {
            return;
        }
        List<ShardRecord> due = records.read(metadata).stream()
                .filter(ShardReconciler::needsStep)
                .toList();
        List<CompletableFuture<Void>> steps = new ArrayList<>();
        for (ShardRecord record : due) {
            if (stepping.add(record.key())) {
                steps.add(begin(metadata, record));
            }
        }
        awaitBriefly(steps);
        if (stepping.isEmpty()) {
            complaints.endPass();
        }
        completeAt = due.isEmpty() ? lsn : -1;
    }

    private CompletableFuture<Void> begin(MetadataShard metadata, ShardRecord record) {
        return CompletableFuture.completedFuture(record)
                .thenAcceptAsync(its -> tryToAdvance(metadata, its), threads)
                .whenComplete((done, failure) -> {
                    stepping.remove(record.key());
                    if (failure != null && !threads.isShutdown()) {
                        log.warn(
                                "a step of shard {} failed; it is tried again",
                                record.descriptor().shard(),
                                failure);
                    }
                });
    }

    private void awaitBriefly(List<CompletableFuture<Void>> steps) {
        try {
            CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
                    .get(BRIEF_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.debug("a pass ends before all its steps have succeeded", e);
        }
    }

    private static boolean needsStep(ShardRecord record) {
        return record.state() != ShardRecord.State.REMOVED && !record.awaitsState() && !isComplete(record);
    }

    private void tryToAdvance(MetadataShard metadata, ShardRecord record) {
        try {
            Document<ShardRecord> document = metadata.document(record.key(), ShardRecord.class);
            document.value()
                    .filter(ShardReconciler::needsStep)
                    .ifPresent(latest -> advance(metadata, latest, document));
        } catch (AdminException e) {
            log.warn("shard {} stays {} for now: {}", record.descriptor().shard(), record.state(), e.getMessage());
        }
    }

    private static boolean isComplete(ShardRecord record) {
        return record.state() == ShardRecord.State.ACTIVE && record.isDoneEverywhere();
    }

    private void advance(MetadataShard metadata, ShardRecord before, Document<ShardRecord> document) {
        ShardRecord record = withUnknownMembers(before);
        if (!record.equals(before)) { // noted before anything is deleted: afterwards nobody could name them
            metadata.replace(document.to(record));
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
            metadata.replace(document.to(next));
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
        return silent.call(peer, () -> nodes.call(peer, operation, request, stretched(STEP_TIMEOUT)));
    }

    /** What nodes that were removed from the cluster keep of a shard that is being removed is nobody's any more. */
    private static Set<NodeId> gone(MetadataShard metadata, ShardRecord record) {
        Set<NodeId> gone = new TreeSet<>();
        if (record.state() == ShardRecord.State.REMOVING) {
            for (Peer peer : record.descriptor().peers()) {
                metadata.get(NodeRecord.key(peer.id().node()), NodeRecord.class)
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
