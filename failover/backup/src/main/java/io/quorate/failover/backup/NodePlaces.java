package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupPlace.Purpose;
import io.quorate.failover.backup.ScheduleOps.Marker;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.wal.archive.AllowedPlaces;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Opens places on a node. Each use checks the node's own settings, whatever the metadata says. Thread-safe. */
final class NodePlaces {
    private final NodeId node;
    private final BackupSettings settings;
    /** Holds the latest store, because each one in S3 has a pool of connections. Guarded by this. */
    private final Map<String, ArchiveStore> opened = new HashMap<>();

    NodePlaces(NodeId node, BackupSettings settings) {
        this.node = node;
        this.settings = settings;
    }

    /** @throws AdminException {@code REFUSED} unless the cluster's backups can go to the place */
    void mark(Marker marker, ClusterId cluster) {
        try {
            open(marker.place(), new BackupReport(BackupListener.NONE)).mark(Purpose.SCHEDULE, marker.id(), cluster);
        } catch (IOException e) {
            throw refusal(marker, DiskErrors.describe(e));
        } catch (IllegalArgumentException | BackupException e) {
            throw refusal(marker, e.getMessage());
        }
    }

    /** @throws AdminException {@code REFUSED} unless this node sees the same place, with the same key, as the node that marked it */
    BackupPlace open(Marker marker, BackupReport report) {
        try {
            BackupPlace place = open(marker.place(), report);
            if (!place.hasMarker(Purpose.SCHEDULE, marker.id())) {
                throw refusal(
                        marker,
                        "it cannot read the schedule's marker there; all voters of meta need the same storage, mounted at the same"
                                + " path, and the same archiveKey. If the place was emptied, repeat 'quorate backup schedule'");
            }
            return place;
        } catch (IOException e) {
            throw refusal(marker, DiskErrors.describe(e));
        } catch (IllegalArgumentException e) {
            throw refusal(marker, e.getMessage());
        }
    }

    /** What a node does with a place. */
    interface Use<R> {
        R apply(BackupPlace place) throws IOException;
    }

    /** @throws AdminException {@code REFUSED} if the place is not allowed or its use fails, or {@link PlaceOps#UNKNOWN_BACKUP} */
    <R> R use(String place, BackupReport report, Use<R> use) {
        String cannot = "node " + node + " cannot use " + place + ": ";
        try {
            return use.apply(open(place, report));
        } catch (IOException e) {
            throw new AdminException(
                    BackupSteps.isInterrupt(e) ? AdminError.INTERRUPTED : AdminError.REFUSED,
                    cannot + DiskErrors.describe(e),
                    e);
        } catch (IllegalArgumentException e) {
            throw new AdminException(AdminError.REFUSED, cannot + e.getMessage(), e);
        } catch (BackupException e) {
            boolean missing = e.reason() == BackupException.Reason.NOT_FOUND;
            throw new AdminException(
                    missing ? AdminError.UNKNOWN_BACKUP : AdminError.REFUSED, cannot + e.getMessage(), e);
        }
    }

    /** @throws AdminException {@code NOT_INITIALIZED}, which may pass, because a node starts its modules one after the other */
    static NodePlaces of(ProcedureKind.Connections connections) {
        return connections
                .offered(NodePlaces.class)
                .orElseThrow(() ->
                        new AdminException(AdminError.NOT_INITIALIZED, "the metadata leader runs no BackupScheduler"));
    }

    /** @throws AdminException {@link AdminError#NEEDS_CALLER} if this node cannot use the place in this way */
    static void checkRunnable(ProcedureKind.Connections connections, String place, Use<?> use) {
        try {
            of(connections).use(place, PlaceService.silent(), use);
        } catch (AdminException e) {
            throw new AdminException(AdminError.NEEDS_CALLER, e.getMessage(), e);
        }
    }

    private BackupPlace open(String place, BackupReport report) throws IOException {
        return new BackupPlace(allowed(place), settings.key(), report);
    }

    /** Returns a store that opens the place at its first call. */
    WatchedStore watch(String place) {
        return new WatchedStore(place, () -> {
            try {
                return allowed(place);
            } catch (IllegalArgumentException e) {
                throw new IOException("node " + node + " cannot back up to " + place + ": " + e.getMessage(), e);
            }
        });
    }

    Optional<Bytes> key() {
        return settings.key();
    }

    private ArchiveStore allowed(String place) throws IOException {
        if (!AllowedPlaces.allow(settings.places(), place)) {
            throw new IllegalArgumentException("its 'backupPlaces' allow "
                    + (settings.places().isEmpty() ? "no place" : "only " + String.join(", ", settings.places())));
        }
        return store(place);
    }

    private synchronized ArchiveStore store(String place) {
        opened.keySet().removeIf(other -> !other.equals(place));
        return opened.computeIfAbsent(place, settings.stores());
    }

    private AdminException refusal(Marker marker, String why) {
        return new AdminException(
                AdminError.REFUSED, "node " + node + " cannot back up to " + marker.place() + ": " + why);
    }
}
