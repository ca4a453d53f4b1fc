package io.quorate.failover.operations.rejoin;

import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How to turn a former primary into a standby.
 *
 * @param file a new file on the caller's machine for the entries that only the shard has. Without one, the node that leads the shard
 *     sets a copy of it aside, which degrades the cluster until it is discarded. With one, the rejoin is refused unless the successor
 *     shows that it has the other entries, or is known to be removed, in which case a copy is set aside too
 * @param dropFiles whether the shard's striped files may be given up
 * @param version of the {@link RejoinPreview} that was confirmed; the rejoin is refused if that is no longer the shard's
 */
public record RejoinOptions(ShardId shard, Optional<Path> file, boolean dropFiles, Optional<String> version) {
    /** The {@code kind} of its operations. */
    public static final String KIND = "rejoin";

    /** Returns the options that save to a file, and give up no striped file. */
    public static RejoinOptions of(ShardId shard, Path file) {
        return new RejoinOptions(shard, Optional.of(file), false, Optional.empty());
    }
}
