package io.quorate.bench.quorate;

import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.status.MetadataCopy;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts elections by polling the nodes. An election is a rise of a shard's Raft term or Paxos epoch, so pre-votes and lost Paxos ballots
 * do not count.
 */
final class ElectionCount implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ElectionCount.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The cheapest status that lists all replicas. No metadata is newer than this revision, so none is sent. */
    private static final StatusRequest BRIEF =
            new StatusRequest(Optional.empty(), Optional.of(new MetadataCopy.Revision(Long.MAX_VALUE, 0)));

    private final AdminClient client = new AdminClient(Optional.empty());
    private final List<String> addresses;
    private final Map<ShardId, Long> first = new ConcurrentHashMap<>();
    private final Map<ShardId, Long> latest = new ConcurrentHashMap<>();
    private final Map<ShardId, Long> ledAtNanos = new ConcurrentHashMap<>();

    ElectionCount(List<String> addresses) {
        this.addresses = List.copyOf(addresses);
    }

    /** Starts counting from the present terms and epochs. */
    void begin() {
        poll();
        if (latest.isEmpty()) {
            throw new ProcessFailedException("no node reported its shards within " + TIMEOUT.toSeconds() + " s");
        }
        first.putAll(latest);
        ledAtNanos.clear();
    }

    /** Asks each node. The last answer of a node that does not answer stays in force. */
    void poll() {
        for (String address : addresses) {
            try {
                client.call(address, StatusRequest.STATUS, BRIEF, TIMEOUT)
                        .shards()
                        .forEach(this::note);
            } catch (AdminException e) {
                log.debug("{} gave no status", address, e);
            }
        }
    }

    private void note(ReplicaStatus replica) {
        latest.merge(replica.shard(), replica.epoch(), Math::max);
        if (replica.leads() && !replica.catchingUp()) {
            ledAtNanos.putIfAbsent(replica.shard(), System.nanoTime());
        }
    }

    long of(ShardId shard) {
        return latest.getOrDefault(shard, 0L) - first.getOrDefault(shard, 0L);
    }

    /** Returns when a poll first found a leader that had applied all earlier entries, by {@link System#nanoTime}. */
    Optional<Long> ledAtNanos(ShardId shard) {
        return Optional.ofNullable(ledAtNanos.get(shard));
    }

    @Override
    public void close() {
        client.close();
    }
}
