package io.quorate.tests.simulation.arbiter;

import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.arbiter.SiteProcess.Place;
import java.util.List;
import java.util.function.Consumer;

/** One seed: any mix of faults must be safe, and a single fault must leave the service up. */
public final class ArbiterRun implements Consumer<Simulator> {
    private static final int MINUTE = 60_000;

    /** What a run checks. */
    enum Guarantee {
        ONE_WRITABLE_SIDE,
        PRIMARY_KEEPS_SERVING,
        PROMOTION_IN_TIME
    }

    /** What the seeds must reach between them. */
    enum Reached {
        PROMOTION,
        REMOVAL,
        REFUSED_CLAIM
    }

    @Override
    public void accept(Simulator sim) {
        SimulatedSites sites = new SimulatedSites(sim);
        if (sim.chance(0.7)) {
            sim.after(sim.oneOf(0, 0, 0, 20_000), sites::guardPrimary);
            if (sim.chance(0.2)) { // a primary that still renews its lease leaves the smallest margin
                sim.after(sim.between(1_000, 3_000), sites::promoteByHand);
            }
            for (int faults = sim.between(3, 20); faults > 0; faults--) {
                sim.runFor(sim.between(0, 5_000));
                anyFault(sim, sites);
            }
            sim.runFor(MINUTE / 2);
        } else {
            sites.guardPrimary();
            sim.runFor(sim.between(3_000, 5_000));
            singleFault(sim, sites);
        }
    }

    private static void anyFault(Simulator sim, SimulatedSites sites) {
        int millis = sim.between(500, 20_000);
        int process = sim.between(0, 3);
        Place site = sim.pick(List.of(Place.values()));
        int fault = sim.between(0, 19);
        sim.trace(() -> "fault " + fault + " at process " + process + " or " + site + " for " + millis + " ms");
        switch (fault) {
            case 0, 1, 2 -> sites.processes.get(process).pause(millis);
            case 3, 4 -> sites.restart(process);
            case 5, 6 -> sites.elect(process);
            case 7, 8 -> sites.delayMessages(sim.oneOf(20, 1_000, 8_000));
            case 9 -> sites.promoteByHand();
            case 10 -> sites.promoteDirectly();
            case 11 -> sites.removeArbiter();
            case 12 -> sites.wipeArbiter();
            case 13, 14, 15, 16 -> isolate(sites, site, millis);
            default -> sites.cut(site, sim.pick(List.of(Place.values())), millis);
        }
    }

    private static void singleFault(Simulator sim, SimulatedSites sites) {
        int fault = sim.between(0, 6);
        sim.trace(() -> "single fault " + fault);
        switch (fault) {
            case 0 -> isolate(sites, Place.ARBITER, MINUTE / 2);
            case 1 -> isolate(sites, Place.STANDBY, MINUTE / 2);
            case 2 -> sites.cut(Place.PRIMARY, Place.STANDBY, MINUTE / 2);
            case 3 -> sites.cut(Place.PRIMARY, Place.ARBITER, MINUTE / 2);
            case 4 -> sites.wipeArbiter();
            case 5 -> sites.processes.get(3).pause(MINUTE / 2);
            default -> {
                isolate(sites, Place.PRIMARY, MINUTE / 2);
                RuleViolation.check(
                        sim.runUntil(sites::isPromoted, SimulatedSites.TIMEOUT_MILLIS + 10_000),
                        Guarantee.PROMOTION_IN_TIME,
                        () -> "no promotion within 10 s of the timeout");
                sim.runFor(MINUTE);
                return;
            }
        }
        sim.after(sim.between(0, MINUTE), () -> sites.elect(sim.between(0, 3)));
        RuleViolation.check(
                !sim.runUntil(() -> !sites.leaderServes(), MINUTE),
                Guarantee.PRIMARY_KEEPS_SERVING,
                () -> "single fault " + fault + " fenced the primary");
    }

    private static void isolate(SimulatedSites sites, Place site, long millis) {
        for (Place other : Place.values()) {
            sites.cut(site, other, millis);
            sites.cut(other, site, millis);
        }
    }
}
