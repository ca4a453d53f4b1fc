package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.SkipOps;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.apply.SkipMark;
import io.quorate.statemachine.store.apply.SkipRefusedException;
import io.quorate.statemachine.store.health.HaltedEntry;
import io.quorate.topology.Peer;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A node's part in skipping an entry. Blocking. */
final class EntryOperations {

    private EntryOperations() {}

    private interface Step<T> {
        T run() throws IOException;
    }

    private static <T> T run(Step<T> step) {
        try {
            return step.run();
        } catch (SkipRefusedException e) {
            throw new AdminException(nameOf(e.kind()), e.getMessage(), e);
        } catch (IOException e) {
            throw new AdminException("FAILED", "cannot take note: " + e.getMessage(), e);
        }
    }

    private static String nameOf(SkipRefusedException.Kind kind) {
        return switch (kind) {
            case PASSING -> "BEHIND";
            case FINAL -> "REFUSED";
            case DIVERGED -> AdminProtocol.DIVERGED;
        };
    }

    /** Answers with where the replica is parked, if it is, and promises nothing. */
    static SkipOps.Halt look(ShardHost shards, UUID group) {
        return halt(shards.entries().halted(group));
    }

    private static SkipOps.Halt halt(Optional<HaltedEntry> at) {
        return new SkipOps.Halt(
                at.map(HaltedEntry::lsn),
                at.map(HaltedEntry::index),
                at.map(HaltedEntry::checksum),
                at.map(HaltedEntry::held),
                at.map(HaltedEntry::cause));
    }

    static SkipOps.Held hold(ShardHost shards, UUID group, SkipMark mark) {
        return new SkipOps.Held(
                halt(run(() -> shards.entries().hold(group, mark.lsn(), mark.attempt()))), members(shards, group));
    }

    static SkipOps.Settled settle(ShardHost shards, UUID group, SkipMark mark) {
        return run(() -> {
            shards.entries().settle(group, mark);
            return new SkipOps.Settled(mark.lsn(), members(shards, group));
        });
    }

    private static List<Peer> members(ShardHost shards, UUID group) {
        return shards.all().stream()
                .filter(shard -> shard.descriptor().groupId().equals(group))
                .flatMap(shard -> shard.status().peers().stream())
                .toList();
    }

    /**
     * Before this node, as a shard's leader, lets a member in: that one must know of every entry that is skipped here, and no question may
     * be open. What is decided later asks it, too.
     *
     * @param told LSNs of the entries that it was told of
     * @throws AdminException {@code BEHIND} if it must be told first
     */
    static void checkTold(ShardHost shards, UUID group, List<Lsn> told) {
        for (SkipMark mark : shards.entries().marks(group)) {
            if (mark.state() == SkipMark.State.HELD) {
                throw new AdminException(
                        "BEHIND",
                        "entry " + mark.lsn() + " is held until it is decided whether all replicas skip it; finish"
                                + " 'quorate shards skip' first");
            }
            if (mark.state() == SkipMark.State.SKIPPED && !told.contains(mark.lsn())) {
                throw new AdminException(
                        "BEHIND", "the new member must be told first that entry " + mark.lsn() + " is skipped");
            }
        }
    }
}
