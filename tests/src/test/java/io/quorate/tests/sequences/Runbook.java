package io.quorate.tests.sequences;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.tests.simulation.RuleViolation;
import java.util.List;
import java.util.stream.Collectors;

/** Acts as an operator who starts every machine, and then takes the steps that the status prints until all sites are healthy. */
final class Runbook {
    private final World world;
    private final Remedies remedies = new Remedies(System::nanoTime);
    private List<StatusFinding> findings = List.of();
    private boolean healthy;
    private List<WriteLedger.Write> unreadable = List.of();

    Runbook(World world) {
        this.world = world;
    }

    /** Ends a sequence. */
    void repairAndCheck() {
        startAll();
        // A node that has just returned may need a moment to report what it has.
        Waiting.until(Waiting.GRACE, () -> {
            followFindings();
            unreadable = LossChecks.unreadable(world);
            return unreadable.stream().allMatch(world.ledger::isAnnounced);
        });
        FencingChecks.check(world);
        VersionChecks.check(world);
        LossChecks.check(world, unreadable);
    }

    void repair() {
        startAll();
        followFindings();
    }

    private void startAll() {
        world.justStarted.clear();
        FaultActions.down(world).toList().forEach(world::start);
        world.settle();
        // A lost node refuses to start, and its report needs a cluster that is up by then.
        FaultActions.down(world).toList().forEach(world::start);
        world.writers.round();
        FencingChecks.check(world);
        VersionChecks.check(world);
    }

    private void followFindings() {
        Waiting.until(Waiting.LIMIT.multipliedBy(4), () -> {
            takeStep();
            return healthy || remedies.areExhausted();
        });
        RuleViolation.check(
                healthy,
                Rule.THERE_IS_A_WAY_ON,
                () -> "the actions of these findings do not end them:\n"
                        + findings.stream().map(StatusFinding::toString).collect(Collectors.joining("\n")));
        world.machines().forEach(machine -> machine.damaged = false);
        world.shards().forEach(shard -> shard.files.values().forEach(lost -> lost.clear()));
    }

    private void takeStep() {
        world.settle();
        world.shards().forEach(this::replaceIfLost);
        findings = world.sites()
                .flatMap(site -> world.status(site).findings().stream())
                .filter(StatusFinding::needsOperator)
                .toList();
        healthy = findings.isEmpty() && HealthChecks.checkIfHealthy(world);
        List<StatusFinding.Subject> subjects =
                findings.stream().map(StatusFinding::subject).toList();
        remedies.next(subjects).ifPresent(step -> {
            boolean saved = false;
            if (step.action().kind() == NextAction.Kind.START_NODE) {
                step.subject().site().named(step.action().node()).ifPresent(world::start);
            } else {
                saved = new AdvisedCommand(world, step, subjects).run();
            }
            remedies.done(step, saved);
        });
    }

    /** Does what {@code recover} advises for a shard without a survivor. That announces its loss, but gives up no copy of a write. */
    private void replaceIfLost(Shard shard) {
        if (world.secondary(shard).hasLostAllMembers(shard.name)) {
            StandbyActions.removeSecondary(world, shard);
            StandbyActions.createStandby(world, shard);
        } else if (shard.primary.hasLostAllMembers(shard.name)) {
            Site lost = shard.primary;
            if (shard.needsRejoin) {
                world.run(world.secondary(shard), "standby arbiter remove %s --yes", shard);
            }
            if (shard.attached || shard.needsRejoin) {
                StandbyActions.promote(world, shard);
            }
            if (shard.primary == lost && ClusterActions.tryRemove(world, shard)) {
                world.forget(shard);
            }
        }
    }
}
