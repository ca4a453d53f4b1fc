package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.ship.NoteLink;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.node.lineage.core.Family.Attachment;
import io.quorate.statemachine.node.lineage.core.FamilyNote;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.ShipService;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries {@link FamilyNotes} as JSON on the connections of shipped logs. Thread-safe; blocking. */
public final class ShippedNotes implements ShipService.Notes, StandbyShippers.Introductions {
    private static final Logger log = LoggerFactory.getLogger(ShippedNotes.class);

    private final FamilyNotes notes;
    private final HalfRefills refills;

    ShippedNotes(FamilyNotes notes, HalfRefills refills) {
        this.refills = refills;
        this.notes = notes;
    }

    static LineagePort.Reply replyOf(NoteLink.Reply reply) {
        Optional<FamilyNote.Answer> answer = Optional.empty();
        try {
            if (reply.outcome() == NoteLink.Outcome.ANSWERED) {
                answer = Optional.of(LineageFile.parse(reply.text(), FamilyNote.Answer.class));
            }
        } catch (AdminException e) {
            log.warn("another cluster's answer about a shard's lineage cannot be read: {}", e.getMessage());
        }
        return new LineagePort.Reply(reply.outcome(), answer, reply.text());
    }

    @Override
    public BooleanSupplier introduce(
            ManagedShard primary, String slot, ShipTarget target, Function<String, NoteLink.Reply> ask) {
        boolean awaited = primary.slots().stream()
                .anyMatch(status ->
                        status.slot().name().equals(slot) && status.slot().awaited());
        HostedView view = new HostedView(primary);
        return notes.introduce(
                view,
                slot,
                view.receiverOf(target),
                awaited,
                (shard, note) -> replyOf(ask.apply(LineageFile.print(note))));
    }

    @Override
    public Optional<String> objectionTo(ManagedShard primary, ShipTarget target, Function<String, NoteLink.Reply> ask) {
        HostedView view = new HostedView(primary);
        return notes.objectionToShipping(
                view, view.receiverOf(target), (shard, note) -> replyOf(ask.apply(LineageFile.print(note))));
    }

    @Override
    public Optional<String> objectionToReceiver(
            ManagedShard primary, String slot, ShipTarget target, Function<String, NoteLink.Reply> ask) {
        HostedView view = new HostedView(primary);
        return notes.objectionToReceiver(
                view, slot, view.receiverOf(target), (shard, note) -> replyOf(ask.apply(LineageFile.print(note))));
    }

    @Override
    public boolean mayRefill(ShardId sealed, ShardId half) {
        return refills.allow(sealed, half);
    }

    @Override
    public boolean mayBeCopy(
            ManagedShard primary, LogHistory receiver, Lsn slotPosition, Function<String, NoteLink.Reply> ask) {
        return notes.mayBeCopy(
                new HostedView(primary), receiver, slotPosition, note -> replyOf(ask.apply(LineageFile.print(note))));
    }

    @Override
    public ShipAnswer answer(ShardId shard, String json) {
        FamilyNote note;
        try {
            note = LineageFile.parse(json, FamilyNote.class);
            note.family().links().forEach(link -> check(link.attachment()));
            note.attachment().ifPresent(ShippedNotes::check);
        } catch (AdminException | IllegalArgumentException e) {
            return ShipAnswer.refused(RejectReason.INVALID, "malformed note of lineage: " + e.getMessage());
        }
        LineagePort.Reply reply = notes.answer(shard, note);
        return switch (reply.outcome()) {
            case ANSWERED -> NoteLink.answer(LineageFile.print(reply.answer().orElseThrow()));
            case REFUSED -> ShipAnswer.refused(RejectReason.INVALID, reply.text());
            case UNREACHABLE -> ShipAnswer.refused(RejectReason.UNAVAILABLE, reply.text());
        };
    }

    static void check(Attachment attachment) {
        new ShipTarget(attachment.addresses(), Optional.empty(), Compression.NONE);
    }

    @Override
    public LogHistory lastPromotion(ShardId shard) {
        return notes.lastPromotion(shard);
    }
}
