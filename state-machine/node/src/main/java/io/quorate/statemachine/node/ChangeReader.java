package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ops.TailOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the entries of a shard that took effect, with or without a slot. It stays with one replica until that fails, and then retries
 * from the leader for the admin's timeout. Thread-safe and blocking.
 */
public final class ChangeReader {
    /** The entries up to a position, which may be later than the last of them. Each has its revision in place of its LSN. */
    public record Page(List<LogEntry> entries, ChangePosition end) {}

    private final ClusterCalls calls;
    private final ShardDescriptor shard;
    private final Optional<String> slot;
    private volatile Optional<String> source = Optional.empty();
    private volatile Optional<Bytes> ownedKeys = Optional.empty();

    /** @param slot a slot that must stay active; this reader confirms nothing to it */
    public ChangeReader(ClusterAdmin admin, ShardDescriptor shard, Optional<String> slot) {
        this.calls = admin.calls();
        this.shard = shard;
        this.slot = slot;
    }

    /** Returns what the slot has confirmed, or else the end of the log. */
    public ChangePosition start() {
        return read(new LogOps.Watch(shard.shard(), Optional.empty(), Lsn.ZERO, slot, 0))
                .end();
    }

    /**
     * Returns the next entries, or none after the wait.
     *
     * @throws AdminException {@code POSITION_GONE}, {@code SHARD_REPLACED}, {@code UNKNOWN_SHARD}, {@code STANDBY}, or {@code REFUSED}
     *     for a gossip shard and for a slot that is not active
     */
    public Page after(ChangePosition position, Duration wait) {
        return read(
                new LogOps.Watch(shard.shard(), Optional.of(position.group()), position.lsn(), slot, wait.toMillis()));
    }

    /**
     * Checks a watcher's prefix against what the last page said.
     *
     * @throws ReadUnavailableException {@code WRONG_SHARD} if all keys with the prefix belong to other shards
     */
    public void requireOwned(Bytes prefix) {
        ownedKeys
                .map(OwnedKeys::decode)
                .flatMap(keys -> keys.otherOwnerOfPrefix(prefix))
                .map(OwnedKeys::refusal)
                .ifPresent(refusal -> {
                    throw new ReadUnavailableException(refusal.reason(), refusal.message(), refusal.owner());
                });
    }

    private Page read(LogOps.Watch request) {
        Optional<Page> page = source.flatMap(address -> tryTo(() -> readAt(address, request)));
        if (page.isPresent()) {
            return page.get();
        }
        source = Optional.empty();
        return calls.eventually(calls.deadline(), "changes of shard " + shard.shard(), () -> fromLeader(request));
    }

    /** A replica's log starts at the checkpoint that it was opened from, so a follower may have entries that the leader lacks. */
    private Page fromLeader(LogOps.Watch request) {
        ReplicaStatus leader = calls.locateLeader(shard);
        try {
            return readAt(leader.address(), request);
        } catch (AdminException e) {
            return switch (e.kind()) {
                case TRUNCATED ->
                    leader.peers().stream()
                            .flatMap(peer -> tryTo(() -> Attempts.unlessAbsent(
                                            "node " + peer.id().node(), () -> readAt(peer.address(), request)))
                                    .stream())
                            .findFirst()
                            .orElseThrow(() -> new AdminException(
                                    AdminError.POSITION_GONE,
                                    "no reachable replica of shard " + shard.shard() + " has the changes after LSN "
                                            + request.after()
                                            + "; watch without a position, and read the state again. A slot keeps changes until they are confirmed",
                                    e));
                case UNKNOWN_SHARD -> throw new AdminException(AdminError.NOT_LEADER, e.getMessage(), e);
                default -> throw e;
            };
        }
    }

    private static Optional<Page> tryTo(Supplier<Page> read) {
        try {
            return Optional.of(read.get());
        } catch (AdminException onlyTheLeadersErrorCounts) {
            return Optional.empty();
        }
    }

    private Page readAt(String address, LogOps.Watch request) {
        LogOps.Changes changes =
                calls.call(address, LogOps.CHANGES, request, ClusterCalls.STEP.plusMillis(request.waitMillis()));
        source = Optional.of(address);
        ownedKeys = changes.ownedKeys();
        LogSlice slice = TailOperations.read(changes.effective());
        return new Page(
                slice.entries(),
                new ChangePosition(changes.group(), new Lsn(slice.next().value() - 1)));
    }
}
