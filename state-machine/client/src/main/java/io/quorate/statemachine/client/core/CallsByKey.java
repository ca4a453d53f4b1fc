package io.quorate.statemachine.client.core;

import io.quorate.wal.log.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The unfinished calls of each key, in the order in which they were made. Not thread-safe.
 *
 * <p>Calls for one key are pipelined, so the successors of a refused call may be on their way already. Two rules keep the order. The owner
 * sends nothing again while it {@link #awaitsAnswers awaits their answers}, and it never sends a call again that {@link Place#isOvertaken has
 * been overtaken}.
 *
 * @param <T> a call
 */
public final class CallsByKey<T> {
    /** A call's place among those for each of its keys. */
    public final class Place {
        private final T call;
        private final List<Link> links = new ArrayList<>(1);
        private boolean overtaken;

        private Place(T call) {
            this.call = call;
        }

        /** Returns the nearest earlier call for each key that has one. */
        public List<T> predecessors() {
            List<T> found = new ArrayList<>(0);
            for (Link link : links) {
                if (link.previous != null) {
                    found.add(link.previous.place.call);
                }
            }
            return found;
        }

        /** Returns true if a later call may have taken effect without this one. */
        public boolean isOvertaken() {
            return overtaken;
        }

        /** Notes that this call may take effect without the earlier ones. */
        public void overtake() {
            walk(true, earlier -> {
                boolean isNew = !earlier.overtaken;
                earlier.overtaken = true;
                return isNew;
            });
        }

        /** Notes that an attempt was refused, so that the answers to the later calls that are on their way are awaited. */
        public void refused(Predicate<T> isOnItsWay) {
            walk(false, later -> isOnItsWay.test(later.call) && awaited.add(later));
        }

        /** Notes that this call is on its way although a predecessor has been refused. */
        public void awaitAnswer() {
            awaited.add(this);
        }

        /** Notes that the call's attempt was answered or lost. */
        public void answered() {
            if (!awaited.isEmpty()) {
                awaited.remove(this);
            }
        }

        /** Takes a finished call out. Its successors then follow its predecessors. */
        public void remove() {
            answered();
            links.forEach(Link::unlink);
            links.clear();
        }

        /** Visits the neighbours in one direction, and continues from those that the visitor accepts. */
        private void walk(boolean backwards, Predicate<Place> visitor) {
            ArrayDeque<Place> open = new ArrayDeque<>(1);
            for (Place from = this; from != null; from = open.poll()) {
                for (Link link : from.links) {
                    Link neighbour = backwards ? link.previous : link.next;
                    if (neighbour != null && visitor.test(neighbour.place)) {
                        open.add(neighbour.place);
                    }
                }
            }
        }
    }

    /** An element of one key's doubly linked list, whose ends are null. */
    private final class Link {
        private final Bytes key;
        private final Place place;
        private Link previous;
        private Link next;

        Link(Bytes key, Place place, Link previous) {
            this.key = key;
            this.place = place;
            this.previous = previous;
            if (previous != null) {
                previous.next = this;
            }
        }

        void unlink() {
            if (previous != null) {
                previous.next = next;
            }
            if (next != null) {
                next.previous = previous;
            } else if (previous != null) {
                last.put(key, previous);
            } else {
                last.remove(key);
            }
        }
    }

    private final Map<Bytes, Link> last = new HashMap<>();
    private final Set<Place> awaited = new HashSet<>();

    /** Adds the newest call. */
    public Place add(T call, AppendOrder order) {
        Place place = new Place(call);
        for (Bytes key : order.keys()) {
            Link previous = last.get(key);
            if (previous == null ? order.followed() : previous.place != place) {
                Link link = new Link(key, place, previous);
                place.links.add(link);
                last.put(key, link);
            }
        }
        return place;
    }

    /** Returns true while a call is on its way that follows a refused one. */
    public boolean awaitsAnswers() {
        return !awaited.isEmpty();
    }

    /** Stops waiting for such calls, because they can no longer take effect without their predecessors. */
    public void awaitNoAnswers() {
        awaited.clear();
    }
}
