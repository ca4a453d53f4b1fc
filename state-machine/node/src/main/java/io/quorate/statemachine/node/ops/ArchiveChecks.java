package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.WriteProbe;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Both sides of the check that a shard's voters can write an archive. It runs on the nodes, because their mounts, credentials and
 * keys count, and not those of the operator. Blocking.
 */
public final class ArchiveChecks {

    /** A follower only yields a warning, so one that is down must not hold the command for long. */
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(5);

    private ArchiveChecks() {}

    /** On a node, with {@code {place}}: answers {@code {problem?}}. */
    static LogOps.Probed probe(Function<String, ArchiveStore> archives, String place) {
        try {
            WriteProbe.check(archives.apply(place));
            return new LogOps.Probed(Optional.empty());
        } catch (IOException | RuntimeException e) {
            return new LogOps.Probed(Optional.of(reason(e)));
        }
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
        List<String> warnings = new ArrayList<>();
        try {
            LogOps.Probed answer = calls.call(
                    address, LogOps.CHECK_ARCHIVE, new LogOps.Probe(place), ClusterCalls.remaining(deadline));
            if (answer.problem().isPresent()) {
                throw new AdminException(
                        AdminError.REFUSED,
                        "the leader of shard " + shard + " at " + address + " cannot write an archive to " + place
                                + ": " + answer.problem().get());
            }
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
            warnings.add("the leader at " + address + " is of an older version and did not check " + place);
        }
        for (Peer peer : leader.peers()) {
            if (peer.role() == Role.VOTER && !peer.address().equals(address)) {
                askFollower(calls, peer, place, warnings);
            }
        }
        return warnings;
    }

    private static void askFollower(ClusterCalls calls, Peer peer, String place, List<String> warnings) {
        String node = "node " + peer.id().node();
        try {
            LogOps.Probed answer = calls.call(peer, LogOps.CHECK_ARCHIVE, new LogOps.Probe(place), FOLLOWER_TIMEOUT);
            if (answer.problem().isPresent()) {
                warnings.add(node + " cannot write to " + place + ", so nothing is archived while it leads: "
                        + answer.problem().get());
            }
        } catch (AdminException e) {
            warnings.add(node + " did not check " + place + ": " + e.getMessage());
        }
    }
}
