package io.quorate.server.support;

import io.quorate.topology.ShardDescriptor;
import java.util.List;
import java.util.function.Supplier;

/** The log of a process that Quorate has set up itself. Thread-safe. */
public interface NodeLog {
    LogLevel level();

    /** Sets the level until the process ends. */
    void setLevel(LogLevel level);

    RecentLog recent();

    /** Tells the log of the node's shards, so that it can name them where a library knows only their groups. It must not block. */
    void nameShards(Supplier<List<ShardDescriptor>> shards);
}
