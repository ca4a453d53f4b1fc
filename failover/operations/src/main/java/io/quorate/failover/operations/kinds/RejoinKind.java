package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.rejoin.RejoinOptions;
import io.quorate.failover.operations.rejoin.RejoinRequest;
import io.quorate.failover.operations.rejoin.StandbyRejoin;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Runs a {@link StandbyRejoin} that its caller has prepared. */
public final class RejoinKind implements ProcedureKind<RejoinRequest> {
    @Override
    public String name() {
        return RejoinOptions.KIND;
    }

    @Override
    public Class<RejoinRequest> arguments() {
        return RejoinRequest.class;
    }

    @Override
    public String subject(RejoinRequest request) {
        return request.shard().value();
    }

    @Override
    public List<String> locks(RejoinRequest request) {
        return List.of("shard " + request.shard());
    }

    @Override
    public boolean isRepetition(RejoinRequest running, RejoinRequest wanted) {
        return wanted.plan().isEmpty() || formerGroup(running).equals(formerGroup(wanted));
    }

    private static Optional<UUID> formerGroup(RejoinRequest request) {
        return request.plan().map(plan -> plan.former().groupId());
    }

    @Override
    public Procedure<Result> open(RejoinRequest arguments, Submission request, Connections connections) {
        return new StandbyRejoin(connections.here(), arguments, connections.memo(), connections::progress);
    }
}
