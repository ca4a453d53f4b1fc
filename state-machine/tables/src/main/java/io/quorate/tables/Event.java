package io.quorate.tables;

import io.quorate.tables.wire.EventKey;
import io.quorate.topology.api.Stable;
import java.util.Objects;
import java.util.Optional;

/**
 * An event from an {@link Outbox}, with what a receiver needs to recognize a repeat. Either remember each {@link #id}, or remember the highest
 * revision and position for each key and drop what is not above them. An event equals its repeats, whatever their attempt.
 *
 * @param key the routing key, which is the event's first field as text
 * @param revision is the same for the events of one command, and rises for each key, also through splits, failovers, restores, and a move to
 *     new shards. It follows the wall clock's microseconds, and is not the command's {@link Writes#revision}
 * @param position counts the events of that command, from 0
 * @param id {@code KEY/REVISION/POSITION}, which is the same in each delivery, and which no other event of the route has. An event that an operator
 *     has sent again keeps its id, and gets a new revision and position
 * @param attempt 1 at first, and one more after each failure or expired lease
 * @param <E> the event's record
 * @param traceparent present if a traced call has caused it. A receiver of single events runs with that span as the current one
 */
@Stable
public record Event<E>(
        String key, long revision, int position, E value, String id, int attempt, Optional<String> traceparent) {
    /** Makes the first attempt of an event, for example to test a receiver. */
    public Event(String key, long revision, int position, E value) {
        this(key, revision, position, value, new EventKey(key, revision, position).id(), 1, Optional.empty());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Event<?> that && id.equals(that.id) && Objects.equals(value, that.value);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    /** Returns the same text for each attempt. */
    @Override
    public String toString() {
        return "Event[key=" + key + ", revision=" + revision + ", position=" + position + ", value=" + value + "]";
    }
}
