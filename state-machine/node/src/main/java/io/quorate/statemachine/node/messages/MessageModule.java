package io.quorate.statemachine.node.messages;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.route.RouteCache;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Ordering;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a courier for each primary of a {@link MessageSender} that this node leads, all on one thread. An active shard is checked periodically until
 * it has sent its first message, and from then on after each batch that it applies.
 */
public final class MessageModule implements NodeModule {
    private static final Logger log = LoggerFactory.getLogger(MessageModule.class);
    private static final long CHECK_MILLIS = 200;
    private static final long RESTART_MILLIS = 5000;

    private final Supplier<QuorateClient> clients;
    private volatile Optional<Serving> serving = Optional.empty();

    /** @param clients makes a client for this module alone, so that the callbacks of the host program cannot hold up messages */
    public MessageModule(Supplier<QuorateClient> clients) {
        this.clients = clients;
    }

    @Override
    public void start(ModuleContext node) {
        Serving started = new Serving(node);
        serving = Optional.of(started);
        node.addFindingsToStatus(started::findings);
        PeriodicWork.start(
                started.timer,
                "[" + node.self().node() + "] the couriers",
                started::check,
                CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public void stop() {
        serving.ifPresent(Serving::close);
    }

    private static Optional<MessageSender> sender(ManagedShard replica) {
        return replica.ordering() == Ordering.TOTAL
                        && replica.hostedApplication().leads()
                        && replica.hostedApplication().instance() instanceof MessageSender sender
                ? Optional.of(sender)
                : Optional.empty();
    }

    /** The couriers of one time of serving. */
    private final class Serving {
        final ModuleContext node;
        final ScheduledThreadPoolExecutor timer;
        final PeerFacts peers;
        final Map<ManagedShard, Task> tasks = new ConcurrentHashMap<>();
        final RouteCache routes;
        private Optional<QuorateClient> client = Optional.empty();
        private volatile boolean closed;

        Serving(ModuleContext node) {
            this.node = node;
            this.timer = node.threads().timer(node.self().node() + "-messages", Stop.FINISH);
            this.peers = new PeerFacts(node);
            this.routes = node.offered(RouteCache.class).orElseThrow();
            timer.setRemoveOnCancelPolicy(true);
        }

        synchronized QuorateClient client() {
            if (closed) {
                throw new IllegalStateException("the node has stopped serving");
            }
            client = client.or(() -> Optional.of(clients.get()));
            return client.orElseThrow();
        }

        void check() {
            for (ManagedShard replica : node.shards().served().changed(this)) {
                Optional.ofNullable(tasks.get(replica)).ifPresent(Task::run);
                if (!tasks.containsKey(replica) && node.shards().served().serves(replica)) {
                    sender(replica).ifPresent(sender -> tasks.put(replica, new Task(this, replica, sender)));
                    Optional.ofNullable(tasks.get(replica)).ifPresent(Task::run);
                }
            }
        }

        List<ClusterFinding> findings() {
            long nowMillis = System.currentTimeMillis();
            return tasks.values().stream()
                    .flatMap(task -> task.replica.hostedApplication().inspection().stream()
                            .flatMap(report ->
                                    MessageFindings.of(task.shard, report.messages(), task.courier.reasons(), nowMillis)
                                            .stream()))
                    .toList();
        }

        synchronized void close() {
            closed = true;
            client.ifPresent(QuorateClient::close);
        }
    }

    /** Schedules the steps of one courier. */
    private static final class Task implements Runnable {
        final Serving serving;
        final ManagedShard replica;
        final ShardId shard;
        final HostedCourier courier;
        final long epoch;
        final AtomicBoolean woken = new AtomicBoolean();
        Optional<Future<?>> next = Optional.empty();
        boolean listens;
        boolean ended;

        Task(Serving serving, ManagedShard replica, MessageSender sender) {
            this.serving = serving;
            this.replica = replica;
            this.shard = replica.descriptor().shard();
            this.epoch = replica.status().epoch();
            this.courier =
                    new HostedCourier(replica, sender, serving::client, serving.routes, serving.peers, this::wake);
        }

        /** Any thread may call this. */
        void wake() {
            if (woken.compareAndSet(false, true)) {
                schedule(0);
            }
        }

        private Optional<Future<?>> schedule(long pauseMillis) {
            try {
                return Optional.of(serving.timer.schedule(this, pauseMillis, TimeUnit.MILLISECONDS));
            } catch (RejectedExecutionException stopped) {
                return Optional.empty();
            }
        }

        @Override
        public void run() {
            woken.set(false);
            next.ifPresent(planned -> planned.cancel(false));
            try {
                if (ended || serving.closed || !isLeading()) {
                    end();
                    return;
                }
                long pauseMillis = courier.step();
                next = pauseMillis < Long.MAX_VALUE ? schedule(pauseMillis) : Optional.empty();
                if (!listens && courier.hasSent()) {
                    listens = serving.node.shards().listenersOf(shard).add(courier);
                }
            } catch (RuntimeException | Error e) { // The timer would drop either without a word.
                if (!serving.closed) {
                    log.warn(
                            "[{}/{}] the courier has failed, and starts again",
                            serving.node.self().node(),
                            shard,
                            e);
                    courier.restart();
                    next = schedule(RESTART_MILLIS);
                }
            }
        }

        private boolean isLeading() {
            return serving.node.shards().served().serves(replica)
                    && sender(replica).isPresent()
                    && replica.status().epoch() == epoch;
        }

        private void end() {
            ended = true;
            serving.tasks.remove(replica, this);
            if (listens) {
                serving.node.shards().listenersOf(shard).remove(courier);
            }
        }
    }
}
