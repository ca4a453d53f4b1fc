package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.ModelShard.Guard;
import io.quorate.failover.operations.handover.ModelShard.Slot;
import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.slot.SlotCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Two model clusters, with virtual time and what happens without a procedure: shipping, removals and leases. */
final class ModelWorld {
    static final long TICK_NANOS = 20_000_000;
    static final String STANDBY = "standby";

    final SplittableRandom random;
    final ModelCluster home = new ModelCluster(1);
    final ModelCluster remote = new ModelCluster(2);
    final List<ModelCluster> clusters = List.of(home, remote);
    long nowNanos;

    ModelWorld(long seed) {
        this.random = new SplittableRandom(seed);
    }

    boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    ModelCluster other(ModelCluster cluster) {
        return cluster == home ? remote : home;
    }

    /** Returns the shards that are not deleted yet. */
    List<ModelShard> shards() {
        List<ModelShard> live = new ArrayList<>();
        for (ModelCluster cluster : clusters) {
            for (ModelShard shard : cluster.shards.values()) {
                if (shard.state != State.REMOVED) {
                    live.add(shard);
                }
            }
        }
        return live;
    }

    static void addSlot(ModelShard shard, String name, String target) {
        shard.changeSlot(new SlotCommand(SlotCommand.Operation.CREATE, name, Lsn.ZERO, 0, target, false));
    }

    void attachStandby(ShardId shard) {
        remote.create(shard, true);
        addSlot(
                home.get(shard),
                STANDBY,
                new ShipTarget(List.of(remote.address), Optional.empty(), Compression.NONE).toString());
    }

    Optional<ModelShard> receiverOf(ModelShard sender, Slot slot) {
        ShipTarget target = slot.target.orElseThrow();
        return (target.addresses().contains(home.address) ? home : remote)
                .find(target.shard().orElse(sender.id));
    }

    /** Lets time pass. Unless the world is calm, senders are slow, and links fail for a while. */
    void tick(boolean calm) {
        nowNanos += TICK_NANOS;
        for (ModelShard shard : shards()) {
            for (Slot slot : List.copyOf(shard.slots.values())) {
                if (!calm && oneIn(150)) {
                    slot.cutUntilNanos = nowNanos + random.nextInt(60) * TICK_NANOS;
                }
                if (calm || slot.cutUntilNanos <= nowNanos && oneIn(2)) {
                    ship(shard, slot, calm ? shard.entries.size() : 1 + random.nextInt(8));
                }
            }
            if (shard.state == State.REMOVING && (calm || oneIn(4))) {
                shard.state = State.REMOVED;
            }
        }
    }

    private void ship(ModelShard sender, Slot slot, int most) {
        if (slot.target.isEmpty()) {
            slot.applied = sender.entries.size();
            return;
        }
        Optional<ModelShard> receiver = receiverOf(sender, slot);
        slot.problem = receiver.isEmpty()
                ? Optional.of("there is no such shard")
                : receiver.get().follow(sender, most);
        if (slot.problem.isEmpty()) {
            slot.applied = receiver.get().entries.size();
        }
    }

    private Optional<ModelShard> counterpart(ModelShard shard) {
        return (home.shards.get(shard.id) == shard ? remote : home).find(shard.id);
    }

    boolean hasArbiterProblem(ModelShard shard) {
        Guard wanted = shard.guard == Guard.LEASED ? Guard.WATCHING : Guard.LEASED;
        return shard.guard != Guard.NONE
                && counterpart(shard).filter(other -> other.guard == wanted).isEmpty();
    }

    void setArbiter(ModelShard primary) {
        ModelShard standby = counterpart(primary).orElseThrow();
        if (!primary.isWritable() || standby.isWritable() || !primary.slots.containsKey(STANDBY)) {
            throw ModelShard.refused("an arbiter needs a primary and its standby");
        }
        primary.guard = Guard.LEASED;
        standby.guard = Guard.WATCHING;
    }

    /** A primary needs only its arbiter's answer, so its standby may miss the release. */
    void removeArbiter(ModelShard shard, int untilTimeline) {
        if (shard.history().life() > untilTimeline) {
            return;
        }
        if (shard.guard == Guard.LEASED && !oneIn(4)) {
            counterpart(shard)
                    .filter(other -> other.guard == Guard.WATCHING)
                    .ifPresent(other -> other.guard = Guard.NONE);
        }
        shard.guard = Guard.NONE;
    }
}
