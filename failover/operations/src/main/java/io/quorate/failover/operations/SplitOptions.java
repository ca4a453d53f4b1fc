package io.quorate.failover.operations;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * How to split a shard. To finish a split that has failed, the shard alone is enough.
 *
 * @param halves the two new names; empty for the shard's name with {@code -a} and {@code -b}
 * @param boundary for a route by ranges, the first key of the second half, as text or as {@code 0x00ff}
 * @param archives for an archived shard, the absolute path or {@code s3://} location under which the halves are archived
 * @param maxPauseMillis how long to wait for the last entries before the shard takes writes again
 */
@Stable
public record SplitOptions(
        ShardId shard,
        List<ShardId> halves,
        Optional<String> boundary,
        Optional<String> archives,
        long maxPauseMillis) {
    /** The {@code kind} of its operations. */
    public static final String KIND = "split";

    public SplitOptions {
        halves = List.copyOf(halves);
        if (!halves.isEmpty() && (halves.size() != 2 || halves.get(0).equals(halves.get(1)))) {
            throw new IllegalArgumentException("a split needs two different names, not " + halves);
        }
        if (boundary.filter(String::isEmpty).isPresent()) {
            throw new IllegalArgumentException("the first key of the second half is empty");
        }
        if (archives.filter(
                        place -> !place.startsWith("s3://") && !Path.of(place).isAbsolute())
                .isPresent()) {
            throw new IllegalArgumentException(
                    "'" + archives.get() + "' is neither an absolute path nor s3://bucket/prefix");
        }
        OperationsAdmin.checkPause(maxPauseMillis);
    }

    /** Returns the options for a hash route, with the default names and a pause of at most ten seconds. */
    public static SplitOptions of(ShardId shard) {
        return new SplitOptions(
                shard, List.of(), Optional.empty(), Optional.empty(), OperationsAdmin.DEFAULT_PAUSE_MILLIS);
    }
}
