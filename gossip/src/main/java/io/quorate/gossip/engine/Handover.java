package io.quorate.gossip.engine;

import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.PeerProgress;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Prepares a replica for its removal: it takes no further write, and waits until another replica has all that it has. A completed handover
 * holds for one version of the replica set, also across restarts, and the removal is conditional on that version. The event loop owns it.
 */
final class Handover {

    private final class Attempt {
        private final long version;
        private final long beganMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        private final long deadlineMillis;
        private final CompletableFuture<Void> done;

        /** Fixed at the start, because no peer could keep up with a target that follows the other peers' writes. */
        private final VersionVector target = core.durable();

        Attempt(long version, Duration timeout, CompletableFuture<Void> done) {
            this.version = version;
            this.deadlineMillis = beganMillis + timeout.toMillis();
            this.done = done;
        }

        /** An earlier report does not count, because its sender may have lost its disk since. */
        boolean isConfirmedBy(PeerProgress peer, long nowMillis) {
            return peer.joined()
                    && nowMillis - peer.silentMillis() > beganMillis
                    && peer.durable().covers(target)
                    && peer.durable().get(core.writer()) >= core.lastProposed();
        }
    }

    private final Origin self;
    private final GossipReplica core;
    private final GroupFiles files;

    /** Bounded by the node's threads for administrative calls. */
    private final List<Attempt> attempts = new ArrayList<>();

    private long completedVersion;

    Handover(Origin self, GossipReplica core, GroupFiles files) {
        this.self = self;
        this.core = core;
        this.files = files;
        long version = core.replicas().version();
        this.completedVersion = Files.exists(files.handedOver(version)) ? version : -1;
    }

    void begin(long version, Duration timeout, CompletableFuture<Void> done) {
        attempts.add(new Attempt(version, timeout, done));
    }

    /** Returns whether the version in force removed the replica right after a completed handover. */
    boolean precededRemoval() {
        return Files.exists(files.handedOver(core.replicas().version() - 1));
    }

    boolean isComplete() {
        return completedVersion >= core.replicas().version();
    }

    Optional<String> refusal() {
        return attempts.isEmpty() && completedVersion < core.replicas().version()
                ? Optional.empty()
                : Optional.of("the replica is being removed; repeat 'quorate peers remove' if that was interrupted");
    }

    /**
     * @param nowMillis the time of the core's last tick
     * @param storedVersion of the replica set on disk
     */
    void check(long nowMillis, long storedVersion) {
        for (Attempt attempt : attempts) {
            if (core.replicas().version() > attempt.version) {
                attempt.done.completeExceptionally(new MembershipException(
                        MembershipException.Fate.MEMBERS_CHANGED,
                        "the replicas changed during the handover of " + self));
            } else if (storedVersion == attempt.version && hasNothingToLose(attempt, nowMillis)) {
                complete(attempt);
            } else if (nowMillis >= attempt.deadlineMillis) {
                attempt.done.completeExceptionally(
                        new MembershipException("no other replica has confirmed all writes of " + self
                                + "; start or reconnect the others, or stop this node to give those writes up"));
            }
        }
        attempts.removeIf(attempt -> attempt.done.isDone());
    }

    private boolean hasNothingToLose(Attempt attempt, long nowMillis) {
        return attempt.target.isEmpty() && core.lastProposed() == 0
                || core.peers().stream().anyMatch(peer -> attempt.isConfirmedBy(peer, nowMillis));
    }

    private void complete(Attempt attempt) {
        try {
            DurableFiles.writeAtomically(files.handedOver(attempt.version), ByteBuffer.allocate(0));
            completedVersion = attempt.version;
            attempt.done.complete(null);
        } catch (IOException e) {
            attempt.done.completeExceptionally(e);
        }
    }

    void failAll(RuntimeException cause) {
        attempts.forEach(attempt -> attempt.done.completeExceptionally(cause));
        attempts.clear();
    }
}
