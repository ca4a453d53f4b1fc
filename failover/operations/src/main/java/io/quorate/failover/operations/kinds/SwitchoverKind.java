package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.failover.operations.handover.HandOverReport;
import io.quorate.failover.operations.handover.StandbySwitchover;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Runs a {@link StandbySwitchover}, if the standby's cluster accepts both the node and the caller as operators. */
public final class SwitchoverKind implements ProcedureKind<SwitchoverOptions> {
    public static StandbySwitchover.Request request(SwitchoverOptions options) {
        return new StandbySwitchover.Request(
                options.slot(),
                options.returnAddresses(),
                options.endSlots(),
                Duration.ofMillis(options.maxPauseMillis()));
    }

    public static Result result(SwitchoverOptions options, HandOverReport report) {
        return new Result(
                "shard " + report.successors().get(0) + " at " + String.join(",", options.standby())
                        + " is the primary, and " + report.shard() + " here is its standby",
                report.successors(),
                report.pauseMillis(),
                report.notes());
    }

    /** Makes one read that only an operator of the whole cluster may make, and throws its failure. */
    public static void checkOperator(ClusterAdmin cluster) {
        ClusterCalls calls = NodeModules.calls(cluster);
        calls.call(calls.locateLeader(ShardId.METADATA, List.of()).address(), BackupOps.MARKS, AdminOperation.EMPTY);
    }

    /** As {@link #checkOperator}, but waits for nodes that are only slow. Their delay says nothing about the caller's role. */
    public static void checkOperatorOfSlowNodes(ClusterAdmin cluster) {
        try {
            checkOperator(cluster);
        } catch (AdminException e) {
            ClusterCalls calls = NodeModules.calls(cluster);
            if (e.kind() == AdminError.PERMISSION_DENIED || !mayAnswer(calls.everybody())) {
                throw e;
            }
            calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY);
        }
    }

    private static boolean mayAnswer(Census census) {
        return !census.answers().isEmpty() || census.silent().stream().anyMatch(Census.Silent::timedOut);
    }

    @Override
    public String name() {
        return SwitchoverOptions.KIND;
    }

    @Override
    public Class<SwitchoverOptions> arguments() {
        return SwitchoverOptions.class;
    }

    @Override
    public String subject(SwitchoverOptions options) {
        return options.shard().value();
    }

    @Override
    public List<String> locks(SwitchoverOptions options) {
        return List.of("shard " + options.shard());
    }

    @Override
    public boolean isRepetition(SwitchoverOptions running, SwitchoverOptions wanted) {
        boolean sameCluster =
                running.standbyCluster().isPresent() && wanted.standbyCluster().isPresent()
                        ? running.standbyCluster().equals(wanted.standbyCluster())
                        : Set.copyOf(running.standby()).equals(Set.copyOf(wanted.standby()));
        return sameCluster && running.slot().equals(wanted.slot());
    }

    @Override
    public void checkRunnable(SwitchoverOptions options, Connections connections) {
        try {
            ClusterAdmin there = connections.to(options.standby(), options.standbyCluster());
            Attempts.unlessAbsent("the standby's cluster", () -> {
                checkOperator(there);
                return there;
            });
        } catch (AdminException e) {
            throw new AdminException(
                    AdminError.NEEDS_CALLER,
                    "the metadata leader cannot act as an operator in the standby's cluster (" + e.getMessage()
                            + "); run 'quorate standby switchover' without --detach, which then uses your credentials",
                    e);
        }
    }

    @Override
    public SwitchoverOptions authorize(SwitchoverOptions options, Credential caller, Connections connections) {
        return authorize(options, caller, connections.to(options.standby(), options.standbyCluster()));
    }

    /**
     * Asks the standby's cluster whether a caller is its operator.
     *
     * @return the options with the id of the cluster that has answered, so that the addresses cannot lead to another one later
     * @throws AdminException {@code NEEDS_CALLER} unless that cluster confirms it
     */
    public static SwitchoverOptions authorize(SwitchoverOptions options, Credential caller, ClusterAdmin there) {
        ClusterCalls calls = NodeModules.calls(there);
        try {
            Attempts.unlessAbsent(
                    "the standby's cluster",
                    () -> calls.call(
                            calls.locateLeader(ShardId.METADATA, List.of()).address(), NodeOps.CHECK_OPERATOR, caller));
        } catch (AdminException e) {
            throw new AdminException(
                    AdminError.NEEDS_CALLER,
                    "the standby's cluster does not confirm that the caller is its operator ("
                            + e.getMessage()
                            + "); run 'quorate standby switchover' without --detach, as an operator of both clusters",
                    e);
        }
        return new SwitchoverOptions(
                options.shard(),
                options.standby(),
                there.cluster(),
                options.slot(),
                options.returnAddresses(),
                options.endSlots(),
                options.maxPauseMillis());
    }

    @Override
    public Optional<List<String>> abortCommand(SwitchoverOptions options) {
        return Optional.of(List.of(
                "standby", "switchover", options.shard().value(), String.join(",", options.standby()), "--abort"));
    }

    @Override
    public Procedure<Result> open(SwitchoverOptions options, Submission request, Connections connections) {
        ClusterAdmin here = connections.here();
        ClusterAdmin there = connections.to(options.standby(), options.standbyCluster());
        return procedure(new StandbySwitchover(here, there, options.shard(), connections::progress), options, request);
    }

    public static Procedure<Result> procedure(
            StandbySwitchover switchover, SwitchoverOptions options, Submission request) {
        long mark = UUID.nameUUIDFromBytes(request.id().getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
        return new HandOverProcedure(
                switchover.procedure(request(options), mark),
                report -> result(options, report),
                () -> !request.abort() && switchover.isComplete());
    }
}
