package io.quorate.statemachine.client;

import io.quorate.wal.log.Bytes;
import java.util.List;

/** A handle that finds its shard by a route. */
public interface RoutedHandle extends ShardClient {
    /**
     * Returns a handle that needs one shard to own all keys of a request. If the handle's own key is not among them, the caller routes by
     * something else, such as a tenant, and this handle is returned.
     */
    ShardClient forRequestWith(List<Bytes> keys);
}
