package io.quorate.failover.operations.handover;

import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.slot.SlotCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;

/** A cluster's metadata and shards. It answers admin operations as {@code ClusterOperations} and {@code RouteOperations} do. */
final class ModelCluster {
    /** The size that every shard reports, but for the halves of a split. */
    static final long COPY_BYTES = 10 << 20;

    final String address;
    final Map<ShardId, ModelShard> shards = new TreeMap<>();
    final Map<String, Route> routes = new TreeMap<>();
    final Map<ShardId, HandOverPlan> plans = new TreeMap<>();

    /** False for shards below feature level 10, as far as their demotions go. */
    boolean hasTickets = true;

    /** What every node reports. */
    LongSupplier freeBytes = () -> 1L << 40;

    long downUntilNanos;

    final ClusterId id;

    ModelCluster(int number) {
        this(number, 1);
    }

    /** @param incarnation tells apart the clusters that have had this address */
    ModelCluster(int number, int incarnation) {
        this.id = new ClusterId(new UUID(incarnation, number));
        this.address = "site" + number + ":7000";
    }

    Peer peer(String node, Role role) {
        return new Peer(new PeerId(new NodeId(node), new Incarnation(1)), address, role);
    }

    Optional<ModelShard> find(ShardId name) {
        return Optional.ofNullable(shards.get(name)).filter(shard -> shard.state != State.REMOVED);
    }

    ModelShard get(ShardId name) {
        return find(name).orElseThrow(() -> new AdminException("UNKNOWN_SHARD", "there is no shard " + name));
    }

    void create(ShardOps.Create request) {
        if (find(request.shard()).isEmpty()) {
            request.halfOf().ifPresent(split -> split.checkRuns(Optional.ofNullable(plans.get(split.shard()))));
        }
        create(request.shard(), request.standby());
    }

    ModelShard create(ShardId name, boolean standby) {
        ModelShard known = shards.get(name);
        if (known != null && known.state == State.REMOVING) {
            throw new AdminException("REMOVING", "shard " + name + " is being removed; wait for it");
        }
        if (known == null || known.state == State.REMOVED) {
            long generation = known == null ? 1 : known.descriptor.generation().value() + 1;
            List<Peer> voters = List.of(peer("n1", Role.VOTER));
            shards.put(
                    name,
                    new ModelShard(
                            new ShardDescriptor(
                                    id, name, new Generation(generation), "kv", 1, standby, voters, Consensus.RAFT),
                            hasTickets));
        }
        return shards.get(name);
    }

    List<ShardRecord> records() {
        return shards.values().stream()
                .map(shard -> new ShardRecord(shard.descriptor, shard.state, Set.of()))
                .toList();
    }

    /** Returns null for the replies that no procedure reads. */
    Object answer(ShardId shard, AdminOperation<?, ?> operation, Object request) {
        if (shard.equals(ShardId.METADATA)) {
            return onMetadata(operation, request);
        }
        ModelShard leader = get(shard);
        if (operation == HandOverOps.STATE) {
            return leader.logState();
        } else if (operation == LogOps.SLOTS) {
            return new LogOps.Slots(
                    leader.slots.values().stream().map(ModelShard.Slot::info).toList());
        } else if (request instanceof LogOps.SlotChange it) {
            SlotCommand.Operation kind = SlotCommand.Operation.valueOf(it.operation());
            leader.changeSlot(new SlotCommand(kind, it.slot(), it.lsn(), it.maxBytes(), it.target(), it.awaited()));
        } else if (request instanceof LogOps.Demote demote) {
            leader.demote(demote);
        } else if (request instanceof HandOverOps.Demotion demotion) {
            leader.demote(demotion);
        } else if (request instanceof HandOverOps.Inherit inherit) {
            leader.inherit(inherit);
        } else if (operation == HandOverOps.CHANGE_KEYS) {
            leader.dropForeignKeys();
        } else {
            throw new AssertionError("unhandled: " + operation);
        }
        return null;
    }

    private Object onMetadata(AdminOperation<?, ?> operation, Object request) {
        if (operation == HandOverOps.PLAN) {
            return new HandOverOps.Stored(Optional.ofNullable(plans.get(((LogOps.Of) request).shard())));
        } else if (request instanceof HandOverOps.Swap swap) {
            return new HandOverOps.Stored(Optional.ofNullable(plans.compute(
                    swap.shard(),
                    (name, stored) -> Optional.ofNullable(stored).equals(swap.expected())
                            ? swap.next().orElse(null)
                            : stored)));
        } else if (operation == ShardOps.ROUTES) {
            return new ShardOps.Routes(0, Map.copyOf(routes), Map.of());
        } else if (request instanceof ShardOps.Reroute change) {
            reroute(change);
        } else if (operation == ShardOps.REMOVE) {
            remove((ShardOps.Name) request);
        } else if (!(request instanceof ShardOps.Create create && create.dryRun())) {
            throw new AssertionError("unhandled: " + operation);
        }
        return null;
    }

    private void reroute(ShardOps.Reroute change) {
        Optional<Route> present = Optional.ofNullable(routes.get(change.name()));
        if (!present.equals(change.after()) && !present.equals(change.last())) {
            throw new AdminException("CHANGED", "route " + change.name() + " was changed meanwhile");
        }
        routes.put(change.name(), change.after().orElseThrow());
    }

    private void remove(ShardOps.Name name) {
        ModelShard shard = shards.get(new ShardId(name.shard()));
        if (shard.state == State.ACTIVE) {
            if (name.group()
                    .filter(group -> !group.equals(shard.descriptor.groupId()))
                    .isPresent()) {
                throw new AdminException("CHANGED", "another command has created shard " + shard.id + " again");
            }
            shard.state = State.REMOVING;
        }
    }
}
