package io.quorate.failover.backup;

import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import java.util.List;
import java.util.UUID;

/**
 * Runs a {@link BackupProcedure}. It locks no shard, because a backup only reads, and copies a shard again if that changes its role.
 */
public final class BackupKind implements ProcedureKind<BackupKind.Arguments> {
    public static final String NAME = "backup";

    /** @param id names the marker in the place, and becomes the id of the manifest */
    public record Arguments(String place, UUID id) {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Class<Arguments> arguments() {
        return Arguments.class;
    }

    @Override
    public String subject(Arguments arguments) {
        return "the cluster to " + arguments.place();
    }

    @Override
    public List<String> locks(Arguments arguments) {
        return List.of("place " + arguments.place());
    }

    /** A backup that is running may lack the writes that were acknowledged before the new request. */
    @Override
    public boolean isRepetition(Arguments running, Arguments wanted) {
        return running.equals(wanted);
    }

    @Override
    public void checkRunnable(Arguments arguments, Connections connections) {
        NodePlaces.checkRunnable(connections, arguments.place(), place -> {
            BackupProcedure.requireMarker(place, arguments.id());
            return place;
        });
    }

    @Override
    public Procedure<Result> open(Arguments arguments, Submission request, Connections connections) {
        BackupReport report = PlaceService.silent().recordedBy(connections::progress);
        BackupPlace place = NodePlaces.of(connections).use(arguments.place(), report, opened -> opened);
        return new BackupProcedure(
                place,
                arguments.id(),
                new BackupCreation(connections.here(), place, report, false),
                connections.memo(),
                report);
    }
}
