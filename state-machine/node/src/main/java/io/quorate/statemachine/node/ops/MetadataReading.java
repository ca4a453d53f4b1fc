package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** What the status shows of the metadata. It is kept for one LSN, because the status is asked for much more often than the metadata changes. */
final class MetadataReading<T> {
    private record Cached<T>(UUID group, Lsn lsn, List<T> items) {}

    private final Function<MetadataShard, List<T>> read;
    private volatile Cached<T> cached = new Cached<>(new UUID(0, 0), Lsn.ZERO, List.of());

    MetadataReading(Function<MetadataShard, List<T>> read) {
        this.read = read;
    }

    /** Returns nothing unless the node leads the metadata. Thread-safe and blocking. */
    List<T> on(LocalNode node) {
        return MetadataNotes.ledBy(node).map(this::in).orElse(List.of());
    }

    private List<T> in(ManagedShard metadata) {
        Cached<T> last = cached;
        UUID group = metadata.descriptor().groupId();
        Lsn lsn = metadata.status().applied();
        if (last.group().equals(group) && last.lsn().equals(lsn)) {
            return last.items();
        }
        try {
            List<T> now = read.apply(MetadataShard.local(metadata));
            cached = new Cached<>(group, lsn, now);
            return now;
        } catch (AdminException unreadable) {
            return last.items(); // The status must answer, and it shows by itself that the metadata cannot be read.
        }
    }
}
