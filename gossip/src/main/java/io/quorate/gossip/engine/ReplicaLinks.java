package io.quorate.gossip.engine;

import io.quorate.gossip.replication.Action;
import io.quorate.gossip.wire.ReplicationPacket;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.merge.Origin;
import java.io.IOException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the addresses of a replica's peers, and sends packets to them. The event loop owns it. */
final class ReplicaLinks {
    private static final Logger log = LoggerFactory.getLogger(ReplicaLinks.class);

    private final GroupParts parts;
    private final String name;
    private ReplicaFile file;

    ReplicaLinks(GroupParts parts, ReplicaFile file, String name) {
        this.parts = parts;
        this.file = file;
        this.name = name;
    }

    ReplicaFile file() {
        return file;
    }

    /** Stores the address of a packet's sender, if it is new. */
    void learn(Delivery delivery) {
        if (!file.addresses().containsKey(delivery.packet().from())) {
            learn(Map.of(delivery.packet().from(), delivery.sender()));
        }
    }

    void learn(Map<Origin, String> addresses) {
        ReplicaFile more = file.with(addresses);
        if (!more.equals(file)) {
            file = more;
            try {
                more.write(parts.files().replica());
            } catch (IOException e) {
                log.warn("[{}] cannot store the addresses of its peers; it learns them again after a restart", name, e);
            }
        }
    }

    /** Returns where a replica is now, or null if that is not known yet. */
    String addressOf(Origin replica) {
        String recorded = file.addresses().get(replica);
        return recorded == null ? null : parts.transport().addressOf(replica.peer(), recorded);
    }

    /** Drops the messages if the address is not known yet. */
    void send(Action.Send send) {
        String address = addressOf(send.to());
        if (address != null) {
            ShardDescriptor shard = parts.shard();
            Origin self = file.self();
            ReplicationPacket packet = new ReplicationPacket(
                    shard.shard(), shard.generation(), self, send.to(), send.messages(), System.currentTimeMillis());
            parts.transport().send(address, new Delivery(file.addresses().get(self), packet).encode());
        }
    }
}
