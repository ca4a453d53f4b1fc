package io.quorate.statemachine.client;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.FencingToken;
import java.util.List;
import java.util.UUID;

/** A handle that finds its shard by a route. */
public interface RoutedHandle extends ShardClient {
    /**
     * No leadership has this token, because timelines count from 1. A shard looks up an append's idempotency key before it checks the
     * fence, so an append with both gets the answer of its first attempt if there was one, and is never applied otherwise.
     */
    FencingToken ONLY_AS_REPEAT = new FencingToken(new UUID(0, 0), 0, 0);

    /**
     * Returns a handle that needs one shard to own all keys of a request. If the handle's own key is not among them, the caller routes by
     * something else, such as a tenant, and this handle is returned.
     */
    ShardClient forRequestWith(List<Bytes> keys);
}
