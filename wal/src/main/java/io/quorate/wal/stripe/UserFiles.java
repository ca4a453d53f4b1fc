package io.quorate.wal.stripe;

import io.quorate.wal.stripe.StripedObjects.Listing;
import java.util.List;
import java.util.Optional;

/** The published objects that are no part of the log: no standby gets them, so they end with their shard's catalogue. Pure. */
public final class UserFiles {
    /** Messages that cross the network are bounded. */
    private static final int MOST_NAMED = 10;

    private UserFiles() {}

    /** All names, in their order. */
    public static List<String> of(Listing objects) {
        return objects.published().stream()
                .map(StripedObject::name)
                .filter(name -> !name.startsWith(ColdSegment.PREFIX))
                .toList();
    }

    /** Returns whether there is such a file. */
    public static boolean hasAny(Listing objects) {
        return objects.published().stream().anyMatch(object -> !object.name().startsWith(ColdSegment.PREFIX));
    }

    /** Goes on behind a shard's name, in a refusal; empty if there are no files. */
    public static Optional<String> warning(List<String> names) {
        if (names.isEmpty()) {
            return Optional.empty();
        }
        int named = Math.min(names.size(), MOST_NAMED);
        return Optional.of("has striped files that would be lost, since no other shard gets them: "
                + String.join(", ", names.subList(0, named))
                + (named < names.size() ? " and " + (names.size() - named) + " more" : "")
                + ". Save them ('quorate raid get')");
    }
}
