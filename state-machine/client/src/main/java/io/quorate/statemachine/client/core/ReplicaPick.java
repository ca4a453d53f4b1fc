package io.quorate.statemachine.client.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Chooses the replica of a multi-master shard that a client uses: the first candidate that answers. An earlier candidate whose answer
 * is outstanding is waited for briefly, so that the choice follows the order of the seeds and not the timing of the answers.
 */
final class ReplicaPick {
    /** How long after the first answer an earlier candidate may still be chosen. */
    static final long GRACE_NANOS = 1_000_000_000;

    /** The replicas that answered since the last choice, each with the generation of the shard that it serves. */
    private final Map<String, UUID> offers = new HashMap<>();

    private long firstOfferNanos;
    /** The replica that refused last. The choice starts after it, so that a request tries every replica in turn. */
    private Optional<String> refuser = Optional.empty();

    /** A replica and the generation of the shard that it serves. */
    record Choice(String address, UUID incarnation) {}

    void offered(String address, UUID incarnation, long now) {
        if (offers.isEmpty()) {
            firstOfferNanos = now;
        }
        offers.put(address, incarnation);
    }

    boolean hasOffers() {
        return !offers.isEmpty();
    }

    void withdrawn(String address) {
        offers.remove(address);
    }

    void refused(String address) {
        refuser = Optional.of(address);
    }

    /** Forgets the answers so far, because a new search begins. */
    void restart() {
        offers.clear();
    }

    /**
     * Returns the replica to use, or empty while it is worth waiting.
     *
     * @param candidates all addresses, seeds first
     * @param current the replica in use, which is kept if it answers
     * @param awaited whether an address was asked and may still answer
     */
    Optional<Choice> choose(List<String> candidates, Optional<String> current, Predicate<String> awaited, long now) {
        List<String> order = new ArrayList<>(candidates);
        refuser.ifPresent(address -> Collections.rotate(order, -1 - order.indexOf(address)));
        current.ifPresent(address -> order.add(0, address));
        for (String address : order) {
            if (offers.containsKey(address)) {
                refuser = Optional.empty();
                return Optional.of(new Choice(address, offers.get(address)));
            }
            if (awaited.test(address) && now - firstOfferNanos < GRACE_NANOS) {
                break;
            }
        }
        return Optional.empty();
    }
}
