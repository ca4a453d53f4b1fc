package io.quorate.failover.backup;

import io.quorate.failover.procedure.OperationClient;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the nodes about a place, and prepares operations on it. Blocking. Its errors are {@code REFUSED}, {@code UNKNOWN_BACKUP}, and
 * {@code UNSUPPORTED} for a node that runs no {@link BackupScheduler}.
 */
public final class ClusterPlaces {
    private static final Logger log = LoggerFactory.getLogger(ClusterPlaces.class);

    private final ClusterAdmin admin;
    private final ClusterCalls calls;

    public ClusterPlaces(ClusterAdmin admin) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
    }

    public List<BackupInfo> list(String place) {
        return onLeader(PlaceOps.LIST, new PlaceOps.Place(place)).backups();
    }

    public List<BackupCondition> inspect(String place) {
        return onLeader(PlaceOps.LIST, new PlaceOps.Place(place)).joined();
    }

    /** As {@link Backups#delete}. Returns its warnings. */
    public List<String> delete(String place, List<Integer> numbers, boolean force) {
        return onLeader(PlaceOps.DELETE, new PlaceOps.Deletion(place, numbers, force))
                .warnings();
    }

    /** Lets the metadata leader write the marker of a new backup, and starts that. */
    public OperationStatus startBackup(String place, Function<BackupKind.Arguments, OperationStatus> start) {
        BackupKind.Arguments arguments = new BackupKind.Arguments(place, UUID.randomUUID());
        onLeader(PlaceOps.MARK, new PlaceOps.Marking(place, arguments.id(), true));
        try {
            checkShared(arguments);
            return start.apply(arguments);
        } catch (AdminException e) {
            unmarkAfter(
                    e, arguments, () -> onLeader(PlaceOps.MARK, new PlaceOps.Marking(place, arguments.id(), false)));
            throw e;
        }
    }

    /** Chooses the backup as the metadata leader sees the place. */
    public RestoreKind.Arguments prepareRestore(String place, Optional<Integer> number, RestoreOptions options) {
        PlaceOps.Found found = onLeader(PlaceOps.FIND, new PlaceOps.Wanted(place, number, options.shards()));
        RestoreKind.Arguments arguments = RestoreKind.Arguments.of(place, found, options);
        checkShared(arguments);
        return arguments;
    }

    void checkAllowed(String place) {
        onLeader(PlaceOps.ALLOWS, new PlaceOps.Place(place));
    }

    void checkShared(BackupKind.Arguments arguments) {
        onVoters(voter -> calls.call(voter, PlaceOps.CHECK, arguments));
    }

    void checkShared(RestoreKind.Arguments arguments) {
        PlaceOps.Wanted wanted = new PlaceOps.Wanted(arguments.place(), Optional.of(arguments.number()), List.of());
        onVoters(voter -> {
            if (!calls.call(voter, PlaceOps.FIND, wanted).id().equals(arguments.backup())) {
                throw new AdminException(
                        AdminError.REFUSED,
                        "node " + voter.id().node() + " sees another backup " + arguments.number() + " in "
                                + arguments.place());
            }
        });
    }

    /** A backup must be possible while a voter is down. If that one leads later, it makes the same check before it continues. */
    private void onVoters(Consumer<Peer> check) {
        for (Peer peer : calls.awaitLeader(ShardId.METADATA, calls.deadline()).peers()) {
            try {
                if (peer.role() == Role.VOTER) {
                    check.accept(peer);
                }
            } catch (AdminException e) {
                if (!Attempts.mayPass(e)) {
                    throw named(e, "node " + peer.id().node());
                }
            }
        }
    }

    /** Returns the backup that is being written to the same place. */
    private Optional<OperationStatus> runningBeside(BackupKind.Arguments arguments) {
        return new OperationClient(admin)
                .list().stream()
                        .filter(other -> !other.hasEnded()
                                && other.kind().equals(BackupKind.NAME)
                                && other.subject().equals(new BackupKind().subject(arguments)))
                        .findAny();
    }

    /** After a failure of its caller, the operation may still need its marker. */
    void unmarkAfter(AdminException failure, BackupKind.Arguments arguments, Runnable unmark) {
        try {
            boolean refused = failure.kind() == AdminError.OPERATION_RUNNING || OperationClient.isLeftToCaller(failure);
            if (refused || runningBeside(arguments).isEmpty()) {
                unmark.run();
            }
        } catch (AdminException e) {
            log.debug("the marker of a backup stays in {}", arguments.place(), e);
        }
    }

    private <Q, R> R onLeader(AdminOperation<Q, R> operation, Q request) {
        try {
            return calls.onMetadata(operation, request);
        } catch (AdminException e) {
            throw named(e, "the metadata leader");
        }
    }

    private static AdminException named(AdminException failure, String node) {
        return failure.kind() == AdminError.UNKNOWN_OPERATION
                ? new AdminException(
                        AdminError.UNSUPPORTED,
                        node + " cannot run a backup or a restore: it is embedded without a BackupScheduler",
                        failure)
                : failure;
    }
}
