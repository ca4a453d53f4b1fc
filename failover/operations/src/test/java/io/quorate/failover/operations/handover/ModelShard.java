package io.quorate.failover.operations.handover;

import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.StandbyProgress;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.LateDemotion;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.DemotionTicket;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.SlotCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A shard as one linearizable log. The real {@link FollowedLog} decides about demotions, seals and promotions, and the rest follows
 * {@code BatchSequencer}, {@code HandOverOperations} and {@code StandbyOperations}.
 */
final class ModelShard {
    /** The shard's part in an arbiter's terms. */
    enum Guard {
        NONE,
        LEASED,
        WATCHING
    }

    /** A slot, with what the leader last heard from its receiver. */
    static final class Slot {
        final SlotCommand command;
        /** Empty for a reader or an archive. */
        final Optional<ShipTarget> target;

        long applied;
        Optional<String> problem = Optional.empty();
        long cutUntilNanos;
        boolean invalidated;
        /** Whether the sender has introduced itself since its last connection. */
        boolean introduced;

        int introducedInTimeline;

        /** The last entry of its shard when it was created. */
        long createdAt;

        Slot(SlotCommand command) {
            this.command = command;
            this.target = command.target().isEmpty() || isArchive()
                    ? Optional.empty()
                    : Optional.of(ShipTarget.parse(command.target()));
        }

        boolean isArchive() {
            return ArchiveTarget.isOne(command.target());
        }

        SlotInfo info() {
            Optional<StandbyProgress> progress = Optional.of(
                            new StandbyProgress(applied, 0, 0, Optional.empty(), applied, 0, problem))
                    .filter(any -> !command.target().isEmpty());
            return new SlotInfo(
                    command.slot(),
                    invalidated ? "invalidated" : "active",
                    applied,
                    0,
                    0,
                    0,
                    command.target(),
                    Optional.of(false),
                    progress);
        }
    }

    private static final LogRecord ANY_RECORD = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("any"));
    private static final String NO_KEY = "";

    final ShardId id;
    final ShardDescriptor descriptor;
    final List<Peer> peers;
    final Map<String, Slot> slots = new TreeMap<>();
    /** The key that each entry wrote. */
    final List<String> entries = new ArrayList<>();

    final Set<String> rows = new HashSet<>();
    State state = State.ACTIVE;
    Guard guard = Guard.NONE;

    private final FollowedLog log;
    private final UUID group;
    private final boolean hasTickets;
    private OwnedKeys keys = OwnedKeys.ALL;

    ModelShard(ShardDescriptor descriptor, boolean hasTickets) {
        this(
                descriptor,
                hasTickets,
                descriptor.standby() ? FollowedLog.standby() : FollowedLog.primary(descriptor.groupId()));
    }

    private ModelShard(ShardDescriptor descriptor, boolean hasTickets, FollowedLog log) {
        this.hasTickets = hasTickets;
        this.id = descriptor.shard();
        this.descriptor = descriptor;
        this.peers = new ArrayList<>(descriptor.peers());
        this.group = descriptor.groupId();
        this.log = log;
    }

    /** Returns what a recovery makes of it: the next generation, with the first entries and with invalidated slots. */
    ModelShard recovered(int kept) {
        log.forgetLastChecksum();
        ModelShard next = new ModelShard(
                new ShardDescriptor(
                        descriptor.cluster(),
                        id,
                        descriptor.generation().recovered(),
                        "kv",
                        1,
                        descriptor.standby(),
                        peers,
                        Consensus.RAFT),
                hasTickets,
                FollowedLog.load(log.drainChange().orElseThrow()));
        entries.subList(0, kept).forEach(next::write);
        next.log.recovered(next.group, new Lsn(kept));
        slots.forEach(
                (name, slot) -> next.slots.computeIfAbsent(name, any -> new Slot(slot.command)).invalidated = true);
        return next;
    }

    FollowedLog.Standing standing() {
        return log.standing();
    }

    Optional<Rejected> changeGuard(ShardGuard next) {
        return log.changeGuard(new ShardGuard.Swap(standing().guard(), next));
    }

    boolean isWritable() {
        return state != State.REMOVED && !log.isStandby();
    }

    boolean isSealed() {
        return log.standing().succeeded();
    }

    boolean owns(String key) {
        return keys.isAll() || keys.otherOwner(Bytes.utf8(key)).isEmpty();
    }

    void write(String key) {
        entries.add(key);
        rows.add(key);
    }

    LogHistory history() {
        return log.standing().history();
    }

    LogState logState() {
        FollowedLog.Standing standing = log.standing();
        return new LogState(
                entries.size(),
                history().encode(),
                standing.standby(),
                standing.fork().isPresent(),
                standing.succeeded(),
                guard != Guard.NONE,
                VersionSupport.OWNERSHIP,
                0,
                0,
                Optional.empty(),
                Optional.of(keys).filter(it -> !it.isAll()).map(OwnedKeys::encode),
                Optional.of(standing.ticket().encode()).filter(any -> hasTickets),
                Optional.empty(),
                Optional.empty());
    }

    boolean mayBeDemotedLate() {
        return LateDemotion.isPossible(
                descriptor, log.standing(), hasTickets ? VersionSupport.OWNERSHIP : VersionSupport.EMBEDDING);
    }

    void demote(HandOverOps.Demotion request) {
        log.demote(new DemotionTicket.Command(DemotionTicket.decode(request.ticket()), request.cancels()).encode())
                .ifPresent(rejected -> {
                    throw new AdminException("CHANGED", rejected.message());
                });
    }

    void demote(LogOps.Demote request) {
        Bytes payload = request.successor()
                .map(successor -> FollowedLog.succession(
                        LogHistory.decode(successor), request.forGood().orElse(false)))
                .orElse(Bytes.EMPTY);
        log.demote(payload).ifPresent(rejected -> {
            throw refused(rejected.message());
        });
    }

    void inherit(HandOverOps.Inherit request) {
        if (log.isStandby()
                && (entries.size() != request.lsn() || !history().encode().equals(request.history()))) {
            throw new AdminException("INCOMPLETE", "standby " + id + " ends with another entry");
        }
        promote(Inheritance.decode(request.inheritance()));
    }

    void promote(Inheritance inheritance) {
        promote(inheritance, false);
    }

    /** @param besides whether it is restored, and replaces no primary */
    void promote(Inheritance inheritance, boolean besides) {
        LogRecord promotion = inheritance.promotion(group, besides);
        Optional<AppendOutcome> answer = log.answerToPromotion(promotion.payload());
        if (answer.isPresent()) {
            if (answer.get() instanceof Rejected rejected) {
                throw refused(rejected.message());
            }
            return;
        }
        if (guard == Guard.WATCHING) {
            throw refused("this standby has an arbiter");
        }
        entries.add(NO_KEY);
        log.promote(new LogEntry(new Lsn(entries.size()), 1, 0, promotion));
        inheritance.slots().forEach(slot -> slots.putIfAbsent(slot.slot(), new Slot(slot)));
        inheritance.keys().ifPresent(rule -> keys = keys.narrowedBy(rule));
    }

    void changeSlot(SlotCommand command) {
        appendOwn();
        if (command.operation() == SlotCommand.Operation.DROP) {
            slots.remove(command.slot());
            return;
        }
        Slot slot = slots.computeIfAbsent(command.slot(), name -> new Slot(command));
        if (!slot.command.target().equals(command.target())) {
            throw refused("there is another slot " + command.slot() + " already");
        }
    }

    void dropForeignKeys() {
        appendOwn();
        rows.removeIf(key -> !owns(key));
        keys = keys.at(OwnedKeys.Stage.DROPPED);
    }

    private void appendOwn() {
        if (log.isStandby()) {
            throw refused("the shard is a standby, which takes the entries of its primary only");
        }
        entries.add(NO_KEY);
    }

    /** Takes some of the sender's next entries, or returns why it cannot. A shard that follows loses its slots and its lease. */
    Optional<String> follow(ModelShard sender, int most) {
        Optional<String> objection = log.isStandby()
                ? history().objectionTo(sender.history(), new Lsn(entries.size()))
                : Optional.of("this is no standby");
        int end = Math.min(sender.entries.size(), entries.size() + most);
        if (objection.isEmpty() && end > entries.size()) {
            sender.entries.subList(entries.size(), end).forEach(this::write);
            log.followed(sender.history(), new LogEntry(new Lsn(end), 1, 0, ANY_RECORD));
            slots.clear();
            guard = guard == Guard.LEASED ? Guard.NONE : guard;
        }
        return objection;
    }

    static AdminException refused(String why) {
        return new AdminException("REFUSED", why);
    }

    ReplicaStatus status() {
        Peer leader = peers.get(0);
        return new ReplicaStatus(
                id,
                descriptor.application(),
                descriptor.generation(),
                "",
                Optional.of(descriptor),
                leader.id(),
                Optional.of(leader.id()),
                true,
                1,
                entries.size(),
                0,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                peers,
                true,
                Optional.empty(),
                guard != Guard.NONE,
                Optional.empty(),
                Optional.of(log.isStandby()),
                Optional.of(false),
                Optional.of(history().life()),
                Optional.of(history().encode()),
                log.standing().fork(),
                false,
                List.of(),
                0,
                0,
                leader.address(),
                "",
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0);
    }
}
