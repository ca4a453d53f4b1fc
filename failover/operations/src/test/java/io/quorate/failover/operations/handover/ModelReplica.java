package io.quorate.failover.operations.handover;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.statemachine.node.lineage.core.Receiver;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** A shard of a model site: what the lineage reads of it, and what the rules know of it without asking the lineage. */
final class ModelReplica implements ShardView {
    /** The keys that clients send to a shard. */
    enum Range {
        ALL,
        LOW,
        HIGH;

        boolean has(String key) {
            return this == ALL || (this == LOW) == (key.compareTo(ModelSite.SPLIT_KEY) < 0);
        }

        boolean overlaps(Range other) {
            return this == ALL || other == ALL || this == other;
        }
    }

    final ModelSite site;
    final ShardId id;
    final Set<String> files = new TreeSet<>();
    Range range = Range.ALL;

    /** Whether it is an independent copy, or belongs to a foreign cluster. No client of the log uses either. */
    boolean isCopy;

    /** Whether it became a copy by the promotion of a detached standby. */
    boolean isDrill;

    /** Whether it is a standby that has heard a primary, and has not stood down since. */
    boolean waits;

    /** The number of the last promotion that its log went through; 0 if there was none. */
    int promotion;

    /** How many promotions there had been when it was last attached. */
    int attachedAfter;

    /** If its site has come back empty: the shards that had followed the lost one of its name, or had been followed by it. */
    Set<ModelReplica> successors = Set.of();

    /** The guard that it had before its present one, to which a recovery may return. */
    ShardGuard earlierGuard = ShardGuard.ABSENT;

    ModelReplica(ModelSite site, ShardId id) {
        this.site = site;
        this.id = id;
    }

    ModelShard shard() {
        return site.cluster.shards.get(id);
    }

    boolean exists() {
        return site.replicas.get(id) == this && !site.lost;
    }

    ShardGuard guard() {
        return shard().standing().guard();
    }

    Neighbors neighbors() {
        return site.lineage.neighborsOf(this);
    }

    /** Returns true if it would acknowledge a write. */
    boolean isPrimary() {
        return shard().isWritable()
                && !lacksLease()
                && site.lineage.refusal(this).isEmpty();
    }

    boolean servesClients() {
        return !isCopy && isPrimary();
    }

    boolean isStandby() {
        return !shard().isWritable() && !shard().isSealed();
    }

    boolean isFormerPrimary() {
        return isStandby() && shard().standing().fork().isPresent();
    }

    void demote(LogHistory successor) {
        shard().demote(new LogOps.Demote(id, Optional.empty(), Optional.of(successor.encode())));
    }

    Receiver receiverOf(ModelShard.Slot slot) {
        ShipTarget target = slot.target.orElseThrow();
        return new Receiver(target.shard().orElse(id), target.addresses());
    }

    Receiver asReceiver() {
        return new Receiver(id, site.addresses());
    }

    Optional<ModelShard.Slot> slotTo(ModelReplica standby) {
        return shard().slots.values().stream()
                .filter(slot -> receiverOf(slot).equals(standby.asReceiver()))
                .findAny();
    }

    @Override
    public FamilyMember member() {
        return FamilyMember.of(shard().descriptor, shard().standing());
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public boolean hasLeader() {
        return true;
    }

    @Override
    public boolean lacksLease() {
        return guard().needsLease() && !site.sites.arbiter.grantsLease(this);
    }

    @Override
    public boolean hearsPrimary() {
        return site.sites.isFed(this);
    }

    @Override
    public int voters() {
        return 1;
    }

    @Override
    public boolean hasFiles() {
        return !files.isEmpty();
    }

    @Override
    public Set<String> slots() {
        return shard().slots.keySet();
    }

    @Override
    public List<Receiver> receivers() {
        return shard().slots.values().stream().map(this::receiverOf).toList();
    }

    @Override
    public Optional<UUID> newSecret() {
        return Optional.of(new UUID(7, site.now().wallMillis()));
    }

    @Override
    public String toString() {
        return site + "/" + id;
    }
}
