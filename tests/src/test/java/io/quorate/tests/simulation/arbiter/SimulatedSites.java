package io.quorate.tests.simulation.arbiter;

import io.quorate.failover.arbiter.core.ArbiterRecord;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.LeaseTiming;
import io.quorate.failover.arbiter.core.PrimaryBeat;
import io.quorate.failover.arbiter.core.RemoteShard;
import io.quorate.failover.arbiter.core.TakeoverCore;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.shard.LeaseGate;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.arbiter.SiteProcess.Place;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.ShardGuard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Three sites that run the real rules, lease gate and guard. A site's consensus group is one atomic state with a leader that can change;
 * the order of the calls mirrors {@code LeaseKeeper}, {@code TakeoverDriver} and {@code GuardSetup}.
 */
final class SimulatedSites {
    static final int TIMEOUT_MILLIS = 5_000;
    private static final UUID ID = new UUID(1, 1);
    private static final RemoteShard SOMEWHERE =
            new RemoteShard(new ClusterId(ID), new ShardId("orders"), List.of("site:1"));
    private static final GuardTerms TERMS =
            new GuardTerms(ID, GuardStage.PRIMARY, Duration.ofMillis(TIMEOUT_MILLIS), "standby", SOMEWHERE, SOMEWHERE);
    private static final ShardGuard LEASED = TERMS.guard();
    private static final Committed COMMITTED = new Committed(new Lsn(1), ApplyResult.OK);

    /** The first two are replicas of the primary, and the others of the standby. */
    final List<SiteProcess> processes = new ArrayList<>();

    private final Simulator sim;
    private final long[][] cutUntil = new long[3][3];
    private final LeaseGate[] gates = new LeaseGate[2];
    private final FollowedLog standby = FollowedLog.primary(ID);
    private ArbiterRecord record = ArbiterRecord.MISSING.create();
    private ShardGuard primaryGuard = ShardGuard.ABSENT;
    private Optional<GuardStage> stage = Optional.of(GuardStage.WATCHING);
    private int primaryLeader;
    private SiteProcess standbyLeader;
    private TakeoverCore core;
    private int maxDelayMillis = 20;

    SimulatedSites(Simulator sim) {
        this.sim = sim;
        standby.demote(Bytes.EMPTY);
        standby.changeGuard(new ShardGuard.Swap(
                ShardGuard.ABSENT, TERMS.at(GuardStage.WATCHING).guard()));
        for (int i = 0; i < 4; i++) {
            processes.add(new SiteProcess(sim, i < 2 ? Place.PRIMARY : Place.STANDBY));
            restart(i);
        }
    }

    /** The last step of setting the arbiter. */
    void guardPrimary() {
        primaryGuard = LEASED;
    }

    void restart(int index) {
        SiteProcess process = processes.get(index);
        process.restart();
        if (process.site == Place.PRIMARY) {
            gates[index] = new LeaseGate(SOMEWHERE.shard(), () -> primaryGuard, process::nanoTime);
            process.every(1_000, () -> renew(index));
            process.every(500, () -> write(process, gates[index]));
        } else {
            process.every(1_000, () -> poll(process));
            process.every(100, () -> finishPromotion(process));
        }
        elect(index);
    }

    void elect(int index) {
        if (index < 2) {
            primaryLeader = index;
        } else {
            standbyLeader = processes.get(index);
            core = new TakeoverCore(TERMS.promoteAfter());
        }
    }

    private void write(SiteProcess process, LeaseGate gate) {
        if (gate.refusal().isEmpty()) {
            process.after(sim.between(1, 500), () -> checkFenced(gate.checked(COMMITTED) != COMMITTED));
        }
    }

    private void checkFenced(boolean fenced) {
        RuleViolation.check(
                fenced || !isPromoted(),
                ArbiterRun.Guarantee.ONE_WRITABLE_SIDE,
                () -> "the primary serves after the promotion");
    }

    private void renew(int index) {
        if (!primaryGuard.needsLease()) {
            return;
        }
        SiteProcess process = processes.get(index);
        Optional<PrimaryBeat> beat = index == primaryLeader ? Optional.of(new PrimaryBeat(1, true)) : Optional.empty();
        long asked = process.nanoTime();
        Consumer<Vote> answered = vote -> {
            LeaseTiming.leaseEnd(vote, asked).ifPresent(end -> gates[index].extend(LEASED, end));
            dropGuardIfFreed(vote);
        };
        call(
                process,
                Place.ARBITER,
                () -> update(before -> beat.map(before::beat).orElse(before)).vote(),
                answered);
        call(
                process,
                Place.STANDBY,
                () -> {
                    beat.ifPresent(sent -> core.heard(sent, standbyLeader.nanoTime()));
                    return standbyVote();
                },
                answered);
    }

    private void dropGuardIfFreed(Vote vote) {
        if (vote.freesPrimary()) {
            sim.count(ArbiterRun.Reached.REMOVAL);
            primaryGuard = ShardGuard.ABSENT;
        }
        checkFenced(!primaryServes());
    }

    private void poll(SiteProcess process) {
        if (process == standbyLeader && standbyVote() == Vote.OPEN) {
            TakeoverCore own = core;
            if (isCut(Place.STANDBY, Place.ARBITER)) {
                own.pollFailed();
            }
            call(process, Place.ARBITER, () -> record, seen -> {
                advance(GuardStage.WATCHING, own.observed(seen, process.nanoTime()));
                if (own.shouldClaim()) {
                    claim(process, own, seen.beats());
                }
            });
        }
    }

    private void claim(SiteProcess process, TakeoverCore own, long beats) {
        call(process, Place.ARBITER, () -> update(before -> before.claim(beats)), seen -> {
            if (seen.vote() == Vote.OPEN) {
                sim.count(ArbiterRun.Reached.REFUSED_CLAIM);
            }
            advance(GuardStage.WATCHING, own.observed(seen, process.nanoTime()));
        });
    }

    private void finishPromotion(SiteProcess process) {
        if (process == standbyLeader && standbyVote() == Vote.CLAIMED && core.leasesHaveEnded(process.nanoTime())) {
            advance(GuardStage.REVOKING, GuardStage.CLEARED);
            promoteDirectly();
        }
    }

    private void advance(GuardStage from, GuardStage to) {
        if (from != to
                && standby.changeGuard(new ShardGuard.Swap(
                                TERMS.at(from).guard(), TERMS.at(to).guard()))
                        .isEmpty()) {
            sim.trace(() -> "the standby is " + to);
            stage = Optional.of(to);
        }
    }

    /** Logs a promotion without asking the arbiter, as an older tool would. After a removal, nothing is promised about that. */
    void promoteDirectly() {
        LogRecord promotion = LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(ID, false));
        if (standbyVote() != Vote.RELEASED
                && standby.answerToPromotion(promotion.payload()).isEmpty()) {
            standby.promote(new LogEntry(new Lsn(2), 1, 0, promotion));
            stage = Optional.empty();
            sim.count(ArbiterRun.Reached.PROMOTION);
            checkFenced(!primaryServes());
        }
    }

    void promoteByHand() {
        claim(standbyLeader, core, Long.MAX_VALUE);
    }

    void removeArbiter() {
        SiteProcess leader = processes.get(primaryLeader);
        call(leader, Place.ARBITER, () -> update(ArbiterRecord::release).vote(), this::dropGuardIfFreed);
        call(
                leader,
                Place.STANDBY,
                () -> {
                    stage.ifPresent(present -> advance(present, present.release()));
                    return standbyVote();
                },
                this::dropGuardIfFreed);
    }

    void wipeArbiter() {
        record = ArbiterRecord.MISSING;
    }

    void cut(Place from, Place to, long millis) {
        cutUntil[from.ordinal()][to.ordinal()] = sim.now() + millis;
    }

    void delayMessages(int maxMillis) {
        maxDelayMillis = maxMillis;
    }

    boolean isPromoted() {
        return !standby.isStandby();
    }

    boolean primaryServes() {
        return !gates[0].isFenced() || !gates[1].isFenced();
    }

    boolean leaderServes() {
        return !gates[primaryLeader].isFenced();
    }

    private Vote standbyVote() {
        return stage.map(GuardStage::vote).orElse(Vote.MISSING);
    }

    private ArbiterRecord update(UnaryOperator<ArbiterRecord> rule) {
        record = rule.apply(record);
        sim.trace(() -> "the arbiter has " + record.encode());
        return record;
    }

    private boolean isCut(Place from, Place to) {
        return sim.now() < cutUntil[from.ordinal()][to.ordinal()];
    }

    private <T> void call(SiteProcess caller, Place to, Supplier<T> handler, Consumer<T> answered) {
        Executor back = caller.executor();
        Executor there = to == Place.STANDBY ? standbyLeader.executor() : Runnable::run;
        send(caller.site, to, there, () -> {
            T answer = handler.get();
            send(to, caller.site, back, () -> answered.accept(answer));
        });
    }

    private void send(Place from, Place to, Executor receiver, Runnable delivery) {
        if (!isCut(from, to)) {
            sim.after(sim.between(1, maxDelayMillis), () -> receiver.execute(delivery));
        }
    }
}
