package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.ClusterId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the replicas that this node has set aside to the metadata, and makes no call while there are none. It repeats the reports,
 * because a recovery of the metadata may lose them. One thread at a time uses it.
 */
public final class SalvageReports {
    private static final Logger log = LoggerFactory.getLogger(SalvageReports.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REPEAT = Duration.ofMinutes(5);

    private final SetAsideDirectory directory;
    private final String address;
    private final List<String> seeds;
    private final AdminConnector connector;
    private final Periods periods;
    private final Set<String> contacts = new TreeSet<>();
    private Set<String> tried = Set.of();
    private final Set<String> reported = new HashSet<>();
    private long dueNanos;

    public SalvageReports(
            SetAsideDirectory directory,
            String address,
            List<String> seeds,
            AdminConnector connector,
            Periods periods) {
        this.periods = periods;
        this.directory = directory;
        this.address = address;
        this.seeds = List.copyOf(seeds);
        this.connector = connector;
    }

    /** Sends the reports if one is new, or if they are due again, and withdraws those of discarded replicas. */
    public void poll(ClusterId cluster) {
        Set<String> ids = Set.copyOf(directory.ids());
        if (ids.isEmpty() && reported.isEmpty() || tried.equals(ids) && System.nanoTime() - dueNanos < 0) {
            return;
        }
        tried = ids;
        List<SetAsideDirectory.Manifest> manifests = directory.manifests();
        if (!manifests.isEmpty()) {
            contacts.clear();
        }
        contacts.addAll(seeds);
        contacts.add(address);
        manifests.forEach(manifest -> contacts.addAll(manifest.contacts()));
        try (ClusterCalls calls = connector.open(List.copyOf(contacts), TIMEOUT, log::debug)) {
            calls.binding().bind(cluster);
            manifests.forEach(manifest -> report(calls, manifest.replica()));
            for (String id : List.copyOf(reported)) {
                if (!directory.holds(id)) {
                    calls.onMetadata(SalvageOperations.FORGET, new SalvageOperations.Request(id, 0));
                    reported.remove(id);
                }
            }
            dueNanos = System.nanoTime() + REPEAT.toNanos();
        } catch (AdminException e) {
            log.info("[{}] cannot report its set-aside replicas to the cluster yet: {}", address, e.getMessage());
            dueNanos = System.nanoTime() + periods.reportRetry().toNanos();
        }
    }

    private void report(ClusterCalls calls, SetAsideReplica replica) {
        reported.add(replica.id());
        calls.onMetadata(SalvageOperations.REPORT, new SalvageOperations.Report(replica, address));
    }
}
