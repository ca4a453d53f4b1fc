package io.quorate.tables;

import io.quorate.tables.wire.EventKey;
import io.quorate.topology.api.Stable;

/**
 * An event from an {@link Outbox}, with what a receiver needs to recognize a repeat. Either remember each {@link #id}, or remember the highest
 * revision and position for each key and drop what is not above them.
 *
 * @param key the routing key, which is the event's first field as text
 * @param revision is the same for the events of one command, and rises for each key, also through splits, failovers, restores, and a move to
 *     new shards. It follows the wall clock's microseconds, and is not the command's {@link Writes#revision}
 * @param position counts the events of that command, from 0
 * @param <E> the event's record
 */
@Stable
public record Event<E>(String key, long revision, int position, E value) {
    /** Returns {@code KEY/REVISION/POSITION}, which is the same in each delivery, and which no other event of the route has. */
    public String id() {
        return new EventKey(key, revision, position).id();
    }
}
