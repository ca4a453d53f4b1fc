package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.statemachine.node.lineage.core.Family.Stage;
import io.quorate.statemachine.node.lineage.core.LineageEvent.Tick;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.ShardGuard;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The result of one event. The caller installs the state before it carries out the actions, and writes changed families to the disk before
 * it answers a note.
 */
public record LineageStep(LineageState state, List<LineageAction> actions) {
    /** The most records of one kind in a family that another cluster can send. */
    public static final int MAX_RECORDS = 1024;

    private static final Duration RETRY = Duration.ofSeconds(2);

    /** An earlier release or an access rule refuses a note, and each refusal may be audited there. */
    private static final Duration RETRY_REFUSED = Duration.ofSeconds(30);

    /** How often a side that could also be a primary is asked for its role. */
    private static final Duration WATCH = Duration.ofSeconds(5);

    private LineageStep(LineageState state) {
        this(state, List.of());
    }

    /** Takes one step. It reads the node's replicas after the state, so a slot is seen no later than its link. */
    public static LineageStep of(LineageState state, LineageEvent event, SiteView site, Moment now) {
        LocalLog log = new LocalLog(state, site);
        return switch (event) {
            case Tick tick -> tick(log, tick, now);
            case LineageEvent.OfReplica ofReplica ->
                new LineageStep(new ReplicaEvents(state, site, now).apply(ofReplica));
            case LineageEvent.Announce announce -> new LineageStep(state, calls(log.partnersOf(announce.shard())));
            case LineageEvent.NoteArrived arrived -> note(log, arrived.shard(), arrived.note(), now);
            case LineageEvent.CallEnded ended -> callEnded(log, ended, now);
            case LineageEvent.CaughtUp caughtUp ->
                log.led(caughtUp.shard())
                        .map(replica -> caughtUp(state, replica))
                        .orElse(new LineageStep(state));
            case LineageEvent.Addition addition -> new LineageStep(add(log, addition, now));
        };
    }

    private static LineageStep tick(LocalLog log, Tick tick, Moment now) {
        LineageState state = log.state();
        return switch (tick) {
            case OBSERVE -> new LineageStep(new Recorder(log.site(), now).observe(state));
            case CALL_ALL -> new LineageStep(state, calls(log.partners().stream()));
            case OBEY -> new LineageStep(state, demands(log));
            case CALL_DUE -> {
                List<Partner> partners = log.partners();
                yield new LineageStep(
                        state.withOnly(partners), calls(partners.stream().filter(it -> isDue(state, it, now))));
            }
            case REPORT_LOSSES ->
                new LineageStep(
                        state,
                        leaders(log)
                                .map(ShardView::member)
                                .<LineageAction>flatMap(member -> new PrimaryFacts(
                                                member, log.neighborsOf(member).own())
                                        .dueLosses().stream())
                                .toList());
        };
    }

    private static LineageState add(LocalLog log, LineageEvent.Addition event, Moment now) {
        LineageState state = log.state();
        long nowMillis = now.wallMillis();
        switch (event) {
            case LineageEvent.Introduced it -> {
                return state.with(it.shard(), it.family());
            }
            case LineageEvent.StoodDown it -> {
                return log.replica(it.shard())
                                .filter(replica -> replica.member().standby())
                                .isPresent()
                        ? state.with(it.shard(), Family.EMPTY.with(it.confirmation()))
                        : state;
            }
            case LineageEvent.Reported it -> {
                return state.with(
                        it.shard(), state.family(it.shard()).declare(log.sideOf(it.shard()), it.fact(), nowMillis));
            }
            case LineageEvent.LossesListed it -> {
                return changeEach(log, (side, family) -> {
                    List<String> own = it.messages().getOrDefault(side.shard(), List.of());
                    return family.declare(
                            side, new Fact.OpenLosses(own.size(), own.isEmpty() ? "" : own.get(0)), nowMillis);
                });
            }
            case LineageEvent.ScheduleSet it -> {
                return changeEach(
                        log,
                        (side, family) -> new ScheduleInheritance(side, family).declaring(it.schedule(), nowMillis));
            }
            case LineageEvent.Adopted it -> {
                Family joined = new Recorder(log.site(), now)
                        .withSite(state.family(it.shard()).merge(it.family()), it.shard());
                return state.with(
                        it.shard(),
                        PrimaryFacts.withRestore(
                                joined,
                                log.sideOf(it.shard()),
                                new Side(it.origin(), it.shard()),
                                it.role(),
                                nowMillis));
            }
            case LineageEvent.Separated it -> {
                SiteView site = log.site();
                long generation = Math.max(
                        site.removedUpTo(it.shard()) + 1,
                        site.generationOf(it.shard()).orElse(1));
                return state.with(
                        it.shard(),
                        PrimaryFacts.withRestoredCopy(
                                state.family(it.shard()),
                                log.sideOf(it.shard()),
                                generation,
                                site.addresses().get(0),
                                nowMillis));
            }
        }
    }

    private static LineageState changeEach(LocalLog log, BiFunction<Side, Family, Family> change) {
        LineageState next = log.state();
        for (ShardId shard : log.state().families().keySet()) {
            next = next.with(shard, change.apply(log.sideOf(shard), next.family(shard)));
        }
        return next;
    }

    private static Stream<ShardView> leaders(LocalLog log) {
        return log.state().families().keySet().stream().flatMap(shard -> log.led(shard).stream());
    }

    private static List<LineageAction> demands(LocalLog log) {
        return leaders(log).flatMap(replica -> demandOf(log, replica).stream()).toList();
    }

    /** A leader that is still replaying its log may miss a slot, or see a standby in a shard that was promoted, so it catches up first. */
    private static Optional<LineageAction> demandOf(LocalLog log, ShardView replica) {
        FamilyMember member = replica.member();
        Neighbors neighbors = log.neighborsOf(member);
        if (!member.standby() && neighbors.state() == SideState.FENCED) {
            Promotion successor = neighbors.fence().orElseThrow().promotion();
            return Optional.of(new LineageAction.Demote(
                    member.descriptor(),
                    Timelines.continuation(member.history(), successor.history()),
                    successor.side()));
        }
        return member.droppedLinks(neighbors.own(), replica.slots()).isEmpty()
                        && member.dueConfirmation(neighbors.own()).isEmpty()
                ? Optional.empty()
                : Optional.of(new LineageAction.CatchUp(member.descriptor()));
    }

    private static LineageStep caughtUp(LineageState state, ShardView replica) {
        FamilyMember member = replica.member();
        Family family = state.family(member.side().shard());
        Family next = member.droppedLinks(family, replica.slots()).stream()
                .reduce(family, (known, link) -> known.with(link.at(Stage.DETACHING)), Family::merge);
        // Without its guard, a standby neither begins nor continues a promotion through the arbiter. That of a former
        // primary is its rejoin's.
        Optional<ShardGuard> guard = Optional.of(member.guard())
                .filter(it ->
                        !it.isAbsent() && !it.needsLease() && !member.replaced() && member.hasLostPrimary(family));
        return new LineageStep(
                state.with(member.side().shard(), next),
                member.dueConfirmation(family).stream()
                        .<LineageAction>map(link -> new LineageAction.StandDown(member.descriptor(), guard, link))
                        .toList());
    }

    private static LineageStep note(LocalLog log, ShardId shard, FamilyNote note, Moment now) {
        if (!note.isBelievedBy(shard, log.state().family(shard))) {
            return new LineageStep(log.state());
        }
        Optional<FamilyMember> standby = log.site()
                .replica(shard)
                .map(ShardView::member)
                .filter(member -> member.standby()
                        && member.key()
                                .filter(key -> !key.root().equals(note.root()))
                                .isEmpty());
        Optional<String> objection = objectionTo(note, shard, log.state().family(shard), standby.isPresent());
        if (objection.isPresent()) {
            return new LineageStep(log.state(), List.of(new LineageAction.RefuseNote(objection.get())));
        }
        Recorder recorder = new Recorder(log.site(), now);
        Family merged = log.state().family(shard).merge(note.family());
        // A new link would hide that the standby still has to drop the guard of a lost arbiter.
        Family next = note.attachment()
                .filter(any -> standby.orElseThrow()
                        .armedLink(merged)
                        .filter(link -> ArbiterLoss.concerns(merged, link))
                        .isEmpty())
                .map(attachment ->
                        recorder.withSite(standby.orElseThrow().attach(merged, attachment, now.wallMillis()), shard))
                .orElse(merged);
        LineageState state = recorder.observe(log.state().with(shard, next));
        return new LineageStep(state, demands(new LocalLog(state, log.site())));
    }

    private static Optional<String> objectionTo(FamilyNote note, ShardId shard, Family known, boolean isStandby) {
        if (note.attachment().isPresent() && !isStandby) {
            return Optional.of("shard " + shard + " shares no log with " + note.from());
        }
        Family merged = known.merge(note.family());
        return Stream.<List<?>>of(
                        merged.sites(),
                        merged.presences(),
                        merged.links(),
                        merged.promotions(),
                        merged.copies(),
                        merged.declarations())
                .filter(records -> records.size() > MAX_RECORDS)
                .findAny()
                .map(any -> describeLimit(shard));
    }

    public static String describeLimit(ShardId shard) {
        return "the lineage of shard " + shard + " is at its limit of " + MAX_RECORDS + " records";
    }

    private static List<LineageAction> calls(Stream<Partner> partners) {
        return partners.<LineageAction>map(LineageAction.Call::new).toList();
    }

    private static boolean isDue(LineageState state, Partner partner, Moment now) {
        Contact last = state.contacts().get(partner);
        return last == null
                || !last.told().equals(state.family(partner.key().shard()))
                || last.dueNanos().isPresent() && now.nanos() - last.dueNanos().getAsLong() >= 0;
    }

    /** A partner that does not know this side yet may not have believed the note, so it is told again. */
    private static boolean isWatched(Family told, FamilyNote.Answer answer, Side own, Side other) {
        return told.mustWatch(own, other) || answer.family().siteOf(own).isEmpty();
    }

    private static LineageStep callEnded(LocalLog log, LineageEvent.CallEnded call, Moment now) {
        Partner partner = call.partner();
        ShardId shard = partner.key().shard();
        LineageState state = log.state()
                .with(shard, call.answer().map(FamilyNote.Answer::family).orElse(Family.EMPTY));
        Contact last = state.contacts().get(partner);

        if (call.answer()
                .filter(it -> it.cluster().equals(partner.side().cluster()))
                .isPresent()) {
            Family told = call.answer().get().family().merge(call.sent());
            OptionalLong due = isWatched(told, call.answer().get(), log.sideOf(shard), partner.side())
                    ? OptionalLong.of(now.nanos() + WATCH.toNanos())
                    : OptionalLong.empty();
            return new LineageStep(state.with(partner, new Contact(told, due, false, call.answer())));
        }
        OptionalLong due =
                OptionalLong.of(now.nanos() + (call.refusal().isPresent() ? RETRY_REFUSED : RETRY).toNanos());
        return new LineageStep(
                state.with(partner, new Contact(call.sent(), due, call.refusal().isPresent(), call.answer())),
                call.refusal().isPresent() && (last == null || !last.refused())
                        ? List.of(new LineageAction.WarnOfRefusal(
                                partner, call.refusal().get()))
                        : List.of());
    }
}
