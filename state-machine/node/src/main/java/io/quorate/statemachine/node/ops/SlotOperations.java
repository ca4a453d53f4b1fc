package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.StandbyProgress;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveEnding;
import io.quorate.statemachine.cluster.ship.PlaceRefusedException;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What a node tells and does about the replication slots of a shard. Blocking. */
public final class SlotOperations {
    private SlotOperations() {}

    /** On the caller's side: asks the shard's leader for its slots. */
    public static List<SlotInfo> ask(ClusterCalls calls, ShardId shard) {
        return calls.onLeader(LogOps.SLOTS, new LogOps.Of(shard)).slots();
    }

    static List<SlotInfo> list(ManagedShard shard) {
        List<SlotInfo> slots = new ArrayList<>();
        for (SlotStatus status : shard.slots()) {
            Slot slot = status.slot();
            Optional<Slot> shipped = Optional.of(slot).filter(it -> !it.target().isEmpty());
            slots.add(new SlotInfo(
                    slot.name(),
                    slot.condition().name().toLowerCase(Locale.ROOT),
                    slot.confirmed().value(),
                    status.lagEntries(),
                    status.heldBytes(),
                    slot.maxBytes(),
                    slot.target(),
                    shipped.map(Slot::awaited),
                    shipped.flatMap(it -> shard.shipping().progress(it.name())).map(SlotOperations::report)));
        }
        return slots;
    }

    /** A slot's position does not tell, because a new slot starts at the end of the log. */
    static LogOps.SlotUse use(ManagedShard shard, String slot) {
        VersionOperations.checkLeads(shard);
        try {
            return new LogOps.SlotUse(StandbyShippers.wasConfirmed(shard, slot));
        } catch (ReadUnavailableException e) {
            throw new AdminException(AdminError.NOT_LEADER, e.getMessage(), e);
        }
    }

    private static StandbyProgress report(ShipProgress progress) {
        return new StandbyProgress(
                progress.applied().value(),
                progress.lagEntries(),
                progress.lagBytes(),
                progress.lag().map(Duration::toMillis),
                progress.sentBytes(),
                progress.failures(),
                progress.problem());
    }

    private static String target(String text) {
        if (!text.isEmpty()) {
            StandbyShippers.check(text);
        }
        return text;
    }

    static Logged change(
            ManagedShard shard,
            LogOps.SlotChange request,
            Duration timeout,
            Optional<LineageKeeper> lineage,
            StandbyShippers shippers,
            RoomOperations room) {
        VersionOperations.checkLeads(shard);
        SlotCommand command = DescriptorJson.parse(() -> new SlotCommand(
                Operation.valueOf(request.operation().toUpperCase(Locale.ROOT)),
                request.slot(),
                lsnOf(shard, request.lsn()),
                request.maxBytes(),
                target(request.target()),
                request.awaited()));
        try {
            shippers.checkPlace(command.target());
        } catch (PlaceRefusedException e) {
            throw new AdminException("REFUSED", e.getMessage(), e);
        }
        room.requireForStandby(shard, command);
        boolean givenUp = command.operation() == Operation.DROP
                && lineage.flatMap(
                                keeper -> HostedView.ofAny(shard).filter(view -> keeper.giveUp(view, command.slot())))
                        .isPresent();
        if (givenUp
                && shard.slots().stream()
                        .noneMatch(status -> status.slot().name().equals(command.slot()))) {
            return new Logged(shard.status().applied());
        }
        Optional<ArchiveEnding> ending = stopsReader(command)
                ? shippers.archives().ending(shard, command.slot(), ArchiveEndings.waitOf(request.archiveWaitMillis()))
                : Optional.empty();
        ending.ifPresent(ArchiveEnding::flush);
        AppendOutcome outcome = shard.changeSlot(command, timeout).join();
        long lsn = outcome instanceof AppendOutcome.Committed logged && existsAsAsked(shard, command)
                ? logged.lsn().value()
                : VersionOperations.committed(outcome, "the slot was changed");
        if (command.operation() == Operation.DROP) {
            lineage.ifPresent(
                    keeper -> HostedView.ofAny(shard).ifPresent(view -> keeper.dropped(view, command.slot())));
        }
        return new Logged(
                new Lsn(lsn), ending.map(it -> it.stoppedAt(new Lsn(lsn))).orElse(List.of()));
    }

    /** Returns whether a change ends the reading from a slot. */
    public static boolean stopsReader(SlotCommand command) {
        return command.operation() == Operation.DROP || command.operation() == Operation.PAUSE;
    }

    /** A watcher confirms the version of a change, which is a revision. */
    private static Lsn lsnOf(ManagedShard shard, Lsn given) {
        if (!Numbering.isRenumbered(given.value())) {
            return given;
        }
        return shard.shipping()
                .numbering()
                .lsnOf(given.value())
                .orElseThrow(() -> new AdminException(
                        "REFUSED",
                        "version " + given + " is not of the history of shard "
                                + shard.descriptor().shard()));
    }

    /** The log refuses a repeated creation that names its first entry, even if the slot is exactly as asked. */
    private static boolean existsAsAsked(ManagedShard shard, SlotCommand command) {
        if (command.operation() != Operation.CREATE || command.lsn().equals(Lsn.ZERO)) {
            return false;
        }
        Slot asked = new Slot(
                command.slot(),
                new Lsn(command.lsn().value() - 1),
                command.maxBytes(),
                Slot.Condition.ACTIVE,
                command.target(),
                command.awaited());
        return shard.slots().stream().map(SlotStatus::slot).anyMatch(asked::equals);
    }
}
