package io.quorate.statemachine.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.admin.NodeRemoval;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.node.EvacuationReport.Move;
import io.quorate.statemachine.node.EvacuationSurvey.Replica;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.Progress;
import io.quorate.wal.stripe.store.Rebuild;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * Moves all replicas and chunks off a node, which may be dead or alive. Shards move one at a time, each by {@link
 * ClusterAdmin#replacePeer(ShardId, NodeId, String)}. A shard that cannot move is named in the report, and the others move all the same. A
 * call that is repeated continues where the last one stopped. Blocking; immutable. API: stable.
 */
public final class NodeEvacuation {
    private static final long PROGRESS_STEP_BYTES = 64 << 20;

    private final ClusterAdmin admin;
    private final NodeId node;
    private final boolean dryRun;

    private NodeEvacuation(ClusterAdmin admin, NodeId node, boolean dryRun) {
        this.admin = Objects.requireNonNull(admin, "admin");
        this.node = Objects.requireNonNull(node, "node");
        this.dryRun = dryRun;
    }

    /** Prepares to empty a node. Timeouts and progress are those of the admin. */
    public static NodeEvacuation of(ClusterAdmin admin, NodeId node) {
        return new NodeEvacuation(admin, node, false);
    }

    /** Returns an instance that changes nothing, and reports the moves that it would make. */
    public NodeEvacuation dryRun() {
        return new NodeEvacuation(admin, node, true);
    }

    /**
     * Moves everything to the node at an address, and then removes the old node from the cluster permanently. The new node may be the old
     * one with an empty data directory, under the same name and address.
     *
     * @throws AdminException before anything moves: {@code UNKNOWN_NODE}; {@code REFUSED} if the two nodes share a shard; whatever {@link
     *     ClusterAdmin#addNode} throws
     */
    public EvacuationReport replaceWith(String address) {
        EvacuationSurvey survey = new EvacuationSurvey(admin, node);
        if (!survey.isRegistered()) {
            return alreadyRemoved();
        }
        PeerId newcomer = admin.calls().call(address, NodeOps.HELLO, EMPTY).peer();
        List<Replica> replicas = survey.replicas().stream()
                .filter(replica -> !replica.leaving().id().equals(newcomer)
                        || replica.successors().contains(replica.leaving()))
                .toList();
        replicas.forEach(replica -> checkHasNoPlace(replica, newcomer));
        if (!dryRun) {
            admin.addNode(address);
        }
        boolean sameName = newcomer.node().equals(node);
        Pass pass = new Pass(survey);
        if (!sameName) {
            pass.closeToNewData();
        }
        pass.moveReplicas(replicas, replica -> moveOf(replica, newcomer.node(), address));
        pass.moveChunks(Set.of(newcomer.node()));
        boolean removes = !dryRun && !sameName && pass.problems.isEmpty();
        if (removes) {
            pass.attempt("node " + node, () -> admin.typed().removeNode(node));
        }
        return pass.report(removes && pass.problems.isEmpty());
    }

    /**
     * Moves each replica to the least loaded node that keeps the shard's zones apart. The node stays in the cluster with {@link
     * ChunkUse#NONE}, so that no chunks or replacements come back to it.
     *
     * @throws AdminException {@code UNKNOWN_NODE}
     */
    public EvacuationReport drain() {
        return drain(Set.of(), Set.of());
    }

    /** As {@link #drain()}, but prefers the spares as targets for replicas, and never chooses the excluded nodes. */
    public EvacuationReport drain(Set<NodeId> spares, Set<NodeId> excluded) {
        EvacuationSurvey survey = new EvacuationSurvey(admin, node);
        if (!survey.isRegistered()) {
            return alreadyRemoved();
        }
        Pass pass = new Pass(survey);
        pass.closeToNewData();
        pass.moveReplicas(survey.replicas(), replica -> {
            NodeRecord target = survey.chooseTarget(replica, spares, excluded);
            return moveOf(replica, target.node(), target.address());
        });
        pass.moveChunks(Set.of());
        return pass.report(false);
    }

    private static Move moveOf(Replica replica, NodeId target, String address) {
        return new Move(replica.shard().shard(), replica.leaving().role(), target, address);
    }

    private EvacuationReport alreadyRemoved() {
        admin.typed().removableNode(node); // throws if the cluster never had it
        return new EvacuationReport(List.of(), List.of(), 0, List.of(), true);
    }

    private void checkHasNoPlace(Replica replica, PeerId newcomer) {
        for (Peer member : replica.members()) {
            boolean promotable =
                    member.role() == Role.OBSERVER && replica.leaving().role() == Role.VOTER;
            if (member.id().equals(newcomer)
                    && !promotable
                    && !replica.successors().contains(member)) {
                throw PeerReplacement.alreadyAMember(replica.shard().shard(), node, newcomer.node());
            }
        }
    }

    /** The steps of one call, and their results. */
    private final class Pass {
        private final EvacuationSurvey survey;
        private final List<Move> moves = new ArrayList<>();
        private final List<ShardId> chunkShards = new ArrayList<>();
        private final List<String> problems = new ArrayList<>();
        private long chunkBytes;
        private long reportedBytes;

        Pass(EvacuationSurvey survey) {
            this.survey = survey;
            survey.unknown().forEach((shard, failure) -> note("members of shard " + shard, failure));
        }

        void closeToNewData() {
            if (!dryRun) {
                admin.typed().useNode(node, ChunkUse.NONE);
                survey.leftovers()
                        .forEach(shard -> attempt("shard " + shard, () -> admin.memberChanges()
                                .remove(shard, node, MemberChanges.Purpose.REPLACE)));
            }
        }

        void moveReplicas(List<Replica> replicas, Function<Replica, Move> choice) {
            for (int i = 0; i < replicas.size(); i++) {
                Replica replica = replicas.get(i);
                String position = "[" + (i + 1) + "/" + replicas.size() + "] ";
                attempt("shard " + replica.shard().shard(), () -> {
                    Move move = choice.apply(replica);
                    if (!dryRun) {
                        admin.progress().accept(position + "moving shard " + move.shard() + " to " + move.target());
                        admin.replacePeer(move.shard(), node, move.address());
                    }
                    moves.add(move);
                });
            }
            survey.shards(ShardRecord.State.CREATING).stream()
                    .filter(shard -> survey.memberAmong(shard.peers()).isPresent())
                    .forEach(shard -> problems.add("shard " + shard.shard() + ": it is still being created"));
        }

        void moveChunks(Set<NodeId> preferred) {
            for (ShardDescriptor shard : survey.shards(ShardRecord.State.ACTIVE)) {
                attempt("chunks of shard " + shard.shard(), () -> {
                    if (NodeRemoval.holdsChunks(
                            admin.calls(), shard, node, admin.calls().deadline())) {
                        chunkShards.add(shard.shard());
                        if (!dryRun) {
                            rebuild(shard.shard(), preferred);
                        }
                    }
                });
            }
        }

        private void rebuild(ShardId shard, Set<NodeId> preferred) {
            admin.progress().accept("moving the chunks of shard " + shard);
            reportedBytes = 0;
            try (ClusterObjects objects = admin.objects(shard)) {
                Rebuild.Report report =
                        objects.store().rebuild(new Rebuild.Plan(Set.of(), preferred, 0, true), this::show);
                chunkBytes += report.bytes();
                report.left().forEach(left -> problems.add("chunks of shard " + shard + ": " + left));
            } catch (IOException e) {
                throw new AdminException("FAILED", e.getMessage(), e);
            }
        }

        private void show(Progress progress) {
            if (progress.doneBytes() - reportedBytes >= PROGRESS_STEP_BYTES) {
                reportedBytes = progress.doneBytes();
                admin.progress()
                        .accept((reportedBytes >> 20) + " of " + (progress.totalBytes() >> 20)
                                + " MiB of chunks written");
            }
        }

        void attempt(String subject, Runnable step) {
            try {
                step.run();
            } catch (AdminException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                Attempts.rethrowIfDenied(e);
                note(subject, e);
            }
        }

        private void note(String subject, AdminException e) {
            problems.add(subject + ": " + e.getMessage() + " [" + e.error() + "]");
        }

        EvacuationReport report(boolean removed) {
            return new EvacuationReport(moves, chunkShards, chunkBytes, problems, removed);
        }
    }
}
