package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the rows of layers in order. The newest layer that mentions a row decides its value. It holds one object of each layer. */
final class MergedRows {
    private final ObjectRun.Reader oldest;
    /** The layers above the oldest one. They are small, so most rows cost one comparison. */
    private final Optional<MergedRows> newer;

    private Optional<StateRow> nextOldest;
    private Optional<StateRow> nextNewer;

    /** @param layers the oldest first */
    MergedRows(ArchiveStore place, List<ObjectRun> layers) throws IOException {
        oldest = new ObjectRun.Reader(place, layers.isEmpty() ? new ObjectRun("", 0, 0) : layers.get(0));
        newer = layers.size() > 1
                ? Optional.of(new MergedRows(place, layers.subList(1, layers.size())))
                : Optional.empty();
        nextOldest = oldest.next(StateRow::read);
        nextNewer = newer.isPresent() ? newer.get().nextChange() : Optional.empty();
    }

    /** Returns the next row that is not removed. */
    Optional<StateRow> next() throws IOException {
        Optional<StateRow> row = nextChange();
        while (row.isPresent() && row.get().value().isEmpty()) {
            row = nextChange();
        }
        return row;
    }

    private Optional<StateRow> nextChange() throws IOException {
        int order = nextNewer.isEmpty()
                ? -1
                : nextOldest.isEmpty() ? 1 : nextOldest.get().comparePosition(nextNewer.get());
        Optional<StateRow> row = order < 0 ? nextOldest : nextNewer;
        if (order <= 0) {
            nextOldest = oldest.next(StateRow::read);
        }
        if (order >= 0) {
            nextNewer = newer.orElseThrow().nextChange();
        }
        return row;
    }
}
