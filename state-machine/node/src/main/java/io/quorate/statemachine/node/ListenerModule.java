package io.quorate.statemachine.node;

import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Ordering;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one listener on a thread of its own while the node serves. */
final class ListenerModule implements NodeModule {
    private static final Logger log = LoggerFactory.getLogger(ListenerModule.class);
    private static final long STOP_TIMEOUT_MILLIS = 2_000;

    private final ShardId shard;
    private final String name;
    private final ListenerQueue queue;
    private final NodeId self;
    private Thread thread;
    private Optional<ShardHost> host = Optional.empty();

    ListenerModule(NodeId node, ShardId shard, ShardListener listener) {
        this.shard = Objects.requireNonNull(shard, "shard");
        this.name = node + "/" + shard;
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
        thread = node.threads().task(self + "-listener-" + shard, Stop.FINISH, this::deliver);
        host = Optional.of(node.shards());
        node.shards().listenersOf(shard).add(queue);
        thread.start();
    }

    private void deliver() {
        while (true) {
            try {
                Optional<Runnable> call = queue.take();
                if (call.isEmpty()) {
                    return;
                }
                call.get().run();
            } catch (InterruptedException e) {
                log.debug(
                        "[{}] a listener's thread was interrupted; it ends only when the listener is closed", name, e);
            } catch (Exception | Error e) { // Other JVM languages throw checked exceptions without declaring them.
                log.error("[{}] a listener failed; it gets the next event as usual", name, e);
            }
        }
    }

    @Override
    public void stop() {
        host.ifPresent(shards -> shards.listenersOf(shard).remove(queue));
        queue.close();
        if (host.isEmpty() || Thread.currentThread() == thread) {
            return;
        }
        try {
            thread.join(STOP_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            log.warn("[{}] a listener that was closed has not returned; interrupting it", name);
            thread.interrupt();
        }
    }
}
