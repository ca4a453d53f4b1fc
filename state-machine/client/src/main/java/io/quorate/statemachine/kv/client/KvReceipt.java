package io.quorate.statemachine.kv.client;

import io.quorate.topology.NodeId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.WriteConcern;
import java.util.Objects;

/**
 * How a multi-master shard took a write.
 *
 * @param replica the node that logged it
 * @param concern the concern that the answer waited for. For a write that named none, it is a quorum of 2 if a second replica has the
 *     write, and {@link WriteConcern#ONE} if it reached none
 * @param token lets a read at any replica see the write
 */
@Stable
public record KvReceipt(NodeId replica, WriteConcern concern, SessionToken token) {
    public KvReceipt {
        Objects.requireNonNull(replica, "replica");
        Objects.requireNonNull(concern, "concern");
        Objects.requireNonNull(token, "token");
    }
}
