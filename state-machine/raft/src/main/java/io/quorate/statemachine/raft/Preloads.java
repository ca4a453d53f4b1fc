package io.quorate.statemachine.raft;

import io.quorate.statemachine.shard.lifecycle.PreloadTable;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/** The shards of a node that are being preloaded, as {@link RatisShardHost} shows them; see {@link PreloadTable}. Thread-safe. */
public final class Preloads {
    private final PreloadTable table;

    Preloads(PreloadTable table) {
        this.table = table;
    }

    /** As {@link PreloadTable#take(ShipRequest)}. */
    public Optional<ShipAnswer> take(ShipRequest request) {
        return table.take(request);
    }

    /** The same for one life of the shard. */
    public Optional<ShipAnswer> take(UUID group, ShipRequest request) {
        return table.take(group, request);
    }

    /** As {@link PreloadTable#seal}. */
    public String seal(ShardDescriptor descriptor) throws IOException {
        return table.seal(descriptor);
    }
}
