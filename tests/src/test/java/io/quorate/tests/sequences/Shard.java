package io.quorate.tests.sequences;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What the operator has set up for one shard name, and so may expect to work. */
final class Shard {
    final String name;

    String application = "kv";

    /** The site that should take its writes. */
    Site primary;
    /** Whether the other site was attached as a standby of the present primary. */
    boolean attached;
    /** Whether the other site has a former primary that was not rejoined yet. */
    boolean needsRejoin;
    /** Whether an arbiter was set since the last promotion. */
    boolean hasArbiter;
    /** Whether the operator has been shown that the arbiter works since either side last lost its data. */
    boolean arbiterConfirmed;

    Optional<Path> archive = Optional.empty();

    /** The keys that were put with a short time to live. */
    final Set<String> expiring = new TreeSet<>();

    Shard(String name, Site primary) {
        this.name = name;
        this.primary = primary;
    }

    @Override
    public String toString() {
        return name;
    }
}
