package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.statemachine.store.health.DiskSpace.Need;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stops the replay of a combined log before it fills the disk. The rebuilt state is a {@linkplain Need#COPY copy} whose size is not known
 * beforehand, so the rule is applied to what the disk has lost since the replay began. Owned by one thread.
 */
final class RebuildRoom implements LogSalvage.Entries {
    private static final long CHECK_BYTES = 1 << 20;

    private final NodeId node;
    private final Supplier<DiskSpace> disk;
    private final DiskSpace before;
    private final LogSalvage.Entries into;
    private long uncheckedBytes;

    RebuildRoom(NodeId node, Supplier<DiskSpace> disk, LogSalvage.Entries into) {
        this.node = node;
        this.disk = disk;
        this.before = disk.get();
        this.into = into;
    }

    /** @throws UncheckedIOException if the state does not fit */
    @Override
    public void accept(long epoch, long index, Bytes payload) {
        uncheckedBytes += payload.length();
        if (uncheckedBytes >= CHECK_BYTES) {
            long takenBytes = Math.max(0, before.freeBytes() - disk.get().freeBytes()) + uncheckedBytes;
            uncheckedBytes = 0;
            Optional<String> objection =
                    before.objection(node.value(), Need.COPY, takenBytes, "the rebuilt state up to entry " + index);
            if (objection.isPresent()) {
                throw new UncheckedIOException(new IOException(objection.get() + "; free some space"));
            }
        }
        into.accept(epoch, index, payload);
    }
}
