package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs one sequence on new nodes, with the checks after each step and at the end. */
final class Sequence {
    /**
     * @param steps those that were begun
     * @param succeeded the actions of the steps in which every command exited with 0
     */
    record Result(
            String name,
            List<OperatorStep> steps,
            List<String> succeeded,
            int acknowledgedWrites,
            Optional<Throwable> failure) {
        Set<Feature> features() {
            return steps.stream()
                    .map(step -> Action.named(step.action()).feature())
                    .collect(Collectors.toSet());
        }

        Optional<String> brokenRule() {
            return failure.filter(RuleViolation.class::isInstance).map(broken -> ((RuleViolation) broken).rule());
        }
    }

    private final World world;
    private final List<OperatorStep> steps = new ArrayList<>();
    private final List<String> succeeded = new ArrayList<>();

    private Sequence(World world) {
        this.world = world;
    }

    /** Runs the scripts of a seed of the {@link PairSchedule}. Any other seed forms a cluster and draws that many further steps. */
    static Result generate(long seed, int actions) {
        return PairSchedule.featuresOf(seed)
                .map(features -> scripted(seed, new ScriptedGenerator(seed, features)))
                .orElseGet(() -> drawn(seed, actions));
    }

    /** Opens a bank, and draws that many further steps. */
    static Result generateBank(long seed, int actions) {
        BankGenerator generator = new BankGenerator(seed);
        return run("bank" + seed, sequence -> {
            generator.opening().forEach(sequence::perform);
            for (int step = 0; step < actions; step++) {
                sequence.perform(generator.next(sequence.world));
            }
        });
    }

    private static Result scripted(long seed, ScriptedGenerator generator) {
        return run(
                "seed" + seed,
                sequence -> Stream.generate(() -> generator.next(sequence.world))
                        .takeWhile(Optional::isPresent)
                        .forEachOrdered(step -> sequence.perform(step.get())));
    }

    private static Result drawn(long seed, int actions) {
        Generator generator = new Generator(seed);
        return run("seed" + seed, sequence -> {
            while (sequence.steps.size() <= actions) {
                sequence.perform(generator.next(sequence.world));
            }
        });
    }

    /** Runs the steps that are possible when their turn comes, and skips the others. */
    static Result replay(String name, List<OperatorStep> steps) {
        return replay(name, steps, world -> {});
    }

    /** The same, with a planted fault after the last step, of which the model and the ledger are not told. */
    static Result replay(String name, List<OperatorStep> steps, Consumer<World> planted) {
        return run(name, sequence -> {
            for (OperatorStep step : steps) {
                if (Action.named(step.action()).possibleSteps(sequence.world).contains(step)) {
                    sequence.perform(step);
                }
            }
            planted.accept(sequence.world);
        });
    }

    private static Result run(String name, Consumer<Sequence> body) {
        World world = new World(name);
        Sequence sequence = new Sequence(world);
        Optional<Throwable> failure = Optional.empty();
        try (world) {
            body.accept(sequence);
            world.trace("END: start all nodes, repair and check");
            world.ledger.nextStep();
            world.bank.ifPresent(Bank::pause);
            new Runbook(world).repairAndCheck();
            world.bank.ifPresent(bank -> BankChecks.check(world, bank));
        } catch (RuntimeException | AssertionError e) {
            failure = Optional.of(e);
        }
        int acknowledged = world.ledger.acknowledgedCount()
                + world.bank.map(Bank::acknowledgedTransfers).orElse(0);
        return new Result(name, sequence.steps, sequence.succeeded, acknowledged, failure);
    }

    private void perform(OperatorStep step) {
        steps.add(step);
        world.trace("STEP " + steps.size() + ": " + step);
        world.ledger.nextStep();
        world.justStarted.clear();
        world.bank.filter(Bank::serves).ifPresent(Bank::trade);
        int failedBefore = world.failedCommands();
        Action.named(step.action()).effect().accept(world, step);
        if (world.failedCommands() == failedBefore) {
            succeeded.add(step.action());
        }
        world.settle();
        world.writers.round();
        world.machines().forEach(Machine::noteKeys);
        FencingChecks.check(world);
        VersionChecks.check(world);
        BankChecks.checkIfServing(world);
    }
}
