package io.quorate.tests.sequences;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** What the operator has set up for a route of {@link BankApplication}, and what its last check has found. */
final class Bank implements AutoCloseable {
    static final String ROUTE = "bank";

    /** A step that waits for transfers waits for this many. */
    private static final int ROUND = 60;

    /** @param shards those that the route had both before and after the backup */
    record Backup(Path place, List<String> shards) {}

    /** The route's shards by their first keys. */
    final NavigableMap<String, String> ranges = new TreeMap<>(Map.of("", "low", "m", "high"));

    /** The ids of the losses that checks have seen. */
    final Set<String> knownLosses = new HashSet<>();

    /** The site that has its primaries. */
    Site site;

    /** Whether each shard has a standby at the other site. */
    boolean hasStandbys;

    /** Whether a step since the last check may have taken a shard back. */
    boolean wentBack;

    /** Its newest backup. */
    Optional<Backup> backup = Optional.empty();

    /** The books at the last check. */
    Books books = new Books(List.of(), List.of(), List.of());

    private final AtomicInteger acknowledged = new AtomicInteger();
    private Optional<Tellers> tellers = Optional.empty();

    Bank(Site site) {
        this.site = site;
    }

    List<String> shards() {
        return List.copyOf(ranges.values());
    }

    /** Returns a route as a topology file has it. */
    static String route(NavigableMap<String, String> ranges) {
        return ranges.entrySet().stream()
                .map(range -> "{" + bound("from", range.getKey()) + bound("to", ranges.higherKey(range.getKey()))
                        + "shard: " + range.getValue() + "}")
                .collect(Collectors.joining(", ", "{ranges: [", "]}"));
    }

    private static String bound(String name, String key) {
        return key == null || key.isEmpty() ? "" : name + ": \"" + key + "\", ";
    }

    boolean serves() {
        return site.serves(Site.META) && shards().stream().allMatch(site::serves);
    }

    int acknowledgedTransfers() {
        return acknowledged.get();
    }

    /** Starts the transfers unless they run, and waits for some, so that messages are in flight. */
    void trade() {
        if (tellers.isEmpty()) {
            tellers = Optional.of(new Tellers(site, acknowledged));
        }
        int wanted = acknowledged.get() + ROUND;
        Waiting.until(Waiting.BRIEFLY, () -> acknowledged.get() >= wanted);
    }

    /** Stops the transfers until the next {@link #trade}. */
    void pause() {
        tellers.ifPresent(Tellers::close);
        tellers = Optional.empty();
    }

    @Override
    public void close() {
        pause();
    }
}
