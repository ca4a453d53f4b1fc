package io.quorate.statemachine.node.watch;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.node.ops.LossRecorder;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the possible losses that this node causes or finds to the metadata. A promotion must not wait for the metadata, so each loss is first
 * written to the file {@code LOSSES}, which holds {@code {"version":1,"losses":[...]}} until the metadata has them. It makes no call while it
 * has nothing to report. Thread-safe.
 */
public final class LossReports implements LossRecorder {
    private static final Logger log = LoggerFactory.getLogger(LossReports.class);
    private static final String FILE = "LOSSES";
    private static final int VERSION = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Path file;
    private final AdminConnector connector;
    private final Periods periods;
    private final Supplier<Optional<ClusterId>> cluster;
    private final Supplier<Collection<String>> addresses;

    private final Map<String, PossibleLoss> unsent = new ConcurrentSkipListMap<>();

    /** Kept in memory only: if a withdrawal is forgotten, an operator acknowledges a loss that was none. */
    private final Set<String> withdrawn = ConcurrentHashMap.newKeySet();

    /** They are remembered, because a node that the cluster has removed forgets its peers. */
    private final Set<String> contacts = ConcurrentHashMap.newKeySet();

    /** Guarded by this. */
    private long dueNanos = System.nanoTime();

    private record Stored(int version, List<PossibleLoss> losses) {}

    /** @param addresses of this node, and of the others that it knows */
    public LossReports(
            Path dataDirectory,
            AdminConnector connector,
            Supplier<Optional<ClusterId>> cluster,
            Supplier<Collection<String>> addresses) {
        this(dataDirectory, connector, cluster, addresses, Periods.REAL);
    }

    public LossReports(
            Path dataDirectory,
            AdminConnector connector,
            Supplier<Optional<ClusterId>> cluster,
            Supplier<Collection<String>> addresses,
            Periods periods) {
        this.periods = periods;
        this.file = dataDirectory.resolve(FILE);
        this.connector = connector;
        this.cluster = cluster;
        this.addresses = addresses;
    }

    /** Reads the losses that the node had not reported when it stopped. */
    public void load() throws IOException {
        read(file.getParent()).forEach(loss -> unsent.put(loss.id(), loss));
    }

    /** Returns the losses in a data directory's file, which a running node may replace or delete at any time. */
    public static List<PossibleLoss> read(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(FILE);
        Stored stored;
        try {
            stored = AdminJson.read(new ObjectMapper().readTree(Files.readAllBytes(file)), Stored.class);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (JsonProcessingException | AdminException e) {
            throw new IOException(
                    file + " is damaged; it named shards that may have lost writes, so read it, and then delete it: "
                            + e.getMessage(),
                    e);
        }
        if (stored.version() != VERSION) {
            throw new IOException(
                    file + " has version " + stored.version() + ", but this build reads only version " + VERSION);
        }
        return stored.losses();
    }

    /** Returns the losses that the metadata may not have yet. */
    public List<PossibleLoss> unsent() {
        return List.copyOf(unsent.values());
    }

    @Override
    public synchronized void record(PossibleLoss loss) {
        withdrawn.remove(loss.id());
        unsent.putIfAbsent(loss.id(), loss);
        boolean saved = save();
        poll();
        if (!saved && unsent.remove(loss.id()) != null) {
            throw new AdminException(
                    AdminError.FAILED, "a possible loss can be stored neither in " + file + " nor in the metadata");
        }
    }

    /** Records the suspect keys that this node's gossip replicas have found. */
    public void recordSuspectKeys(NodeId self, Collection<HostedShard> shards) {
        for (HostedShard shard : shards) {
            if (shard instanceof MultiMasterReplica replica) {
                replica.group()
                        .reportSuspectKeys(cause -> record(
                                LossOps.ofSuspectKeys(shard.descriptor(), self, cause, System.currentTimeMillis())));
            }
        }
    }

    @Override
    public void withdraw(String id) {
        contacts.addAll(addresses.get());
        withdrawn.add(id);
    }

    /** Sends what is pending, unless an attempt has just failed. */
    public synchronized void poll() {
        if (unsent.keySet().removeAll(withdrawn)) {
            save();
        }
        if (unsent.isEmpty() && withdrawn.isEmpty() || System.nanoTime() - dueNanos < 0) {
            return;
        }
        contacts.addAll(addresses.get());
        try (ClusterCalls calls = connector.open(List.copyOf(contacts), TIMEOUT, log::debug)) {
            cluster.get().ifPresent(calls.binding()::bind);
            for (PossibleLoss loss : unsent()) {
                calls.onMetadata(LossOps.RECORD, loss);
                unsent.remove(loss.id());
                save();
            }
            for (String id : List.copyOf(withdrawn)) {
                calls.onMetadata(LossOps.CLEAR, new LossOps.Id(id));
                withdrawn.remove(id);
            }
        } catch (AdminException e) {
            if (e.kind() == AdminError.UNKNOWN_OPERATION) {
                withdrawn.clear(); // A leader of release 0.3 has stored none of them.
            }
            log.info("cannot update the possible losses in the metadata yet: {}", e.getMessage());
            dueNanos = System.nanoTime() + periods.reportRetry().toNanos();
        }
    }

    private boolean save() {
        try {
            if (unsent.isEmpty()) {
                Files.deleteIfExists(file);
                DurableFiles.syncDirectory(file.toAbsolutePath().getParent());
            } else {
                String json = AdminJson.write(new Stored(VERSION, unsent())).toString();
                DurableFiles.writeAtomically(file, StandardCharsets.UTF_8.encode(json));
            }
            return true;
        } catch (IOException e) {
            log.warn("cannot write {}: {}", file, e.getMessage());
            return false;
        }
    }
}
