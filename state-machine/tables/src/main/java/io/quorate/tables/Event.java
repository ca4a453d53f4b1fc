package io.quorate.tables;

/**
 * An event from an {@link Outbox}, with what a receiver needs to recognize a repeat. Either remember each {@link #id}, or remember the highest
 * revision and position for each key and drop what is not above them.
 *
 * @param key the routing key, which is the event's first field as text
 * @param revision that of the command that emitted it. It rises for each key, also through splits, failovers, restores, and a move of the rows
 *     to new shards by an import
 * @param position counts the events of that command, from 0
 * @param <E> the event's record
 */
public record Event<E>(String key, long revision, int position, E value) {
    /** Returns {@code KEY/REVISION/POSITION}, which is the same in each delivery, and which no other event of the route has. */
    public String id() {
        return key + "/" + revision + "/" + position;
    }
}
