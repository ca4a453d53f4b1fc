package io.quorate.failover.handover;

import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.slot.SlotCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Calls a shard's leader. It remembers the address, so that no search lengthens the pause of writes. Blocking; not thread-safe. */
final class ShardLeader {
    /** A standby that needs no longer than this for its backlog is close enough to stop writes. */
    private static final long CLOSE_NANOS = 500_000_000;

    private static final int MAX_ROUNDS = 10;
    private static final long REPORT_NANOS = 2_000_000_000;

    final ShardId id;
    private final ClusterCalls calls;
    private Optional<String> address = Optional.empty();

    ShardLeader(ClusterAdmin admin, ShardId id) {
        this.id = id;
        this.calls = NodeModules.calls(admin);
    }

    <Q, R> R call(AdminOperation<Q, R> operation, Q request) {
        return call(operation, request, calls.deadline());
    }

    <Q, R> R call(AdminOperation<Q, R> operation, Q request, long deadline) {
        return calls.eventually(deadline, "the leader of shard " + id, () -> {
            String leader =
                    address.orElseGet(() -> calls.locateLeader(id, List.of()).address());
            address = Optional.of(leader);
            try {
                return calls.call(leader, operation, request);
            } catch (AdminException e) {
                address = Optional.empty();
                throw switch (e.error()) {
                    case "UNKNOWN_OPERATION" ->
                        new AdminException(
                                "UNSUPPORTED",
                                "the leader of shard " + id + " runs release 0.2 or older; upgrade its nodes first",
                                e);
                    case "UNKNOWN_SHARD" -> new AdminException("NOT_LEADER", e.getMessage(), e);
                    default -> e;
                };
            }
        });
    }

    AdminException refusal(String why) {
        return new AdminException("REFUSED", "shard " + id + " " + why);
    }

    boolean exists() {
        return calls.shards(calls.deadline()).stream()
                .anyMatch(
                        record -> record.descriptor().shard().equals(id) && record.state() != ShardInfo.State.REMOVED);
    }

    LogState state() {
        return call(HandOverOps.STATE, new LogOps.Of(id));
    }

    /** Returns the state of a shard that can hand its writes over, and refuses any other. */
    LogState checkedState() {
        LogState state = state();
        if (state.obstacle().isPresent()) {
            throw refusal(state.obstacle().get());
        }
        if (state.featureLevel() < VersionSupport.EMBEDDING) {
            throw refusal("is at feature level " + state.featureLevel() + ", and this needs " + VersionSupport.EMBEDDING
                    + "; run 'quorate shards upgrade'");
        }
        return state;
    }

    /** Refuses the shards that cannot have a standby. */
    ReplicaStatus describe() {
        if (id.equals(ShardId.METADATA)) {
            throw refusal("holds the cluster's metadata, and can be neither split nor switched over");
        }
        ReplicaStatus leader = calls.awaitLeaderOrMaster(id, calls.deadline());
        if (leader.isMultiMaster()) {
            throw refusal(
                    "uses gossip, whose replicas cannot all stop taking writes at one point; this needs Raft or Paxos");
        }
        return leader;
    }

    List<String> addresses() {
        return describe().peers().stream()
                .filter(peer -> peer.role() == Role.VOTER)
                .map(Peer::address)
                .toList();
    }

    List<SlotInfo> slots() {
        return call(LogOps.SLOTS, new LogOps.Of(id)).slots();
    }

    /** Creates those of the slots whose names the shard does not have. */
    void ensure(List<SlotCommand> wanted) {
        List<String> present = slots().stream().map(SlotInfo::name).toList();
        wanted.stream()
                .filter(slot -> !present.contains(slot.slot()))
                .forEach(slot -> call(LogOps.CHANGE_SLOT, LogOps.SlotChange.of(id, slot)));
    }

    static SlotCommand copyOf(SlotInfo slot, String target) {
        return new SlotCommand(
                SlotCommand.Operation.CREATE,
                slot.name(),
                Lsn.ZERO,
                slot.maxBytes(),
                target,
                slot.awaited().orElse(false));
    }

    void demote() {
        call(LogOps.DEMOTE, new LogOps.Demote(id, Optional.empty(), Optional.empty()));
    }

    /** Lets a demoted shard take writes again, unless its log has changed since this state was read. */
    void resume(LogState seen) {
        try {
            if (seen.standby()) {
                inherit(seen, new Inheritance(List.of(), Optional.empty()));
            }
        } catch (AdminException e) {
            throw e.error().equals("INCOMPLETE")
                    ? new AdminException("CHANGED", "another command has changed the role of shard " + id, e)
                    : e;
        }
    }

    /** Tries to end the pause of writes after a failure, and returns that failure with what became of the shard. */
    AdminException undo(AdminException failure, Runnable steps) {
        try {
            steps.run();
            return new AdminException(
                    "FAILED",
                    failure.getMessage() + "; shard " + id + " takes writes again, and the command may be repeated",
                    failure);
        } catch (AdminException e) {
            return new AdminException(
                    "INDETERMINATE",
                    failure.getMessage() + "; shard " + id + " may take no writes until you repeat the command ("
                            + e.getMessage() + ")",
                    failure);
        }
    }

    /** Returns whether a promoted shard has the whole log of its predecessor. */
    static boolean continues(LogState successor, LogState predecessor) {
        LogHistory old = predecessor.timelines();
        return old.life() > 0
                && old.objectionTo(successor.timelines(), new Lsn(predecessor.lsn()))
                        .isEmpty();
    }

    void inherit(LogState predecessor, Inheritance inheritance) {
        call(
                HandOverOps.INHERIT,
                new HandOverOps.Inherit(id, predecessor.lsn(), predecessor.history(), inheritance.encode()));
    }

    void changeKeys(KeysCommand command) {
        call(HandOverOps.CHANGE_KEYS, new HandOverOps.ChangeKeys(id, command.encode()));
    }

    /** Waits until the standbys of these slots are close behind a shard that still takes writes. */
    void catchUp(List<String> names, Consumer<String> progress) {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            long began = System.nanoTime();
            awaitSent(names, state().lsn(), progress);
            if (System.nanoTime() - began < CLOSE_NANOS) {
                return;
            }
        }
    }

    /** Waits until the receivers of these slots have an entry, and reports how far they are. */
    void awaitSent(List<String> names, long lsn, Consumer<String> progress) {
        long deadline = calls.deadline();
        List<Long> before = List.of();
        while (true) {
            List<SlotInfo> lagging = Attempts.settled(
                    System.nanoTime() + REPORT_NANOS,
                    "the standbys",
                    () -> lagging(slots(), names, lsn),
                    List::isEmpty);
            if (lagging.isEmpty()) {
                return;
            }
            // While the state is copied, only the bytes grow.
            List<Long> now = lagging.stream()
                    .flatMap(slot -> slot.standby().stream())
                    .filter(it -> it.problem().isEmpty())
                    .map(it -> it.applied() == 0 ? it.sentBytes() : it.applied())
                    .toList();
            deadline = now.isEmpty() || now.equals(before) ? deadline : calls.afterProgress(deadline);
            before = now;
            if (ClusterCalls.remaining(deadline).isZero()) {
                throw new AdminException("BEHIND", describeLag(lagging, lsn));
            }
            progress.accept(describeLag(lagging, lsn));
        }
    }

    /** Waits until a fixed deadline for the receivers to have the last entry of a demoted shard. */
    void drain(List<String> names, long lsn, long deadline) {
        List<SlotInfo> lagging = Attempts.settled(
                deadline,
                "the last entries",
                () -> lagging(call(LogOps.SLOTS, new LogOps.Of(id), deadline).slots(), names, lsn),
                List::isEmpty);
        if (!lagging.isEmpty()) {
            throw new AdminException("BEHIND", describeLag(lagging, lsn));
        }
    }

    private List<SlotInfo> lagging(List<SlotInfo> slots, List<String> names, long lsn) {
        return names.stream()
                .map(name -> slots.stream()
                        .filter(slot -> slot.name().equals(name) && slot.isActive())
                        .findAny()
                        .orElseThrow(() -> refusal("has no active slot '" + name + "'; see 'quorate slots list'")))
                .filter(slot -> slot.standby().filter(it -> it.applied() >= lsn).isEmpty())
                .toList();
    }

    private static String describeLag(List<SlotInfo> slots, long lsn) {
        return slots.stream()
                .map(slot -> "'" + slot.name() + "' "
                        + slot.standby()
                                .map(it -> "has entry " + it.applied() + " of " + lsn + ", after " + it.sentBytes()
                                        + " bytes"
                                        + it.problem()
                                                .map(why -> " (" + why + ")")
                                                .orElse(""))
                                .orElse("has received nothing yet"))
                .collect(Collectors.joining("; "));
    }

    /** Refuses an archive that could not take the last entries while writes are stopped. */
    void checkArchive(SlotInfo slot) {
        Optional<String> problem = slot.isActive()
                ? slot.standby().filter(it -> it.failures() > 0).flatMap(AdminReplies.StandbyProgress::problem)
                : Optional.of("its slot is " + slot.condition());
        if (problem.isPresent()) {
            throw refusal("has an archive that receives nothing (" + problem.get()
                    + "); repair it, or run 'quorate archive stop'");
        }
    }
}
