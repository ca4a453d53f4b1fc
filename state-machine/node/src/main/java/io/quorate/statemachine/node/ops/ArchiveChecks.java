package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.AdminReplies.StandbyProgress;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LogOps.Marker;
import io.quorate.statemachine.cluster.protocol.LogOps.MarkerStep;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.RunningArchives;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.WriteProbe;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Both sides of the check that a shard's voters can write an archive. It runs on the nodes, because their mounts, credentials and
 * keys count, and not those of the operator. Blocking.
 */
public final class ArchiveChecks {

    /** A follower only yields a warning, so one that is down must not hold the command for long. */
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(5);

    private ArchiveChecks() {}

    /** On a node. */
    static LogOps.Probed probe(
            Function<String, ArchiveStore> archives, LogOps.Probe request, LocalNode node, RunningArchives running) {
        try {
            ArchiveStore store = archives.apply(request.place());
            // A standby may not have the owner's timeline yet. Its leader checks again after the promotion.
            Optional<ManagedShard> writer = request.writer()
                    .flatMap(shard -> node.host().flatMap(host -> host.find(shard)))
                    .filter(shard -> !shard.shipping().standing().standby());
            Optional<String> objection =
                    writer.isPresent() ? running.objection(writer.get(), store, request.place()) : Optional.empty();
            if (objection.isPresent()) {
                return LogOps.Probed.failed(objection.get());
            }
            Optional<Marker> marker = request.marker();
            if (marker.filter(it -> it.step() == MarkerStep.REMOVE).isEmpty()) {
                WriteProbe.check(store);
            }
            return new LogOps.Probed(
                    Optional.empty(),
                    marker.isPresent() ? Optional.of(mark(store, marker.get())) : Optional.empty(),
                    writer.isPresent() ? Optional.of(ageSeconds(store)) : Optional.empty());
        } catch (IOException | RuntimeException e) {
            return LogOps.Probed.failed(reason(e));
        }
    }

    private static long ageSeconds(ArchiveStore store) throws IOException {
        long nowMillis = System.currentTimeMillis();
        return Archive.find(store).stream()
                .flatMap(archive -> archive.manifest().pieces().stream())
                .mapToLong(piece -> Math.max(0, nowMillis - piece.toMillis()) / 1000)
                .max()
                .orElse(0);
    }

    /** Returns whether the marker is there afterwards. A node that sees an archive has its file system, and so leaves none. */
    private static boolean mark(ArchiveStore store, Marker marker) throws IOException {
        String name = "probe-" + marker.id();
        if (marker.step() == MarkerStep.LEAVE) {
            return Archive.find(store).isEmpty() && store.putIfAbsent(name, Bytes.EMPTY);
        }
        // A write looks for the marker, because a network file system may answer a listing from its cache.
        if (marker.step() == MarkerStep.FIND && !store.putIfAbsent(name, Bytes.EMPTY)) {
            return true;
        }
        boolean keeps = marker.step() == MarkerStep.KEEP && !store.list(name).isEmpty();
        if (keeps) {
            Archive.leaveMarker(store);
        }
        store.delete(name);
        return keeps;
    }

    /** The message of some file system exceptions is only a path, and the reason is in their type. */
    private static String reason(Exception failure) {
        Throwable cause = failure.getCause() instanceof FileSystemException ? failure.getCause() : failure;
        if (cause instanceof FileSystemException file && file.getReason() == null) {
            String kind = file.getClass().getSimpleName().replace("Exception", "");
            return file.getMessage() + ": "
                    + kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        }
        return String.valueOf(cause.getMessage());
    }

    /** On the caller's side; see {@link io.quorate.statemachine.node.ClusterAdmin#checkArchive}. */
    public static List<String> askVoters(ClusterCalls calls, ShardId shard, String place) {
        long deadline = calls.deadline();
        ReplicaStatus leader = calls.awaitLeader(shard, deadline);
        String address = leader.address();
        List<Peer> followers = leader.peers().stream()
                .filter(peer -> peer.role() == Role.VOTER && !peer.address().equals(address))
                .toList();
        List<String> warnings = new ArrayList<>();
        Optional<UUID> marker = place.startsWith("s3://") ? Optional.empty() : Optional.of(UUID.randomUUID());
        LogOps.Probed answer = calls.call(
                address,
                LogOps.CHECK_ARCHIVE,
                new LogOps.Probe(place, marker.map(id -> new Marker(id, MarkerStep.LEAVE)), Optional.of(shard)),
                ClusterCalls.remaining(deadline));
        if (answer.problem().isPresent()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the leader of shard " + shard + " at " + address + " cannot write an archive to " + place + ": "
                            + answer.problem().get());
        }
        boolean marked = answer.marked().orElse(false);
        try {
            LogOps.Probe request = request(place, marked ? marker : Optional.empty(), MarkerStep.FIND);
            askFollowers(calls, shard, followers, request, warnings);
            if (marked && ArchiveTarget.getsMarker(place, leader.versions())) {
                keepMarker(calls, address, request(place, marker, MarkerStep.KEEP));
                marked = false;
            }
        } finally {
            if (marked) {
                removeMarker(calls, address, request(place, marker, MarkerStep.REMOVE));
            }
        }
        return warnings;
    }

    /** Another voter must find the marker, because the leader alone cannot tell that its directory is shared. */
    private static void askFollowers(
            ClusterCalls calls, ShardId shard, List<Peer> followers, LogOps.Probe request, List<String> warnings) {
        boolean shared = followers.isEmpty() || request.marker().isEmpty();
        for (Peer peer : followers) {
            Optional<Boolean> found = askFollower(calls, peer, request, warnings);
            if (found.equals(Optional.of(false))) {
                throw notShared(shard, peer, request.place());
            }
            shared |= found.isPresent();
        }
        if (!shared) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "no other voter of shard " + shard + " has confirmed that it shares " + request.place() + ": "
                            + String.join("; ", warnings));
        }
    }

    private static void keepMarker(ClusterCalls calls, String leader, LogOps.Probe request) {
        LogOps.Probed answer = calls.call(leader, LogOps.CHECK_ARCHIVE, request, calls.timeout());
        if (!answer.marked().orElse(false)) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the leader at " + leader + " cannot mark " + request.place() + ": "
                            + answer.problem().orElse("what it wrote there is gone; is its file system mounted?"));
        }
    }

    /** Waits until a started archive can be restored. Returns a warning if it has failed, or is not that far by the timeout. */
    public static Optional<String> awaitFirstCopy(ClusterCalls calls, ShardId shard) {
        String pending =
                "the archive of shard " + shard + " may not be restorable yet, which 'quorate status' reports: ";
        try {
            Optional<StandbyProgress> last = Attempts.settled(
                    calls.deadline(),
                    "the first copy in the archive",
                    () -> SlotOperations.ask(calls, shard).stream()
                            .filter(slot -> ArchiveTarget.isOne(slot.target()))
                            .flatMap(slot -> slot.standby().stream())
                            .findAny(),
                    now -> now.filter(it -> it.lagMillis().isPresent() || it.failures() > 0)
                            .isPresent());
            return last.flatMap(StandbyProgress::lagMillis).isPresent()
                    ? Optional.empty()
                    : Optional.of(
                            pending + last.flatMap(StandbyProgress::problem).orElse("its leader is still copying"));
        } catch (AdminException e) {
            return Optional.of(pending + e.getMessage());
        }
    }

    private static LogOps.Probe request(String place, Optional<UUID> marker, MarkerStep step) {
        return new LogOps.Probe(place, marker.map(id -> new Marker(id, step)));
    }

    private static AdminException notShared(ShardId shard, Peer follower, String place) {
        return new AdminException(
                AdminError.REFUSED,
                "node " + follower.id().node() + " does not see what the leader of shard " + shard + " writes to "
                        + place + ": is its file system mounted on both?");
    }

    private static void removeMarker(ClusterCalls calls, String leader, LogOps.Probe request) {
        try {
            calls.call(leader, LogOps.CHECK_ARCHIVE, request, FOLLOWER_TIMEOUT);
        } catch (AdminException e) {
            // The marker is no part of the archive, and 'archive verify' lists it.
        }
    }

    /** Returns whether the follower has found the marker, if it looked for one. */
    private static Optional<Boolean> askFollower(
            ClusterCalls calls, Peer peer, LogOps.Probe request, List<String> warnings) {
        String node = "node " + peer.id().node();
        try {
            LogOps.Probed answer = calls.call(peer, LogOps.CHECK_ARCHIVE, request, FOLLOWER_TIMEOUT);
            if (answer.problem().isPresent()) {
                warnings.add(node + " cannot write to " + request.place() + ", so nothing is archived while it leads: "
                        + answer.problem().get());
            }
            return answer.marked();
        } catch (AdminException e) {
            warnings.add(node + " did not check " + request.place() + ": " + e.getMessage());
            return Optional.empty();
        }
    }
}
