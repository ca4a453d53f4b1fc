package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.time.InstantSource;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;

/**
 * What a shard shares with the others of its node.
 *
 * @param reopen has a group opened anew, in the background and until that works
 */
record NodeContext(
        Supplier<RaftServer> server,
        RaftSync sync,
        PeerCalls peers,
        NodeExecutors executors,
        LocalCalls calls,
        DiskGuard disk,
        NodeWatch nodes,
        ChunkNodes chunks,
        InstantSource wallClock,
        RatisSettings settings,
        Consumer<UUID> reopen) {}
