package io.quorate.failover.operations;

import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.BackupKind;
import io.quorate.failover.backup.BackupResult;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.ClusterPlaces;
import io.quorate.failover.backup.RestoreKind;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.failover.operations.rejoin.RejoinException;
import io.quorate.failover.operations.rejoin.RejoinListener;
import io.quorate.failover.operations.rejoin.RejoinOptions;
import io.quorate.failover.operations.rejoin.RejoinPreparation;
import io.quorate.failover.operations.rejoin.RejoinPreview;
import io.quorate.failover.operations.rejoin.RejoinReport;
import io.quorate.failover.procedure.OperationClient;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The long operations of a cluster. The metadata leader runs them and its successor continues them, so they do not need their caller.
 * Methods block, and fail with an {@link AdminException}. Its error is {@code UNSUPPORTED} if the metadata leader does not run
 * {@code Failover}, and {@code UNKNOWN_OPERATION_ID} for an operation that the cluster does not know.
 */
@Stable
public final class OperationsAdmin {
    static final long DEFAULT_PAUSE_MILLIS = 10_000;

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final OperationClient client;
    private final ClusterPlaces places;

    private OperationsAdmin(ClusterAdmin admin) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.client = new OperationClient(admin);
        this.places = new ClusterPlaces(admin);
    }

    /** Returns an instance that uses the connections and the timeout of a {@link ClusterAdmin}, for as long as that is open. */
    public static OperationsAdmin of(ClusterAdmin admin) {
        return new OperationsAdmin(admin);
    }

    static void checkPause(long millis) {
        Submission.checkMillis("maxPauseMillis", millis);
    }

    /**
     * Starts a split, or returns the same one that is running. It waits only for the first checks, and throws what they refuse.
     *
     * @throws AdminException {@code OPERATION_RUNNING} if another operation works on one of its shards; {@code FEATURE_LEVEL} below
     *     level 10
     */
    public OperationStatus startSplit(SplitOptions options) {
        return start(SplitOptions.KIND, options);
    }

    /**
     * As {@link #startSplit}, in the primary's cluster.
     *
     * @throws AdminException {@code NEEDS_CALLER} unless the standby's cluster accepts both the metadata leader and the caller as
     *     operators
     */
    @Internal
    public OperationStatus startSwitchover(SwitchoverOptions options) {
        return start(SwitchoverOptions.KIND, options);
    }

    /**
     * Starts a full backup, as {@link Backups#create} makes one, with the nodes' own credentials and key. Its report is a {@link BackupResult}.
     *
     * @param place an absolute directory or {@code s3://bucket/prefix}, as the nodes see it
     * @throws AdminException {@code REFUSED} unless the voters of the metadata allow the place, and see the same storage there; {@code
     *     OPERATION_RUNNING} while another backup is written to it
     */
    public OperationStatus startBackup(String place) {
        return places.startBackup(place, arguments -> start(BackupKind.NAME, arguments));
    }

    /**
     * Starts a restore, as {@link Backups#restore} makes one, or returns the same one that is running. The place is as for {@link #startBackup},
     * so {@code nodesMayRead} is ignored. Its report is a {@link BackupResult}.
     *
     * @param number empty for the newest finished backup
     * @throws AdminException {@code UNKNOWN_BACKUP} if the backup, or a chosen shard of it, does not exist
     */
    public OperationStatus startRestore(String place, Optional<Integer> number, RestoreOptions options) {
        return start(RestoreKind.NAME, places.prepareRestore(place, number, options));
    }

    /** Returns the finished backups that the metadata leader sees in a place that it allows, the oldest first. It needs the role operator. */
    public List<BackupInfo> listBackups(String place) {
        return places.list(place);
    }

    /**
     * Says what a rejoin would take away from a former primary, and changes nothing.
     *
     * @throws AdminException {@code REFUSED} if the shard needs no rejoin
     */
    @Internal
    public RejoinPreview previewRejoin(ShardId shard) {
        try {
            return RejoinPreparation.preview(admin, shard);
        } catch (RejoinException e) {
            throw e.asAdminException();
        }
    }

    /**
     * As {@link #startSplit}, in a former primary's cluster. It first saves what only that shard has, in this call. The cluster removes the
     * shard only if it has taken no write since. The result's report is a {@link RejoinReport}.
     *
     * @param notes hears which protection ends, and any doubt about where the logs differ
     */
    @Internal
    public OperationStatus startRejoin(RejoinOptions options, Consumer<String> notes) {
        try {
            return start(
                    RejoinOptions.KIND,
                    RejoinPreparation.prepare(admin, options, true, RejoinListener.confirmed(notes)));
        } catch (RejoinException e) {
            throw e.asAdminException();
        }
    }

    /**
     * Starts to give a new node the place of an old one, or returns the same replacement that is running. Like the three methods below, it
     * ends as done even if some shards could not move; its report, an {@code EvacuationReport}, says which.
     *
     * @throws AdminException {@code OPERATION_RUNNING} if the node is being drained, or replaced by another; {@code FEATURE_LEVEL} below
     *     level 10; what {@code NodeEvacuation.replaceWith} refuses
     */
    @Internal
    public OperationStatus startReplace(ReplaceOptions options) {
        return start(ReplaceOptions.KIND, options);
    }

    /** Starts to move all replicas and chunks off a node. Its report is an {@code EvacuationReport}. */
    public OperationStatus startDrain(DrainOptions options) {
        return start(DrainOptions.KIND, options);
    }

    /** Starts to refill what is damaged or missing. No other operation excludes it. Its report is a {@link RepairReport}. */
    @Internal
    public OperationStatus startRepair(RepairOptions options) {
        return start(RepairOptions.KIND, options);
    }

    /**
     * Starts to spread the voters over the nodes. Its report is a {@code RebalanceReport}.
     *
     * @throws AdminException {@code REFUSED} while the cluster is in maintenance
     */
    @Internal
    public OperationStatus startRebalance(RebalanceOptions options) {
        return start(RebalanceOptions.KIND, options);
    }

    private OperationStatus start(String kind, Record options) {
        OperationStatus status =
                client.awaitStart(client.submit(Submission.of(kind, options, false, calls.timeout(), true)));
        return status.state() == State.FAILED ? require(status, State.DONE) : status;
    }

    /** Returns the running operations and at least the last 50 that have ended, oldest first. */
    public List<OperationStatus> list() {
        return client.list();
    }

    public OperationStatus get(String id) {
        return client.get(id);
    }

    /**
     * Waits until an operation is done, and passes its new lines of progress on.
     *
     * @throws AdminException its error if it fails or is aborted. Also if it is delayed for longer than its timeout; it then continues
     */
    public OperationStatus await(String id, Consumer<String> progress) {
        return require(client.awaitEnd(client.get(id), progress), State.DONE);
    }

    /**
     * Undoes a running operation, and waits for that.
     *
     * @throws AdminException {@code REFUSED} if it has ended, or has passed its point of no return and continues
     */
    public OperationStatus abort(String id, Consumer<String> progress) {
        return require(client.awaitAbort(client.requestAbort(id), progress), State.ABORTED);
    }

    private static OperationStatus require(OperationStatus status, State wanted) {
        OperationClient.require(status, wanted);
        return status;
    }
}
