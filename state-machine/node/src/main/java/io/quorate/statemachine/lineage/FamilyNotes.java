package io.quorate.statemachine.lineage;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.ShipService;
import io.quorate.statemachine.ship.NoteLink;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.statemachine.ship.StandbyShippers;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes and answers the notes that travel with shipped logs. Thread-safe; calls block while they write the disk. */
public final class FamilyNotes implements ShipService.Notes, StandbyShippers.Introductions {
    /** The most logs of one name, and the most sides of one log, of which another cluster can tell this one. */
    private static final int MAX_ITEMS = 1024;

    private static final long OBEY_SECONDS = 2;

    private final ClusterId cluster;
    private final LineageStore store;
    private final LocalFamilies local;

    FamilyNotes(ClusterId cluster, LineageStore store, LocalFamilies local) {
        this.cluster = cluster;
        this.store = store;
        this.local = local;
    }

    @Override
    public BooleanSupplier introduce(
            HostedShard primary, String slot, ShipTarget target, Function<String, NoteLink.Reply> ask) {
        FamilyMember member = LocalFamilies.memberOf(primary);
        FamilyKey key = member.key().orElseThrow();
        boolean awaited = primary.slots().stream()
                .anyMatch(status ->
                        status.slot().name().equals(slot) && status.slot().awaited());
        Family.Attachment attachment =
                new Family.Attachment(member.side(), member.generation(), slot, target.addresses(), awaited);
        FamilyNote note = new FamilyNote(
                member.side(),
                key.root(),
                LocalFamilies.declared(local.recorded(store.get(key), key, member), primary),
                Optional.of(attachment));
        Optional<FamilyNote.Answer> answer = PartnerCalls.answerIn(ask.apply(LineageStore.print(note)));
        answer.ifPresent(it -> store.update(key, known -> it.family()));
        store.flush();
        Optional<Side> attached = answer.map(
                        it -> new Side(it.cluster(), target.shard().orElse(key.shard())))
                .filter(side -> !isDropped(key, side));
        return () -> attached.filter(side -> isDropped(key, side)).isPresent();
    }

    private boolean isDropped(FamilyKey key, Side standby) {
        return store.get(key).linkOf(standby).filter(Family.Link::isDropped).isPresent();
    }

    /**
     * The question tells the receiver nothing. One that refuses it keeps no lineage, so its history decides. Nor is there a family within one
     * cluster, where a receiver is a copy if it left this log before its slot's position. Any other replaces this shard, which is recorded for
     * the standbys in other clusters.
     */
    @Override
    public boolean mayBeCopy(
            HostedShard primary, LogHistory receiver, Lsn slotPosition, Function<String, NoteLink.Reply> ask) {
        FamilyMember member = LocalFamilies.memberOf(primary);
        FamilyKey key = member.key().orElseThrow();
        NoteLink.Reply reply = ask.apply(
                LineageStore.print(new FamilyNote(member.side(), key.root(), Family.EMPTY, Optional.empty())));
        Optional<FamilyNote.Answer> answer = PartnerCalls.answerIn(reply);
        if (answer.filter(it -> it.cluster().equals(cluster)).isPresent()) {
            boolean copy = member.history().branchPoint(receiver).compareTo(slotPosition) < 0;
            if (!copy && store.has(key)) {
                store.update(key, family -> new Declarations(member, family)
                        .replacedBy(receiver, System.currentTimeMillis()));
                store.flush();
            }
            return copy;
        }
        return member.mayBeCopy(
                store.get(key).merge(answer.map(FamilyNote.Answer::family).orElse(Family.EMPTY)),
                receiver,
                side -> answer.map(it -> it.cluster().equals(side.cluster()))
                        .orElse(reply.outcome() == NoteLink.Outcome.UNREACHABLE));
    }

    @Override
    public ShipAnswer answer(ShardId shard, String json) {
        FamilyNote note;
        try {
            note = LineageStore.parse(json, FamilyNote.class);
            note.family().links().forEach(link -> check(link.attachment()));
            note.attachment().ifPresent(FamilyNotes::check);
        } catch (AdminException | IllegalArgumentException e) {
            return ShipAnswer.refused(RejectReason.INVALID, "malformed note of lineage: " + e.getMessage());
        }
        FamilyKey key = new FamilyKey(shard, note.root());
        // Within a cluster, several standbys of one shard are promoted on purpose, as in a split.
        if (note.from().cluster().equals(cluster)) {
            return answer(new FamilyNote.Answer(cluster, ShardRole.NONE, Family.EMPTY, false, false));
        }
        Optional<FamilyMember> standby = local.replica(shard)
                .map(LocalFamilies::memberOf)
                .filter(member ->
                        member.standby() && member.key().map(key::equals).orElse(true));
        Optional<String> objection = objection(key, note, standby.isPresent());
        if (objection.isPresent()) {
            return ShipAnswer.refused(RejectReason.INVALID, objection.get());
        }
        store.update(key, known -> note.family());
        note.attachment()
                .ifPresent(attachment -> store.update(
                        key,
                        known -> local.withSite(
                                standby.orElseThrow().attach(known, attachment, System.currentTimeMillis()), key)));
        if (store.has(key)) {
            local.record(key);
            local.obey(key)
                    .copy()
                    .completeOnTimeout(null, OBEY_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
        return store.flush() || note.attachment().isPresent()
                ? answer(new FamilyNote.Answer(
                        cluster, local.roleOf(key), store.get(key), local.servesHeirOf(key), local.seesHalfOf(key)))
                : ShipAnswer.refused(
                        RejectReason.UNAVAILABLE,
                        "the node is stopping, or cannot write its file " + LineageStore.FILE);
    }

    private static void check(Family.Attachment attachment) {
        new ShipTarget(attachment.addresses(), Optional.empty(), Compression.NONE);
    }

    /**
     * The sender's role on this shard was checked. A note also makes a node call the sides that it names, with the node's own rights, so a
     * shard of another name is believed only if it ships here or is known already.
     */
    private Optional<String> objection(FamilyKey key, FamilyNote note, boolean isStandby) {
        Family known = store.get(key);
        if (note.attachment().isPresent()
                ? !isStandby
                : !note.from().shard().equals(key.shard())
                        && known.siteOf(note.from()).isEmpty()) {
            return Optional.of("shard " + key.shard() + " shares no log with " + note.from());
        }
        Family merged = known.merge(note.family());
        long logs = store.has(key)
                ? 0
                : store.keys().stream()
                        .filter(other -> other.shard().equals(key.shard()))
                        .count();
        boolean tooLarge = logs >= MAX_ITEMS
                || Stream.<List<?>>of(
                                merged.sites(),
                                merged.presences(),
                                merged.links(),
                                merged.promotions(),
                                merged.copies(),
                                merged.declarations())
                        .anyMatch(items -> items.size() > MAX_ITEMS);
        return tooLarge
                ? Optional.of("the lineage of shard " + key.shard() + " is at its limit of " + MAX_ITEMS + " records")
                : Optional.empty();
    }

    private static ShipAnswer answer(FamilyNote.Answer answer) {
        return NoteLink.answer(LineageStore.print(answer));
    }

    @Override
    public LogHistory lastPromotion(ShardId shard) {
        return store.keys().stream()
                .filter(key -> key.shard().equals(shard))
                .flatMap(key -> store.get(key).promotionsAround(LogHistory.of(key.root())).stream())
                .max(Family.Promotion.ORDER)
                .map(Family.Promotion::history)
                .orElse(LogHistory.NONE);
    }
}
