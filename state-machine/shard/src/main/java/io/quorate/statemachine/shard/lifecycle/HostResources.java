package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.trace.CallLog;
import io.quorate.statemachine.rocksdb.IdleStores;
import io.quorate.statemachine.shard.NodeContext;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.ServingGate;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.statemachine.shard.transport.EngineTransport;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.resource.BacklogRoom;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.resource.WatchRoom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** The settings, disk, threads and connections that the parts of a host share. None of them opens, closes or removes a replica. */
record HostResources(
        HostSettings settings,
        HostDirectory directory,
        DiskGuard disk,
        IdleStores idleStores,
        NodeExecutors executors,
        AddressBook addresses,
        GrpcPeerCalls peers,
        EngineTransport transport,
        TransferBudget transfers,
        HeapShares heap,
        BacklogRoom backlogs,
        WatchRoom watchers,
        CallLog calls) {

    PeerId self() {
        return directory.self();
    }

    StateStoreFactory storesOf(ShardDescriptor shard) {
        return settings.storesOf(shard, self());
    }

    NodeContext nodeContext(Function<ManagedShard, ServingGate> gates, Consumer<UUID> reopen) {
        return new NodeContext(
                self(),
                peers,
                addresses,
                executors,
                disk,
                transfers,
                settings.chunks(),
                settings.wallClock(),
                settings.limits(),
                watchers,
                calls,
                gates,
                reopen);
    }

    PeerTransport transportOf(String protocol) {
        return transport.forEngine(protocol, addresses::addressOf);
    }
}
