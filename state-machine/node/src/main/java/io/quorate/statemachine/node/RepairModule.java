package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.RepairOps;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.resource.TaskThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the {@link RepairOps}. A node runs its own jobs, one at a time, so that commands and failover cannot disturb each other's. */
final class RepairModule implements NodeModule {
    private static final Logger log = LoggerFactory.getLogger(RepairModule.class);
    private static final int MAX_WAITING = 64;
    private static final long POLL_SECONDS = 2;

    /** While a replica catches up, this counts from its last progress. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final SetAsideDirectory kept;
    private final List<String> seeds;
    private final Map<UUID, CompletableFuture<String>> jobs = new ConcurrentHashMap<>();
    private volatile String step = "starting";
    private ModuleContext node;
    private ExecutorService worker;

    RepairModule(SetAsideDirectory kept, List<String> seeds) {
        this.kept = kept;
        this.seeds = seeds;
    }

    @Override
    public void start(ModuleContext context) {
        node = context;
        worker = node.threads().pool(node.self().node() + "-repair", 1, MAX_WAITING, Stop.INTERRUPT);
        node.serve(RepairOps.REFILL, job -> {
            ShardId shard =
                    job.shard().orElseThrow(() -> new AdminException(AdminError.INVALID, "field 'shard' is missing"));
            return poll(job, () -> refill(shard));
        });
        node.serve(
                RepairOps.SCRUB,
                job -> poll(job, () -> {
                    node.shards().damaged().scrub(job.shard(), line -> step = line);
                    return "checked";
                }));
        node.serve(RepairOps.FLOOR, this::floor);
        node.serve(RepairOps.READMIT, this::readmit);
    }

    private RepairOps.Progress poll(RepairOps.Job job, Supplier<String> work) {
        try {
            return jobs.computeIfAbsent(job.id(), id -> submit(id, work))
                    .thenApply(result -> Optional.of(new RepairOps.Progress(true, result)))
                    .completeOnTimeout(Optional.empty(), POLL_SECONDS, TimeUnit.SECONDS)
                    .join()
                    .orElseGet(() -> new RepairOps.Progress(false, step));
        } catch (RejectedExecutionException e) {
            throw new AdminException(
                    AdminError.BEHIND,
                    "node " + node.self().node() + " is stopping, or has too many repairs waiting",
                    e);
        } catch (CompletionException e) {
            throw new AdminException(
                    worker.isShutdown() ? AdminError.BEHIND : AdminError.FAILED,
                    String.valueOf(e.getCause().getMessage()),
                    e);
        }
    }

    private CompletableFuture<String> submit(UUID id, Supplier<String> work) {
        CompletableFuture<String> result = CompletableFuture.supplyAsync(work, worker);
        result.whenCompleteAsync((text, failure) -> jobs.remove(id), TaskThreads.after(Duration.ofMinutes(1)));
        return result;
    }

    private String refill(ShardId shard) {
        step = "repairing shard " + shard;
        try (ClusterAdmin admin = NodeModules.admin(node, TIMEOUT, line -> step = line)) {
            admin.calls().sendAs(node.self());
            admin.calls().addContacts(seeds);
            admin.calls().addContacts(node.shards().addresses().addresses());
            String result = new ReplicaRefill(
                            node, admin, new MemberChanges(admin.calls(), TIMEOUT, admin.progress()), kept)
                    .run(shard);
            log.info("[{}/{}] repair: {}", node.self(), shard, result);
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException(NodeProblems.describe(e), e);
        }
    }

    private RepairOps.Readmission floor(RepairOps.Readmission request) {
        try {
            return new RepairOps.Readmission(
                    request.descriptor(),
                    request.peer(),
                    node.shards()
                            .damaged()
                            .floorFor(request.descriptor().groupId(), request.peer())
                            .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .join());
        } catch (CompletionException e) {
            throw new AdminException(
                    AdminError.NOT_LEADER,
                    "cannot confirm the members: " + e.getCause().getMessage(),
                    e);
        }
    }

    private AdminOperation.Empty readmit(RepairOps.Readmission request) {
        if (!request.peer().equals(node.self()) || request.floor().isEmpty()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    request.peer() + " has lost its data, and must first leave the shard; run 'quorate repair'");
        }
        try {
            node.shards()
                    .damaged()
                    .readmit(request.descriptor(), request.floor().get());
            return AdminOperation.EMPTY;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void stop() {}
}
