package io.quorate.failover.monitor;

import io.quorate.failover.detector.HealthDetector;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.HealthSettings;
import io.quorate.failover.detector.LocalSample;
import io.quorate.failover.detector.ProbeResult;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs a {@link HealthDetector} on one thread that never blocks. Two more threads read the replicas and probe the disk, so a node with a
 * hung disk still answers and says so. The loop's queue holds one result at most for each poll, probe and sample.
 */
final class MonitorLoop implements PeerTransport.Receiver, AutoCloseable {
    private static final String PROTOCOL = "health";
    private static final int MAX_CALLERS = 4096;

    private final PeerId self;
    private final HealthSettings settings;
    private final HealthListeners listeners;
    private final HealthDetector detector;
    private final PeerTransport transport;
    private final NodePoller poller;
    private final NodeSampler sampler;
    private final FsyncProbe probe;
    private final CpuShortage cpu;
    private final ScheduledExecutorService loop;
    private final ScheduledExecutorService workers;

    /** The nodes that have polled since the last tick. */
    private final BlockingQueue<PeerId> callers = new LinkedBlockingQueue<>(MAX_CALLERS);

    /** Empty until the first tick after the first sample. */
    private volatile Optional<HealthDetector.Step> latest = Optional.empty();

    /** Owned by the loop. */
    private boolean sampled;

    MonitorLoop(ModuleContext node, HealthSettings settings, HealthListeners listeners) {
        this.self = node.self();
        this.settings = settings;
        this.listeners = listeners;
        this.detector = new HealthDetector(
                self, settings, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE / 2), clockMillis());
        this.transport = node.shards().pollingTransportOf(PROTOCOL);
        this.poller = new NodePoller(node, transport);
        this.sampler = new NodeSampler(node);
        this.cpu = node.shards().executors().threads().cpu();
        this.probe =
                new FsyncProbe(node.settings().dataDirectory(), node.settings().diskReserveBytes());
        this.loop = timer(node, 1, self.node() + "-health");
        this.workers = timer(node, 2, self.node() + "-health-worker");
    }

    /** Tasks that arrive after the close are dropped. */
    private static ScheduledExecutorService timer(ModuleContext node, int threads, String name) {
        ScheduledThreadPoolExecutor timer = node.threads().timer(name, threads, Stop.INTERRUPT);
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return timer;
    }

    void start() {
        transport.serve(this);
        String prefix = "[" + self.node() + "] ";
        PeriodicWork.start(
                loop,
                prefix + "the health check",
                this::tick,
                detector.tickInterval().toMillis(),
                TimeUnit.MILLISECONDS);
        workers.execute(this::sample);
        PeriodicWork.start(
                workers,
                prefix + "the sampling of replicas",
                this::sample,
                2 * settings.pollInterval().toMillis(),
                TimeUnit.MILLISECONDS);
    }

    HealthReport report() {
        return latest.map(HealthDetector.Step::report).orElseGet(() -> HealthReport.empty(self));
    }

    private synchronized void sample() {
        LocalSample sample = sampler.sample(report());
        loop.execute(() -> {
            detector.sampled(sample, clockMillis());
            sampled = true;
        });
    }

    private void tick() {
        if (!sampled) {
            return;
        }
        List<PeerId> called = new ArrayList<>();
        callers.drainTo(called);
        called.forEach(caller -> detector.calledBy(caller, clockMillis()));
        detector.allowFor(cpu.slowdown());
        HealthDetector.Step step = detector.tick(clockMillis());
        latest = Optional.of(step);
        for (HealthDetector.Poll poll : step.polls()) {
            poller.poll(poll).thenAcceptAsync(result -> detector.polled(poll.peer(), result, clockMillis()), loop);
        }
        if (step.probesDisk()) {
            CompletableFuture.supplyAsync(probe::run, workers)
                    .exceptionally(failure -> new ProbeResult(0, NodeProblems.describe(failure), false))
                    .thenAcceptAsync(detector::probed, loop);
        }
        step.events().forEach(listeners::publish);
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes bytes) {
        PollCodec.Request request = PollCodec.decodeRequest(bytes);
        HealthDetector.Step step = latest.filter(any -> !loop.isShutdown())
                .orElseThrow(() -> new IllegalStateException("the health monitor does not run"));
        callers.offer(request.caller());
        return CompletableFuture.completedFuture(PollCodec.encode(step.answer(), request.knownVersion()));
    }

    @Override
    public void receive(Bytes message) {
        throw new IllegalArgumentException("the health monitor takes only calls");
    }

    private static long clockMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    Optional<Duration> latestFsync() {
        return probe.latest();
    }

    /** Waits briefly for a probe in progress, because the node is about to release its directory. */
    @Override
    public void close() {
        loop.shutdownNow();
        workers.shutdownNow();

        try {
            workers.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
