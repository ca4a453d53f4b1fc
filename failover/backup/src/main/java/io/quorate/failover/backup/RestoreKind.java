package io.quorate.failover.backup;

import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link RestoreProcedure}. */
public final class RestoreKind implements ProcedureKind<RestoreKind.Arguments> {
    public static final String NAME = "restore";

    private static final Logger log = LoggerFactory.getLogger(RestoreKind.class);

    /**
     * What to restore. The backup is chosen once, so that a successor does not take a newer one.
     *
     * @param backup the id of its manifest, by which each runner knows that it reads what the caller has named
     * @param shards all that are restored, under the names that they get
     * @param whole whether they are all of the backup, and come with the cluster's routes, zones and failover policy
     * @param copied the name in the backup of a shard that gets another one
     * @param routes those that come back with their shards. A runner of release 0.9 leaves them out, and warns of that
     */
    public record Arguments(
            String place,
            int number,
            UUID backup,
            List<ShardId> shards,
            boolean whole,
            boolean files,
            boolean independent,
            Optional<ShardId> copied,
            @IfSet List<ShardId> routes) {
        public Arguments {
            shards = List.copyOf(shards);
            routes = List.copyOf(routes);
        }

        private RestoreOptions options() {
            return copied.map(shard -> new RestoreOptions(
                            List.of(shard),
                            files,
                            true,
                            independent,
                            shards.stream().findFirst()))
                    .orElseGet(() -> new RestoreOptions(
                            whole
                                    ? List.of()
                                    : Stream.concat(shards.stream(), routes.stream())
                                            .toList(),
                            files,
                            true,
                            independent));
        }

        static Arguments of(String place, PlaceOps.Found found, RestoreOptions options) {
            RestoreScope.checkNoCopyOfRoute(options, found.routes(), found.shards());
            return new Arguments(
                    place,
                    found.number(),
                    found.id(),
                    options.name().map(List::of).orElse(found.shards()),
                    options.shards().isEmpty(),
                    options.files(),
                    options.independent(),
                    options.name().map(any -> found.shards().get(0)),
                    found.routes());
        }

        BackupOps.Hold holdOf(ClusterId target) {
            return new BackupOps.Hold(place, number, BackupHold.holderOf(target, shards));
        }

        private Arguments at(String other) {
            return new Arguments(other, number, backup, shards, whole, files, independent, copied, routes);
        }

        private StoredBackup open(BackupPlace opened) throws IOException {
            StoredBackup found = opened.open(Optional.of(number));
            if (!found.manifest().id().equals(backup)) {
                throw new IOException("its backup " + number + " is not the one that the restore was started with");
            }
            return found;
        }
    }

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
        return (arguments.whole()
                        ? ""
                        : arguments.shards().stream().map(ShardId::value).collect(Collectors.joining(", ")) + " from ")
                + "backup " + arguments.number();
    }

    @Override
    public List<String> locks(Arguments arguments) {
        return arguments.shards().stream().map(shard -> "shard " + shard).toList();
    }

    /** The backup may have been moved. */
    @Override
    public boolean isRepetition(Arguments running, Arguments wanted) {
        return running.at(wanted.place()).equals(wanted);
    }

    @Override
    public void checkRunnable(Arguments arguments, Connections connections) {
        NodePlaces.checkRunnable(connections, arguments.place(), arguments::open);
    }

    @Override
    public Procedure<Result> open(Arguments arguments, Submission request, Connections connections) {
        return new RestoreProcedure<>(
                        () -> restore(arguments, connections),
                        new RestoreAbort(
                                NodeModules.calls(connections.here()),
                                RestoreScope.markId(arguments.backup(), arguments.copied()),
                                arguments.shards()),
                        () -> release(
                                arguments.holdOf(connections.here().cluster().orElseThrow()), connections),
                        step -> BackupSteps.run(step, BackupRestore::unfinished))
                .map(result -> BackupSteps.resultOf(result, "restored"));
    }

    /** Returns whether this node has ended a hold. An abort must end even if the place hangs, so it waits only briefly. */
    static boolean release(BackupOps.Hold hold, Connections connections) {
        FutureTask<Boolean> release = new FutureTask<>(() -> NodePlaces.of(connections)
                .use(hold.place(), PlaceService.silent(), place -> BackupHold.end(place, hold)));
        NodeModules.calls(connections.here()).inBackground(release);
        try {
            return release.get(ClusterCalls.STEP.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.debug("{} stays", hold, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private static BackupRestore restore(Arguments arguments, Connections connections) {
        BackupReport report = PlaceService.silent().recordedBy(connections::progress);
        report.keepIn(connections.memo());
        StoredBackup backup = NodePlaces.of(connections).use(arguments.place(), report, arguments::open);
        return new BackupRestore(connections.here(), backup, arguments.options(), report);
    }
}
