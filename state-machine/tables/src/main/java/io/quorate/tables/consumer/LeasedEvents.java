package io.quorate.tables.consumer;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.tables.wire.StoredEvent;
import java.util.List;

/**
 * The events that a consumer has got from one shard, by routing key and then in their order.
 *
 * @param lease 0 if the shard is below feature level 14, and so gives the same events to every consumer
 * @param askedNanos a time before the lease began
 * @param description has every field of these events
 */
public record LeasedEvents(ShardClient shard, long lease, long askedNanos, Description description, List<Item> events) {
    /** @param attempt from 1 */
    public record Item(EventKey key, StoredEvent stored, int attempt) {
        public String id() {
            return stored.id(key);
        }
    }

    public List<EventKey> keys() {
        return events.stream().map(Item::key).toList();
    }
}
