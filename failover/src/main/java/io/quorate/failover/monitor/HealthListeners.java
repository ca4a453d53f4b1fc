package io.quorate.failover.monitor;

import io.quorate.failover.detector.Assessment;
import io.quorate.failover.detector.HealthEvent;
import io.quorate.statemachine.shard.transport.PeerEvents;
import io.quorate.topology.NodeId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs events and calls listeners on a thread of its own, so that neither can delay the detector. Thread-safe. */
final class HealthListeners {
    private static final Logger log = LoggerFactory.getLogger(HealthListeners.class);
    private static final int MAX_WAITING_EVENTS = 16_384;

    private final NodeId self;
    private final List<Consumer<HealthEvent>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong dropped = new AtomicLong();
    private volatile ThreadPoolExecutor thread;
    private final OutageLines outages = new OutageLines();
    private volatile Predicate<NodeId> pinged = node -> false;

    HealthListeners(NodeId self) {
        this.self = self;
    }

    /** Must be called before the first event is published. */
    void start(ThreadOwner threads) {
        thread = threads.pool(self + "-health-events", 1, MAX_WAITING_EVENTS, Stop.INTERRUPT);
        thread.setRejectedExecutionHandler((task, executor) -> dropped.incrementAndGet());
    }

    /** Names the nodes whose outages this node's pings log already. */
    void leaveOutagesTo(Predicate<NodeId> pings) {
        pinged = pings;
    }

    void add(Consumer<HealthEvent> listener) {
        listeners.add(Objects.requireNonNull(listener, "listener"));
    }

    void remove(Consumer<HealthEvent> listener) {
        listeners.remove(listener);
    }

    void publish(HealthEvent event) {
        thread.execute(() -> deliver(event));
    }

    private void deliver(HealthEvent event) {
        long lost = dropped.getAndSet(0);
        if (lost > 0) {
            log.warn("[{}] dropped {} health events, because a listener is too slow", self, lost);
        }
        write(event);
        for (Consumer<HealthEvent> listener : listeners) {
            try {
                listener.accept(event);
            } catch (RuntimeException e) {
                log.warn("[{}] a health listener failed", self, e);
            }
        }
    }

    private void write(HealthEvent event) {
        Assessment now = event.now();
        NodeId node = event.peer().node();
        String reason = now.reason().isEmpty() ? "" : ": " + now.reason();
        if (event.shard().isPresent()) {
            log.info(
                    "[{}/{}] health of the replica on {}: {} -> {}{}",
                    self,
                    event.shard().get(),
                    node,
                    event.before(),
                    now.state(),
                    reason);
            return;
        }
        String format = "[{}] health of {}: {} -> {}{}";
        Object[] arguments = {self, node, event.before(), now.state(), reason};
        switch (outages.of(node, now.state(), now.cause(), pinged.test(node))) {
            case DOWN -> log.warn(PeerEvents.DOWN, format, arguments);
            case UP -> log.info(PeerEvents.UP, format, arguments);
            case DETAIL -> log.debug(format, arguments);
            default -> log.info(format, arguments);
        }
    }
}
