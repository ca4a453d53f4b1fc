package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.ship.NoteLink;
import io.quorate.statemachine.node.lineage.core.Endings;
import io.quorate.statemachine.node.lineage.core.Fact;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.Family.Attachment;
import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.FamilyNote;
import io.quorate.statemachine.node.lineage.core.LineageAction;
import io.quorate.statemachine.node.lineage.core.LineageEvent;
import io.quorate.statemachine.node.lineage.core.LineageStep;
import io.quorate.statemachine.node.lineage.core.Partner;
import io.quorate.statemachine.node.lineage.core.Receiver;
import io.quorate.statemachine.node.lineage.core.ScheduleInheritance;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Writes and answers the notes that travel with shipped logs. Thread-safe; calls block while they write the disk. */
public final class FamilyNotes {
    private static final long OBEY_MILLIS = 2000;

    private final LineageRunner runner;
    private final LineageStore store;
    private final LineagePort port;

    FamilyNotes(LineageRunner runner) {
        this.runner = runner;
        this.store = runner.store;
        this.port = runner.port;
    }

    /**
     * Tells a standby of its attachment, before it takes any entry. Returns a check of whether that must be repeated.
     *
     * @param awaited whether writes wait for the standby
     */
    public BooleanSupplier introduce(
            ShardView primary, String slot, Receiver standby, boolean awaited, LineagePort.Connection link) {
        FamilyMember member = primary.member();
        FamilyKey key = member.key().orElseThrow();
        Attachment attachment = new Attachment(member.side(), member.generation(), slot, standby.addresses(), awaited);
        Family recorded = runner.log(key.root())
                .introduction(primary, attachment, port.now())
                .family();
        Family family = new ScheduleInheritance(member.side(), recorded)
                .introducing(runner.schedule.get(), port.now().wallMillis());
        Optional<FamilyNote.Answer> answer = link.ask(
                        standby.shard(), new FamilyNote(member.side(), key.root(), family, Optional.of(attachment)))
                .answer();
        int knownSides = store.get(key).sites().size();
        answer.ifPresent(it -> runner.run(key.root(), new LineageEvent.Introduced(key.shard(), it.family())));
        if (store.has(key)
                && answer.filter(it -> it.cluster().equals(port.cluster())).isPresent()) {
            runner.run(
                    key.root(), new LineageEvent.Reported(key.shard(), new Fact.LocalStandby(standby.shard(), true)));
        }
        port.flush();
        if (store.get(key).sites().size() > knownSides) {
            runner.share(); // This node may be lost with its site, and the others must still believe the new side.
        }
        Optional<Side> attached =
                answer.map(it -> new Side(it.cluster(), standby.shard())).filter(side -> !isDropped(key, side));
        return () -> attached.filter(side -> isDropped(key, side)).isPresent();
    }

    /**
     * Returns why a connection does not lead to a slot's standby, so that no answer on it counts. A slot belongs to the cluster that it was
     * introduced to, or to one that was rebuilt at the addresses of that one's nodes. The question tells the receiver nothing.
     */
    public Optional<String> objectionToReceiver(
            ShardView primary, String slot, Receiver standby, LineagePort.Connection link) {
        FamilyMember member = primary.member();
        return member.key()
                .flatMap(key -> member.standbyOf(store.get(key), slot, standby).flatMap(expected -> {
                    LineagePort.Reply reply = link.ask(standby.shard(), question(member));
                    if (reply.answer().isEmpty()) {
                        return Optional.of("the receiver does not say which cluster it is in: " + reply.text());
                    }
                    FamilyNote.Answer answer = reply.answer().get();
                    Side found = new Side(answer.cluster(), standby.shard());
                    return found.equals(expected)
                                    || !Collections.disjoint(
                                            store.get(key).nodesOf(expected),
                                            answer.family().nodesOf(found))
                            ? Optional.empty()
                            : Optional.of("the address leads to cluster " + found.cluster() + ", but the standby is "
                                    + expected
                                    + "; if that cluster replaces it, detach the standby and attach it again");
                }));
    }

    private static FamilyNote question(FamilyMember member) {
        return new FamilyNote(member.side(), member.key().orElseThrow().root(), Family.EMPTY, Optional.empty());
    }

    /**
     * Returns why a shard must not ship to a standby that another primary has attached: it is an independent copy of that one, or it was
     * restored and that one answers that it takes writes. The question tells the standby nothing.
     */
    public Optional<String> objectionToShipping(ShardView primary, Receiver standby, LineagePort.Connection link) {
        FamilyMember member = primary.member();
        FamilyKey key = member.key().orElseThrow();
        Family own = store.get(key);
        if (own.copies().isEmpty() && !member.continuesRestore(own)) {
            return Optional.empty();
        }
        return link.ask(standby.shard(), question(member))
                .answer()
                .flatMap(answer -> {
                    Family family = own.merge(answer.family());
                    return family.primaryOf(new Side(answer.cluster(), standby.shard()))
                            .filter(other -> !other.equals(member.side()))
                            .filter(other -> member.isCopyOf(family, other)
                                    || member.continuesRestore(family)
                                            && runner.writerAmong(Partner.allOf(key, family, other)
                                                            .toList())
                                                    .isPresent());
                })
                .map(other -> "the sender is a copy, and this standby still follows its original, " + other
                        + "; give the copy a standby of its own, or detach this one there first. If the original"
                        + " is lost, save what the standby has, remove it, and create it again");
    }

    private boolean isDropped(FamilyKey key, Side standby) {
        return store.get(key).linkOf(standby).filter(Link::isDropped).isPresent();
    }

    /**
     * Returns true if a promoted receiver must not fence its sender by its history alone.
     *
     * <p>The question tells the receiver nothing. One that refuses it keeps no lineage, so its history decides. Nor is there a family within
     * one cluster, where a receiver is a copy if it left this log before its slot's position, unless it has recorded its succession. Any other replaces this shard, which is
     * recorded for the standbys in other clusters.
     */
    public boolean mayBeCopy(
            ShardView primary, LogHistory receiver, Lsn slotPosition, Function<FamilyNote, LineagePort.Reply> ask) {
        FamilyMember member = primary.member();
        FamilyKey key = member.key().orElseThrow();
        LineagePort.Reply reply = ask.apply(question(member));
        Optional<FamilyNote.Answer> answer = reply.answer();
        if (answer.filter(it -> it.cluster().equals(port.cluster())).isPresent()) {
            boolean copy = member.history().branchPoint(receiver).compareTo(slotPosition) < 0
                    && !new Endings(store.get(key)).isSuccessorOf(member.side(), receiver);
            if (!copy) {
                runner.run(key.root(), new LineageEvent.ReplacedLocally(primary, receiver));
                port.flush();
            }
            return copy;
        }
        return member.mayBeCopy(
                store.get(key).merge(answer.map(FamilyNote.Answer::family).orElse(Family.EMPTY)),
                receiver,
                side -> answer.map(it -> it.cluster().equals(side.cluster()))
                        .orElse(reply.outcome() == NoteLink.Outcome.UNREACHABLE));
    }

    /** Acts on a note, and answers it once the family is on the disk. */
    public LineagePort.Reply answer(ShardId shard, FamilyNote note) {
        // Within a cluster, several standbys of one shard are promoted on purpose, as in a split.
        if (note.from().cluster().equals(port.cluster())) {
            return answered(new FamilyNote.Answer(port.cluster(), ShardRole.NONE, Family.EMPTY, false, false, false));
        }
        FamilyKey key = new FamilyKey(shard, note.root());
        if (!store.has(key)
                && store.keys().stream()
                                .filter(other -> other.shard().equals(shard))
                                .count()
                        >= LineageStep.MAX_RECORDS) {
            return new LineagePort.Reply(NoteLink.Outcome.REFUSED, Optional.empty(), LineageStep.describeLimit(shard));
        }
        List<LineageAction> actions = runner.step(key.root(), new LineageEvent.NoteArrived(shard, note));
        if (!actions.isEmpty() && actions.get(0) instanceof LineageAction.RefuseNote refusal) {
            return new LineagePort.Reply(NoteLink.Outcome.REFUSED, Optional.empty(), refusal.reason());
        }
        LineageRunner.await(runner.carryOut(key.root(), actions), OBEY_MILLIS);
        if (!actions.isEmpty() && note.attachment().isPresent()) {
            // The standby may have had to stand down before it could be attached again.
            runner.step(key.root(), new LineageEvent.NoteArrived(shard, note));
        }
        return port.flush() || note.attachment().isPresent()
                ? answered(runner.log(key.root()).answerTo(note, shard))
                : new LineagePort.Reply(
                        NoteLink.Outcome.UNREACHABLE,
                        Optional.empty(),
                        "the node is stopping, or cannot write its file " + LineageFile.FILE);
    }

    private static LineagePort.Reply answered(FamilyNote.Answer answer) {
        return new LineagePort.Reply(NoteLink.Outcome.ANSWERED, Optional.of(answer), "");
    }

    /** Returns the newest promoted history under a name, which fences a primary of a release without lineage. */
    LogHistory lastPromotion(ShardId shard) {
        return store.keys().stream()
                .filter(key -> key.shard().equals(shard))
                .flatMap(key -> store.get(key).promotionsAround(LogHistory.of(key.root())).stream())
                .max(Promotion.ORDER)
                .map(Promotion::history)
                .orElse(LogHistory.NONE);
    }
}
