package io.quorate.gossip.wire;

import io.quorate.gossip.replication.Message;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.merge.Origin;
import java.util.List;

/**
 * Messages from one replica of a shard to another.
 *
 * @param shard the shard's name
 * @param generation tells shards of one name apart
 * @param from the sender
 * @param to the receiver; any other replica must drop the packet
 * @param messages in the order in which they are to be handled
 * @param clockMillis the sender's wall clock, by which a replica notices that its own is wrong
 */
public record ReplicationPacket(
        ShardId shard, Generation generation, Origin from, Origin to, List<Message> messages, long clockMillis) {
    public ReplicationPacket {
        messages = List.copyOf(messages);
    }
}
