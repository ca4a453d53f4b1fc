package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.OutcomeOps;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.DifferingReplicas;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Reports a node's replicas whose outcomes differ, and serves the operations that let them go on. Blocking. */
record DifferenceOperations(LocalNode node, Supplier<ShardHost> shards) {
    private interface Step {
        void run() throws IOException;
    }

    void addTo(NodeOperations operations) {
        operations.serve(OutcomeOps.LOOK, request -> look(request.group()));
        operations.serve(
                OutcomeOps.OFFER,
                request -> run(() -> replicas()
                        .offerCheckpoint(request.group(), AdminProtocol.MOST_TIMEOUT)
                        .join()));
        operations.serve(
                OutcomeOps.REPLACE, request -> run(() -> replicas().replace(request.group(), request.givesUpOwn())));
        operations.serve(OutcomeOps.ACCEPT, request -> run(() -> replicas().accept(request.group(), request.epoch())));
        operations.status().report(this::findings);
        operations.status().report(this::journalFindings);
    }

    private DifferingReplicas replicas() {
        return new DifferingReplicas(shards.get());
    }

    private static Empty run(Step step) {
        try {
            step.run();
            return EMPTY;
        } catch (IOException | UncheckedIOException | CompletionException e) {
            throw new AdminException(
                    AdminError.FAILED, (e instanceof CompletionException ? e.getCause() : e).getMessage(), e);
        }
    }

    private OutcomeOps.Standing look(UUID group) {
        ShardHost host = shards.get();
        ManagedShard replica = host.all().stream()
                .filter(shard -> shard.descriptor().groupId().equals(group))
                .findAny()
                .orElseThrow(() -> new AdminException(AdminError.BEHIND, "this node does not serve the shard"));
        return new OutcomeOps.Standing(
                replica.status().epoch(),
                host.isHalted(group),
                new DifferingReplicas(host)
                        .of(group)
                        .map(found -> new OutcomeOps.Difference(
                                new Lsn(found.firstLsn()), new Lsn(found.lastLsn()), found.isDisputed())));
    }

    private List<ClusterFinding> findings() {
        return node.host().stream()
                .flatMap(host -> host.all().stream()
                        .flatMap(replica -> new DifferingReplicas(host)
                                .of(replica.descriptor().groupId()).map(found -> finding(replica, found)).stream()))
                .toList();
    }

    private List<ClusterFinding> journalFindings() {
        String self = node.identity().node().value();
        List<ClusterFinding> findings = new ArrayList<>();
        node.host()
                .ifPresent(host -> host.all().forEach(replica -> {
                    String shard = replica.descriptor().shard().value();
                    new DifferingReplicas(host)
                            .journalFailure(replica.descriptor().groupId())
                            .ifPresent(why -> findings.add(new ClusterFinding(
                                    ClusterFinding.Code.OUTCOMES_UNRECORDED,
                                    self,
                                    shard,
                                    shard + " on " + self
                                            + " does not record its outcomes, so a replay by another build may change them unnoticed: "
                                            + why)));
                }));
        return findings;
    }

    private ClusterFinding finding(ManagedShard replica, OutcomeDiffersException found) {
        String shard = replica.descriptor().shard().value();
        String self = node.identity().node().value();
        String message = shard + " on " + self + " has halted: " + found.getMessage();
        NextAction accept = NextAction.giveUp("shards", "reconcile", shard, "--accept");
        if (found.isDisputed()) {
            List<NextAction> steps = List.of(
                    NextAction.inspect("Give all members one build. The shard goes on with its leader's outcomes."),
                    accept.explained("Give up this replica's outcomes, and check the entries that the message names."));
            return new ClusterFinding(ClusterFinding.Code.OUTCOME_DIFFERS, self, shard, message, steps);
        }
        if (found.source() == OutcomeDiffersException.Source.PRIMARY) {
            List<NextAction> steps = List.of(
                    NextAction.inspect(
                            "Restart the node with the build that the primary had for those entries. If that build is gone and the primary works, remove this standby and create it again."),
                    NextAction.run("shards", "reconcile", shard)
                            .explained("If another member of the standby works, take its state."),
                    accept.explained(
                            "Only if the primary and its build are permanently lost, go on with this build's outcomes."));
            return new ClusterFinding(ClusterFinding.Code.OUTCOME_DIFFERS, self, shard, message, steps);
        }
        return new ClusterFinding(ClusterFinding.Code.OUTCOME_DIFFERS, self, shard, message);
    }
}
