package io.quorate.statemachine.shard;

import io.quorate.statemachine.client.trace.CallLog;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.resource.WatchRoom;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.time.InstantSource;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a shard shares with the others of its node.
 *
 * @param reopen has a group opened anew, in the background and until that works
 */
public record NodeContext(
        PeerId self,
        PeerCalls peers,
        AddressBook addresses,
        NodeExecutors executors,
        DiskGuard disk,
        TransferBudget transfers,
        ChunkNodes chunks,
        InstantSource wallClock,
        WriteLimits limits,
        WatchRoom watchers,
        CallLog calls,
        Function<ManagedShard, ServingGate> gates,
        Consumer<UUID> reopen) {}
