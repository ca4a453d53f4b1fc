package io.quorate.failover.arbiter.core;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.List;
import java.util.Objects;

/** A shard of another cluster, and the {@code host:port} addresses at which the search for its leader begins. */
public record RemoteShard(ClusterId cluster, ShardId shard, List<String> addresses) {
    private static final int MAX_ADDRESSES = 64;

    public RemoteShard {
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(shard, "shard");
        addresses = checked(addresses);
    }

    /** Returns a copy of the addresses, or throws {@link IllegalArgumentException}. */
    public static List<String> checked(List<String> addresses) {
        if (addresses.isEmpty() || addresses.size() > MAX_ADDRESSES) {
            throw new IllegalArgumentException(
                    "a site needs 1 to " + MAX_ADDRESSES + " addresses, not " + addresses.size());
        }
        addresses.forEach(Peer::checkAddress);
        return List.copyOf(addresses);
    }

    Encoder write(Encoder out) {
        return out.uuid(cluster.value()).text(shard.value()).list(addresses, Encoder::text);
    }

    static RemoteShard read(Decoder in) {
        return new RemoteShard(new ClusterId(in.uuid()), new ShardId(in.text()), in.list(Decoder::text));
    }
}
