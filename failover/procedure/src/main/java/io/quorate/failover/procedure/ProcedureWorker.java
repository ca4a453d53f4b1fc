package io.quorate.failover.procedure;

import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread on which a node runs one operation, and the runner's ports. Other threads may start, wake and stop it. */
final class ProcedureWorker implements ProcedureRunner.Store, ProcedureRunner.Procedures {
    private static final Logger log = LoggerFactory.getLogger(ProcedureWorker.class);

    /** The timeout of calls once the caller's own has passed. */
    private static final Duration LATER_TIMEOUT = Duration.ofSeconds(30);

    private final ModuleContext node;
    private final StoredIntents intents;
    private final String id;
    private final Supplier<ProcedureKind<?>> kind;
    private final Thread thread;
    private volatile boolean stopped;

    /** Guarded by this. An interrupt must not reach the metadata shard, whose files it could close. */
    private boolean inStore;
    /** Guarded by this. Keeps a wake-up until the step ends, although the step records its progress. */
    private boolean woken;

    // Used only by the thread.
    private Optional<NodeConnections> connections = Optional.empty();
    private boolean changed;
    private final ProcedureRunner runner;

    ProcedureWorker(ModuleContext node, StoredIntents intents, String id, Supplier<ProcedureKind<?>> kind) {
        this.node = node;
        this.intents = intents;
        this.id = id;
        this.kind = kind;
        this.runner = new ProcedureRunner(node.self().node().value(), this, ProcedureRunner.Time.REAL, this);
        this.thread = node.threads().task("operation " + id, Stop.FINISH, this::run);
    }

    void start() {
        thread.start();
    }

    boolean isAlive() {
        return thread.isAlive();
    }

    /** Ends the present step early, so that the runner reads its intent again. */
    synchronized void wake() {
        woken = true;
        if (!inStore) {
            thread.interrupt();
        }
    }

    void stop() {
        stopped = true;
        wake();
    }

    /** Returns whether the node knows of another leader. While there is none, it may still have to end a pause of writes. */
    boolean isDeposed() {
        return stopped
                || node.shards()
                        .find(MetadataShard.ID)
                        .map(replica ->
                                !replica.status().leader().orElse(node.self()).equals(node.self()))
                        .orElse(true);
    }

    private void run() {
        log.info("[{}] operation {}: running", node.self().node(), id);
        try (runner) {
            for (OptionalLong pause = step(); pause.isPresent() && !isDeposed(); pause = step()) {
                LockSupport.parkNanos(pause.getAsLong());
            }
        } catch (RuntimeException | Error e) {
            log.error("[{}] operation {}: internal error", node.self().node(), id, e);
        }
    }

    private OptionalLong step() {
        synchronized (this) {
            woken = false; // Each step begins by reading the intent.
        }
        return runner.step();
    }

    @Override
    public Intent peek() {
        return withoutInterrupt(() -> intents.local(id));
    }

    @Override
    public Intent update(UnaryOperator<Intent> change) {
        Intent saved = withoutInterrupt(() -> intents.update(id, change));
        OperationStatus status = saved.status();
        if (status.hasEnded()) {
            log.info(
                    "[{}] operation {}: {}: {}",
                    node.self().node(),
                    id,
                    status.state(),
                    status.problem()
                            .map(OperationStatus.Failure::message)
                            .orElseGet(() -> status.result().orElseThrow().message()));
        }
        return saved;
    }

    private Optional<Submission> holderOf(String lock) {
        return withoutInterrupt(intents::runningHere).stream()
                .filter(other -> !other.id().equals(id) && other.holds(lock))
                .map(Intent::request)
                .findFirst();
    }

    private <T> T withoutInterrupt(Supplier<T> call) {
        synchronized (this) {
            inStore = true;
            Thread.interrupted();
        }
        try {
            checkRunner();
            return call.get();
        } catch (AdminException e) {
            if (e.kind() == AdminError.UNKNOWN_OPERATION_ID) {
                stopped = true;
            }
            throw e;
        } finally {
            synchronized (this) {
                inStore = false;
                if (stopped || woken) {
                    thread.interrupt();
                }
            }
        }
    }

    /** A worker that was deposed once stays so, because its procedure may have failed for that reason alone. */
    private void checkRunner() {
        if (isDeposed()) {
            stopped = true;
            throw new AdminException(
                    AdminError.DEPOSED, "node " + node.self().node() + " no longer runs operation " + id);
        }
    }

    @Override
    public Procedure<Result> open(Intent intent, Consumer<String> progress) {
        Submission request = intent.request();
        boolean delayed = intent.status().problem().isPresent();
        Consumer<ClusterCalls> setup = calls -> {
            calls.fenceChanges(this::checkRunner);
            if (delayed || request.followsProgress()) {
                calls.followProgress();
            }
        };
        Duration timeout = delayed ? LATER_TIMEOUT : Duration.ofMillis(request.timeoutMillis());
        connections = Optional.of(
                new NodeConnections(node, timeout, setup, progress).keeping(runner.memoOf(intent), this::holderOf));
        return open(kind.get(), request, connections.get());
    }

    private static <A extends Record> Procedure<Result> open(
            ProcedureKind<A> kind, Submission request, NodeConnections connections) {
        return kind.open(AdminJson.read(request.arguments(), kind.arguments()), request, connections);
    }

    @Override
    public boolean mayHaveChanged() {
        return changed || connections.filter(NodeConnections::mayHaveChanged).isPresent();
    }

    @Override
    public void release() {
        changed = mayHaveChanged();
        connections.ifPresent(NodeConnections::close);
        connections = Optional.empty();
    }
}
