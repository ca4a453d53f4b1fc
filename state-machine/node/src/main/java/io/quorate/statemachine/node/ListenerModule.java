package io.quorate.statemachine.node;

import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Ordering;
import java.util.Objects;
import java.util.Optional;

/** Runs one listener on a thread of its own while the node serves. */
final class ListenerModule implements NodeModule {
    private final ShardId shard;
    private final ListenerQueue queue;
    private final NodeId self;
    private ListenerThread thread;
    private Optional<ShardHost> host = Optional.empty();

    ListenerModule(NodeId node, ShardId shard, ShardListener listener) {
        this.shard = Objects.requireNonNull(shard, "shard");
        this.queue = new ListenerQueue(Objects.requireNonNull(listener, "listener"));
        this.self = node;
    }

    @Override
    public void start(ModuleContext node) {
        if (node.shards()
                .find(shard)
                .filter(replica -> replica.ordering() != Ordering.TOTAL)
                .isPresent()) {
            throw new IllegalArgumentException("shard " + shard
                    + " is a gossip shard without a leader or a total order; a listener needs Raft or Paxos");
        }
        thread = new ListenerThread(self, shard, queue, node.threads(), () -> {});
        host = Optional.of(node.shards());
        queue.countIn(node.shards().backlogs());
        node.shards().listenersOf(shard).add(queue);
        thread.start();
    }

    @Override
    public void stop() {
        host.ifPresent(shards -> shards.listenersOf(shard).remove(queue));
        queue.close();
        if (host.isPresent()) {
            thread.awaitEnd(System.nanoTime() + ListenerThread.STOP_TIMEOUT_NANOS);
        }
    }
}
