package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.ship.ArchiveTarget;
import io.quorate.topology.ClusterId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the metadata when a shard that this node leads stops being a primary while it has an archive, and when it is archived again.
 * It makes one call for each such change. One thread uses it.
 */
public final class EndedArchives {
    private static final Logger log = LoggerFactory.getLogger(EndedArchives.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final String address;
    private final AdminConnector connector;

    /** By shard. The note of an end stays here until it is stored, even if the slot is gone by then. */
    private final Map<String, ProtectionLapses.EndedArchive> unsent = new TreeMap<>();

    private Set<ProtectionLapses.EndedArchive> seen = Set.of();
    private long dueNanos = System.nanoTime();

    public EndedArchives(String address, AdminConnector connector) {
        this.address = address;
        this.connector = connector;
    }

    public void poll(ClusterId cluster, ShardHost host) {
        Set<ProtectionLapses.EndedArchive> now = host.served().active().stream()
                .flatMap(shard -> noteOf(shard).stream())
                .collect(Collectors.toSet());
        now.stream().filter(note -> !seen.contains(note)).forEach(note -> unsent.put(note.shard(), note));
        seen = now;
        // A late withdrawal from a former leader would delete the note of a demotion that has happened since.
        unsent.values().removeIf(note -> note.place().isEmpty() && !now.contains(note));
        if (unsent.isEmpty() || System.nanoTime() - dueNanos < 0) {
            return;
        }
        List<String> contacts = Stream.concat(Stream.of(address), host.addresses().addresses().stream())
                .distinct()
                .toList();
        try (ClusterCalls calls = connector.open(contacts, TIMEOUT, log::debug)) {
            calls.binding().bind(cluster);
            for (ProtectionLapses.EndedArchive note : List.copyOf(unsent.values())) {
                note.send(calls);
                unsent.remove(note.shard());
            }
        } catch (AdminException e) {
            log.info(
                    "[{}] cannot tell the metadata about the archives of {} yet: {}",
                    address,
                    unsent.keySet(),
                    e.getMessage());
            dueNanos = System.nanoTime() + host.periods().reportRetry().toNanos();
        }
    }

    private static Optional<ProtectionLapses.EndedArchive> noteOf(HostedShard shard) {
        return shard.slots().stream()
                .map(status -> status.slot().target())
                .filter(ArchiveTarget::isOne)
                .findFirst()
                .filter(target -> shard.status().leads())
                .map(target -> new ProtectionLapses.EndedArchive(
                        shard.descriptor().shard().value(),
                        shard.shipping().standing().standby()
                                ? ArchiveTarget.parse(target).place()
                                : ""));
    }
}
