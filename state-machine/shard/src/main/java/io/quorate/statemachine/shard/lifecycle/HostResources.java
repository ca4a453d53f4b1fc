package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.rocksdb.IdleStores;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.health.DiskGuard;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.statemachine.transport.EngineTransport;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.PeerTransport;

/** The settings, disk, threads and connections that the parts of a host share. None of them opens, closes or removes a replica. */
record HostResources(
        HostSettings settings,
        HostDirectory directory,
        DiskGuard disk,
        IdleStores idleStores,
        NodeExecutors executors,
        AddressBook addresses,
        GrpcPeerCalls peers,
        EngineTransport transport) {

    PeerId self() {
        return settings.self();
    }

    PeerTransport transportOf(String protocol) {
        return transport.forEngine(protocol, addresses::addressOf);
    }
}
