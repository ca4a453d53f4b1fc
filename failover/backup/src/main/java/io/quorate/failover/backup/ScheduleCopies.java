package io.quorate.failover.backup;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.address.Spread;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.retry.Backoff;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of the {@link ScheduleDeclaration} on every node, so that the schedule survives a recovery of the metadata. The metadata
 * leader exchanges it with each node once after every change and election, and adopts a later one. A cluster that has had neither a schedule
 * nor a recovery makes no call. The file {@code BACKUP-SCHEDULE} holds {@code {"version":1,"cluster":...,"declaration":...}}.
 */
final class ScheduleCopies {
    static final String FILE = "BACKUP-SCHEDULE";

    private static final Logger log = LoggerFactory.getLogger(ScheduleCopies.class);
    private static final int VERSION = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Backoff RETRY_NANOS = Backoff.inNanos(TIMEOUT, TIMEOUT);
    private static final ScheduleDeclaration NEVER = new ScheduleDeclaration(0, Optional.empty());

    /** The content of the file. */
    record Stored(int version, ClusterId cluster, ScheduleDeclaration declaration) {}

    private final ModuleContext node;
    private final Path file;
    private final Executor calls;
    private final Spread<Peer> spread = new Spread<>(RETRY_NANOS, Spread.NO_REFRESH);
    /** What each node has answered since this one leads. */
    private final Map<PeerId, ScheduleDeclaration> answers = new ConcurrentHashMap<>();
    /** Rises with each change and each election. */
    private long revision;

    private ScheduleDeclaration spreading = NEVER;
    private Set<Peer> nodes = Set.of();
    private long nodesLsn = -1;

    ScheduleCopies(ModuleContext node) {
        this.node = node;
        this.calls = node.threads().virtualThreads(node.self().node() + "-backup-copy");
        this.file = node.settings().dataDirectory().resolve(FILE);
    }

    /** Returns the schedule that the cluster has, or should have, by this node's copy. */
    Optional<ScheduleOps.Wanted> expected() {
        ScheduleDeclaration own = read(file, node.cluster());
        return own.wanted().or(own::lapsed);
    }

    /** Serves {@link ScheduleOps#KEEP}. */
    synchronized ScheduleDeclaration keep(ScheduleDeclaration offered) {
        ScheduleDeclaration own = read(file, node.cluster());
        if (ScheduleDeclaration.ORDER.compare(own, offered) > 0 || own.equals(offered)) {
            return own;
        }
        try {
            String json = AdminJson.write(new Stored(VERSION, node.cluster(), offered))
                    .toString();
            DurableFiles.writeAtomically(file, StandardCharsets.UTF_8.encode(json));
            return offered;
        } catch (IOException e) {
            throw new AdminException(AdminError.FAILED, "cannot write " + file + ": " + DiskErrors.describe(e), e);
        }
    }

    /** A damaged file counts as none, because it is only a copy, and the leader replaces it. */
    static ScheduleDeclaration read(Path file, ClusterId cluster) {
        try {
            Stored stored = AdminJson.read(Json.parse(Files.readString(file)), Stored.class);
            stored.declaration().wanted().ifPresent(ScheduleOps.Wanted::schedule);
            stored.declaration().lapsed().ifPresent(ScheduleOps.Wanted::schedule);
            return stored.version() == VERSION && stored.cluster().equals(cluster) ? stored.declaration() : NEVER;
        } catch (NoSuchFileException e) {
            return NEVER;
        } catch (IOException | AdminException | IllegalArgumentException e) {
            log.warn("{} is ignored, because it cannot be read: {}", file, e.getMessage());
            return NEVER;
        }
    }

    /** Takes the next step without waiting for another node. One thread at a time calls it. */
    void spread(Optional<MetadataShard> led, ScheduleState state) {
        ScheduleDeclaration declared = state.declaration().orElse(NEVER);
        if (led.isEmpty() || !declared.equals(spreading)) {
            answers.clear();
            revision++;
            nodesLsn = -1;
            spreading = declared;
        }
        if (led.isEmpty() || declared.equals(NEVER) && led.get().generation().equals(Generation.FIRST)) {
            return;
        }
        MetadataShard metadata = led.get();
        answers.values().stream()
                .max(ScheduleDeclaration.ORDER)
                .filter(latest -> latest.millis() > declared.millis())
                .ifPresent(latest -> {
                    log.info(
                            "[{}] the backup schedule is taken from a node's copy, which is later than the metadata's",
                            node.self().node());
                    ScheduleDocuments.change(metadata, now -> now.adopt(latest));
                });
        long lsn = metadata.appliedLsn();
        if (lsn != nodesLsn) {
            nodes = metadata.list(NodeRecord.PREFIX, NodeRecord.class).stream()
                    .filter(NodeRecord::isRegistered)
                    .map(other -> other.as(Role.VOTER))
                    .collect(Collectors.toSet());
            nodesLsn = lsn;
        }
        spread.round(
                System.nanoTime(),
                nodes,
                revision,
                other -> CompletableFuture.supplyAsync(() -> exchange(other, declared), calls));
    }

    /** Returns whether the node has this declaration, or a later one. */
    private boolean exchange(Peer other, ScheduleDeclaration declared) {
        try (ClusterAdmin admin = NodeModules.admin(node, TIMEOUT, log::debug)) {
            ScheduleDeclaration kept = NodeModules.calls(admin).call(other, ScheduleOps.KEEP, declared);
            answers.put(other.id(), kept);
            return kept.millis() >= declared.millis();
        } catch (AdminException e) {
            log.debug(
                    "[{}] node {} has no copy of the backup schedule yet",
                    node.self().node(),
                    other.id().node(),
                    e);
            return false;
        }
    }
}
