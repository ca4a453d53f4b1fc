package io.quorate.failover.handover;

import io.quorate.failover.handover.ModelShard.Slot;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.lineage.ModelLineage;
import io.quorate.statemachine.lineage.ModelLineage.Replica;
import io.quorate.statemachine.lineage.Side;
import io.quorate.statemachine.node.ops.ModelLapses;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.slot.Slot.Condition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** A model cluster with one shard, its lineage, and all that is lost together with it. */
final class ModelSite {
    static final ShardId SHARD = new ShardId("s");

    /** A finding, of which the operator reads only the steps. */
    record Finding(ModelSite site, String subject, List<NextAction> actions) {}

    final ModelCluster cluster;
    final ModelLineage lineage;
    final Set<String> files = new TreeSet<>();
    final List<PossibleLoss> losses = new ArrayList<>();
    /** The keys in saved files and in replicas that are set aside. */
    final Set<String> kept = new HashSet<>();

    final Set<ModelSite> cutOffFrom = new HashSet<>();
    boolean up = true;
    boolean lost;
    /** Whether its shard is an independent copy, which no client uses. */
    boolean isCopy;

    /** Whether it became a copy by the promotion of a detached standby. */
    boolean isDrill;

    private long removedUpTo;

    ModelSite(int number, LongSupplier clock) {
        this.cluster = new ModelCluster(number);
        this.lineage = new ModelLineage(new Side(cluster.id, SHARD), cluster.address, clock);
        cluster.routes.put("r", new KeyRanges(List.of(new KeyRanges.Range("", "", SHARD))));
    }

    Optional<ModelShard> shard() {
        return cluster.find(SHARD);
    }

    /** Returns the shard and its halves. */
    List<ModelShard> shards() {
        return cluster.shards.keySet().stream()
                .flatMap(name -> cluster.find(name).stream())
                .toList();
    }

    boolean wasSplit() {
        return cluster.shards.size() > 1;
    }

    boolean reaches(ModelSite other) {
        return up && other.up && !cutOffFrom.contains(other);
    }

    Replica replica() {
        ModelShard shard = shard().orElseThrow();
        Map<String, ShipTarget> slots = new TreeMap<>();
        shard.slots.forEach((name, slot) -> slots.put(name, slot.target.orElseThrow()));
        return new Replica(shard.descriptor, shard.standing(), slots, !files.isEmpty());
    }

    boolean isPrimary() {
        return shard().filter(ModelShard::isWritable).isPresent() && !lineage.isFenced(replica());
    }

    boolean isStandby() {
        return shard().filter(shard -> !shard.isWritable() && !shard.isSealed()).isPresent();
    }

    boolean servesHalves() {
        return shards().stream().anyMatch(half -> half.isWritable() && lineage.isHalf(half.history()));
    }

    /** Returns the shards that take the clients' writes. */
    List<ModelShard> writable() {
        return isCopy
                ? List.of()
                : shards().stream()
                        .filter(shard -> shard.id.equals(SHARD) ? isPrimary() : shard.isWritable())
                        .toList();
    }

    /** Does the periodic work of the lineage. */
    void tick() {
        lineage.recordRemoval(removedUpTo);
        lineage.recordLosses(losses);
        if (shard().filter(shard -> shard.history().life() > 0).isPresent()) {
            lineage.record(replica());
            lineage.obey(replica()).ifPresent(this::demote);
            losses.addAll(lineage.takeDueLosses(replica()));
        }
    }

    void demote(LogHistory successor) {
        shard().orElseThrow().demote(new LogOps.Demote(SHARD, Optional.empty(), Optional.of(successor.encode())));
    }

    void remove() {
        ModelShard shard = shard().orElseThrow();
        lineage.record(replica());
        shard.state = ShardInfo.State.REMOVED;
        removedUpTo = shard.descriptor.generation().created().value();
        files.clear();
        isCopy = false;
        isDrill = false;
        tick();
    }

    /**
     * Returns what its status reports.
     *
     * @param rivals the watched sides that take writes
     * @param isFed whether a primary ships to it
     */
    List<Finding> findings(List<ModelSite> rivals, boolean isFed) {
        List<Finding> findings = new ArrayList<>();
        losses.forEach(loss -> findings.add(new Finding(this, loss.id(), ModelLapses.ofLoss(loss))));
        rivals.stream()
                .filter(rival -> isPrimary() || servesHalves())
                .map(rival -> lineage.ofRival(rival.lineage))
                .forEach(
                        finding -> findings.add(new Finding(this, finding.code().toString(), finding.actions())));
        if (shard().isEmpty()) {
            return findings;
        }
        Replica replica = replica();
        lineage.findings(replica, !rivals.isEmpty()).stream()
                .filter(finding -> finding.severity() != ClusterFinding.Severity.NOTICE)
                .forEach(
                        finding -> findings.add(new Finding(this, finding.code().toString(), finding.actions())));
        if (replica.standing().succeeded()) {
            return findings;
        }
        if (replica.standing().fork().isPresent()) {
            findings.add(new Finding(
                    this,
                    "replaced",
                    ModelLapses.ofFormerPrimary(SHARD, replica.standing().guard(), lineage.successorOf(replica))));
            return findings;
        }
        if (lineage.isAttached(replica) && !isFed) {
            findings.add(new Finding(this, "silent", ModelLapses.ofSilence(SHARD)));
        }
        for (Slot slot : shard().orElseThrow().slots.values()) {
            if (slot.invalidated || slot.problem.isPresent()) {
                Condition condition = slot.invalidated ? Condition.INVALIDATED : Condition.ACTIVE;
                findings.add(new Finding(
                        this, "slot", ModelLapses.ofSlot(SHARD, isStandby(), slot.command.slot(), condition)));
            }
        }
        return findings;
    }

    @Override
    public String toString() {
        return cluster.address.substring(0, cluster.address.indexOf(':'));
    }
}
