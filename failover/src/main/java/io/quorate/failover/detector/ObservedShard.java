package io.quorate.failover.detector;

import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What the replicas of one shard have said, and the state of each member. */
final class ObservedShard {
    /** A replica is also halted or missing for a moment while it is created, reopened or removed. */
    private static final int FAIL_FACTOR = 3;

    /**
     * All that a replica's state takes from its node.
     *
     * @param reports whether its monitor answers, so that its list of replicas is current
     */
    record Host(Health state, boolean reports) {}

    private final ShardId shard;
    private final HealthSettings settings;
    private final Map<PeerId, ReplicaVitals> reported = new TreeMap<>();
    private Map<PeerId, Tracked> members = Map.of();
    private Generation generation = Generation.FIRST;
    private boolean settled;

    ObservedShard(ShardId shard, HealthSettings settings) {
        this.shard = shard;
        this.settings = settings;
    }

    /** Returns whether this is news. */
    boolean put(PeerId peer, ReplicaVitals replica) {
        return !replica.equals(reported.put(peer, replica));
    }

    void remove(PeerId peer) {
        reported.remove(peer);
    }

    boolean isEmpty() {
        return reported.isEmpty();
    }

    /** Returns whether the last assessment holds until a replica or a node changes. */
    boolean isSettled() {
        return settled;
    }

    ShardAssessment assess(Map<PeerId, Host> hosts, long now, List<HealthEvent> events) {
        PeerId source = mostCurrent(hosts);
        ReplicaVitals view = reported.get(source);
        if (!view.generation().equals(generation)) {
            generation = view.generation();
            members = Map.of();
        }
        boolean current = hosts.get(source).reports();
        Optional<PeerId> leader = Optional.of(source).filter(peer -> current && leads(peer));
        Map<PeerId, Tracked> next = new HashMap<>();
        List<ReplicaAssessment> replicas = new ArrayList<>();
        settled = true;
        for (Peer member : view.members()) {
            PeerId id = member.id();
            Tracked tracked = members.containsKey(id) ? members.get(id) : new Tracked(id, now);
            next.put(id, tracked);
            Optional<Host> host = Optional.ofNullable(hosts.get(id));
            Optional<ReplicaVitals> own = Optional.ofNullable(reported.get(id))
                    .filter(replica -> replica.generation().equals(generation));
            if (host.filter(Host::reports).isPresent()) {
                tracked.own.update(
                        own.map(replica -> symptom(replica, leader.isPresent())).orElseGet(() -> missing(current)),
                        now);
                settled &= tracked.own.isSettled();
            }
            replicas.add(new ReplicaAssessment(
                    member,
                    tracked.combine(host, now, events),
                    own.map(ReplicaVitals::lagEntries).orElse(0L),
                    own.filter(ReplicaVitals::receivesCheckpoint).isPresent()));
        }
        members = next;
        return new ShardAssessment(shard, generation, leader, replicas);
    }

    /** An epoch counts first if it has a leader, because a lone candidate may raise its own without limit. */
    private PeerId mostCurrent(Map<PeerId, Host> hosts) {
        return Collections.max(
                reported.keySet(),
                Comparator.comparing((PeerId peer) -> reported.get(peer).generation())
                        .thenComparing(peer -> !reported.get(peer).members().isEmpty())
                        .thenComparing(peer -> hosts.get(peer).reports())
                        .thenComparing(peer -> reported.get(peer).leader().isPresent())
                        .thenComparingLong(peer -> reported.get(peer).epoch())
                        .thenComparing(this::leads)
                        .thenComparingLong(peer -> -reported.get(peer).lagEntries()));
    }

    private boolean leads(PeerId peer) {
        return reported.get(peer).leader().filter(peer::equals).isPresent();
    }

    /** If only silent nodes have named the shard, it may have been removed since. */
    private static Symptom missing(boolean membersAreCurrent) {
        return membersAreCurrent
                ? Symptom.failed(HealthCause.MISSING, "it is a member, but its node does not serve it")
                : Symptom.NOT_OBSERVED;
    }

    private static Symptom symptom(ReplicaVitals replica, boolean shardHasLeader) {
        if (replica.receivesCheckpoint()) { // which also repairs a halted replica
            return Symptom.degraded(HealthCause.LAGGING, "it receives a checkpoint");
        }
        if (replica.halted()) {
            return Symptom.failed(HealthCause.HALTED, replica.problem());
        }
        if (!replica.problem().isEmpty()) {
            return Symptom.degraded(HealthCause.PROBLEM, replica.problem());
        }
        if (replica.lagEntries() > LogStatus.MAX_LAG_ENTRIES) {
            return Symptom.degraded(HealthCause.LAGGING, "it is at least " + replica.lagEntries() + " entries behind");
        }
        return shardHasLeader && replica.leader().isEmpty()
                ? Symptom.degraded(HealthCause.NO_LEADER, "it does not hear from the leader")
                : Symptom.NONE;
    }

    /** One member's own state, and that state combined with its node's. */
    private final class Tracked {
        private final PeerId peer;
        private final Hysteresis own;
        private Assessment combined;
        private Health announced = Health.HEALTHY;

        Tracked(PeerId peer, long now) {
            this.peer = peer;
            own = new Hysteresis(settings, FAIL_FACTOR * settings.degradeAfter().toMillis(), now);
            combined = own.current();
        }

        Assessment combine(Optional<Host> host, long now, List<HealthEvent> events) {
            combined = host.map(node -> limitedBy(node.state()))
                    .orElse(Symptom.NOT_OBSERVED)
                    .after(combined, now);
            if (combined.cause() != HealthCause.NODE
                    && combined.state() != Health.UNKNOWN
                    && combined.state() != announced) {
                events.add(new HealthEvent(peer, Optional.of(shard), announced, combined));
                announced = combined.state();
            }
            return combined;
        }

        private Symptom limitedBy(Health node) {
            if (node == Health.HEALTHY
                    || node == Health.DEGRADED && own.current().state() != Health.HEALTHY) {
                return Symptom.of(own.current());
            }
            return new Symptom(node, HealthCause.NODE, "the state of its node is " + node);
        }
    }
}
