package io.quorate.statemachine.client.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The addresses that a cluster's nodes have named most recently. A client falls back on them when none of the nodes that it would ask
 * answers, so that it outlives its seeds. Thread-safe.
 */
public final class KnownAddresses {
    private static final int MAX_ADDRESSES = 64;

    private final SearchPace pace = new SearchPace();

    /** The most recently named address is the last. */
    private final Set<String> addresses = new LinkedHashSet<>();

    /** Remembers an address, and forgets the one that was named longest ago if there are too many. */
    public synchronized void add(String address) {
        addresses.remove(address);
        addresses.add(address);
        if (addresses.size() > MAX_ADDRESSES) {
            addresses.remove(addresses.iterator().next());
        }
    }

    /** Returns the addresses, the most recently named first. */
    public synchronized List<String> newestFirst() {
        List<String> copy = new ArrayList<>(addresses);
        Collections.reverse(copy);
        return copy;
    }

    /** Returns the pace that the searches with these addresses share. */
    SearchPace pace() {
        return pace;
    }
}
