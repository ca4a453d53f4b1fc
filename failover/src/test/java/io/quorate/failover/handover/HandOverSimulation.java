package io.quorate.failover.handover;

import io.quorate.failover.handover.ModelPort.Call;
import io.quorate.failover.handover.ModelShard.Slot;
import io.quorate.failover.handover.SafetyRules.Rule;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.KeyRanges.Range;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Runs the real split and switchover over a {@link ModelWorld}, on one thread. The seed decides everything. */
final class HandOverSimulation {
    /** What happens to a call. */
    enum Fault {
        NONE,
        CRASH_BEFORE,
        CRASH_AFTER,
        /** The runner crashes, and its call arrives later. */
        CRASH_IN_FLIGHT,
        REQUEST_LOST,
        REPLY_LOST,
        /** The reply is lost, and the call is made again a little later. */
        REPEATED,
        /** Another runner adopts the operation, and this one goes on after a pause. */
        DEPOSED,
        /** The operator aborts the operation at its runner. */
        ABORTED,
        /** The runner pauses, while another command aborts its operation and perhaps begins it again. */
        OVERTAKEN
    }

    /** Which procedures run. */
    enum Scenario {
        SPLIT,
        SWITCHOVER,
        /** The operator aborts it while writes are stopped. */
        ABORTED_SPLIT,
        ABORTED_SWITCHOVER,
        TWO_SPLITS_OF_ONE_SHARD,
        TWO_SPLITS_OF_ONE_ROUTE,
        TWO_SWITCHOVERS,
        SWITCHOVER_AND_BACK,
        SPLIT_AND_SWITCHOVER
    }

    private record Intent(boolean split, ModelCluster cluster, ShardId shard) {}

    private record Event(long atNanos, long order, Runnable action) {}

    private record Line(long atNanos, int runner, Object what) {}

    private static final class CrashException extends RuntimeException {
        private static final long serialVersionUID = 1;

        CrashException() {
            super(null, null, false, false);
        }
    }

    static final ShardId ORDERS = new ShardId("orders");

    private static final ShardId CARTS = new ShardId("carts");
    private static final Duration MAX_PAUSE = Duration.ofMillis(600);
    private static final int MOST_TICKS = 20_000;
    private static final int MOST_FAILURES = 3;

    final ModelWorld world;
    /** The kinds of outcome that the runners have reported. */
    final Set<String> outcomes = new HashSet<>();

    int calls;
    /** How many next steps of findings the operator had to take. */
    int operatorSteps;

    private final long seed;
    private final Scenario scenario;
    private final List<SafetyRules> families = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::order));
    private final List<Line> trace = new ArrayList<>();
    /** The shards whose demotion crossed an abort, or arrived after the end of its operation. */
    private final Set<ModelShard> demotedLate = new HashSet<>();

    private IntFunction<Fault> faults;
    private boolean abortsInPause;
    private boolean calm;
    private boolean excusesLateDemotion;
    private int runners;
    private final Set<Runner> abortsUnderWay = new HashSet<>();
    private int ticks;

    HandOverSimulation(long seed, Scenario scenario) {
        this.seed = seed;
        this.scenario = scenario;
        this.abortsInPause = scenario == Scenario.ABORTED_SPLIT || scenario == Scenario.ABORTED_SWITCHOVER;
        this.world = new ModelWorld(seed);
        world.home.routes.put("r", new KeyRanges(List.of(new Range("", "k", CARTS), new Range("k", "", ORDERS))));
        addShard(ORDERS, "mz");
        if (scenario == Scenario.TWO_SPLITS_OF_ONE_ROUTE) {
            addShard(CARTS, "ah");
        }
    }

    private void addShard(ShardId name, String prefixes) {
        ModelShard shard = world.home.create(name, false);
        SafetyRules family = new SafetyRules(world, name, prefixes);
        families.add(family);
        family.hasArchive = (seed & 1) != 0;
        if (family.hasArchive) {
            ModelWorld.addSlot(shard, "archive", "archive:/old/" + name);
        }
        if ((seed & 2) != 0) {
            ModelWorld.addSlot(shard, "reader", "");
            shard.peers.add(world.home.peer("n2", Role.OBSERVER));
        }
        for (int i = 0; i < 6; i++) {
            family.write();
        }
    }

    /** Gives one call a fault. Links stay up, and the operator does not interfere. */
    void runWithFault(int call, Fault fault) {
        calm = true;
        excusesLateDemotion = abortsInPause;
        run(number -> number == call ? fault : Fault.NONE);
    }

    /** Gives up to eight calls random faults, and lets the operator interfere with a split. */
    void runWithRandomFaults() {
        int rarity = 8 << world.random.nextInt(4);
        int[] left = {8};
        excusesLateDemotion = true;
        if (world.oneIn(2)) {
            after(world.random.nextInt(60), this::loseHalf);
        }
        if (world.oneIn(4)) {
            after(world.random.nextInt(100), this::promoteDuringSplit);
        }
        Fault[] kinds = Fault.values();
        run(number -> world.oneIn(rarity) && left[0]-- > 0 ? kinds[world.random.nextInt(kinds.length)] : Fault.NONE);
    }

    private void run(IntFunction<Fault> chosen) {
        faults = chosen;
        try {
            begin();
            settle();
            faults = number -> Fault.NONE;
            calm = true;
            followFindings();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(e.getMessage() + " " + this, e);
        }
    }

    /** Returns the seed, and the last changes, faults and outcomes. */
    @Override
    public String toString() {
        return trace.stream()
                .skip(Math.max(0, trace.size() - 80))
                .map(line -> line.atNanos() / 1_000_000 + " ms, runner " + line.runner() + ": " + line.what())
                .collect(Collectors.joining("\n", "(" + scenario + ", seed " + seed + ")\n", ""));
    }

    private void begin() {
        Intent split = new Intent(true, world.home, ORDERS);
        Intent switchover = new Intent(false, world.home, ORDERS);
        List<Intent> intents =
                switch (scenario) {
                    case SPLIT, ABORTED_SPLIT -> List.of(split);
                    case SWITCHOVER, ABORTED_SWITCHOVER -> List.of(switchover);
                    case TWO_SPLITS_OF_ONE_SHARD -> List.of(split, split);
                    case TWO_SPLITS_OF_ONE_ROUTE -> List.of(split, new Intent(true, world.home, CARTS));
                    case TWO_SWITCHOVERS -> List.of(switchover, switchover);
                    case SWITCHOVER_AND_BACK -> List.of(switchover, new Intent(false, world.remote, ORDERS));
                    case SPLIT_AND_SWITCHOVER -> List.of(split, switchover);
                };
        if (!intents.get(0).split()) {
            attachStandby();
            families.get(0).hasArbiter = (seed & 4) != 0;
            if (families.get(0).hasArbiter) {
                world.setArbiter(world.home.get(ORDERS));
            }
        } else if (scenario == Scenario.SPLIT_AND_SWITCHOVER) {
            after(world.random.nextInt(40), this::attachStandby);
        }
        for (int i = 0; i < intents.size(); i++) {
            new Runner(intents.get(i), false, MOST_FAILURES).stepAfter(i * world.random.nextInt(40));
        }
    }

    private void attachStandby() {
        if (world.home.get(ORDERS).isWritable()) {
            world.attachStandby(ORDERS);
            families.get(0).hasStandby = true;
        }
    }

    private void loseHalf() {
        world.home
                .find(new ShardId("orders-b"))
                .filter(half -> !half.isWritable())
                .ifPresent(half -> half.state = State.REMOVED);
    }

    private void promoteDuringSplit() {
        ModelShard source = world.home.get(ORDERS);
        if (!families.get(0).hasStandby && !source.isWritable() && !source.isSealed()) {
            source.promote(Inheritance.NOTHING);
        }
    }

    private void after(int delayTicks, Runnable action) {
        events.add(new Event(world.nowNanos + delayTicks * ModelWorld.TICK_NANOS, world.random.nextLong(), action));
    }

    /** Also runs inside a call, so that everything else can happen between any two calls of one runner. */
    private void pass(int count) {
        for (int i = 0; i < count; i++) {
            Rule.THERE_IS_A_WAY_ON.check(++ticks < MOST_TICKS, () -> "a procedure does not end");
            world.tick(calm);
            if (world.oneIn(4)) {
                families.forEach(SafetyRules::write);
            }
            while (!events.isEmpty() && events.peek().atNanos() < world.nowNanos) {
                events.remove().action().run();
            }
        }
    }

    private void settle() {
        while (!events.isEmpty()) {
            pass(1);
        }
    }

    /** Takes the next step of each finding, as {@code ProtectionLapses} names it, until there is none. */
    private void followFindings() {
        for (int round = 0; ; round++) {
            world.tick(true);
            world.tick(true);
            List<Runnable> steps = nextSteps(round % 2 == 1);
            if (steps.isEmpty()) {
                break;
            }
            Rule.THERE_IS_A_WAY_ON.check(round < 6, () -> "the steps of the findings do not lead back to health");
            operatorSteps++;
            steps.get(0).run();
            settle();
        }

        families.forEach(SafetyRules::checkAlways);
        families.forEach(SafetyRules::checkHealthy);
    }

    private List<Runnable> nextSteps(boolean abort) {
        List<Runnable> steps = new ArrayList<>();
        for (ModelCluster cluster : world.clusters) {
            cluster.plans.values().stream()
                    .filter(plan -> !plan.isDone())
                    .map(plan -> new Intent(plan.isSplit(), cluster, plan.shard()))
                    .forEach(intent -> steps.add(() -> new Runner(intent, abort, 0).stepAfter(0)));
        }
        for (ModelShard shard : world.shards()) {
            for (Slot slot : shard.slots.values()) {
                if (slot.problem.isPresent() && shard.isWritable()) {
                    steps.add(() -> shard.changeSlot(SlotCommand.of(SlotCommand.Operation.DROP, slot.command.slot())));
                }
            }
            if (shard.isWritable() && world.hasArbiterProblem(shard)) {
                steps.add(() -> world.setArbiter(shard));
            }
        }
        // No finding reports this case; see docs/internals/hand-over.md.
        for (ModelShard shard : world.shards()) {
            if (excusesLateDemotion
                    && demotedLate.contains(shard)
                    && !shard.isSealed()
                    && !familyOf(shard.id).takesWrites()) {
                steps.add(() -> {
                    outcomes.add("demoted late");
                    shard.promote(Inheritance.NOTHING);
                });
            }
        }
        return steps;
    }

    /** Carries out one intent. A successor adopts the intent if the runner crashes or fails. */
    private final class Runner implements ModelPort.Network {
        private final int number = ++runners;
        private final Intent intent;
        private final Procedure<HandOverReport> procedure;
        private final int failuresLeft;
        private boolean aborts;
        private boolean beginsAgain;
        private boolean deposed;
        private boolean acting;

        Runner(Intent intent, boolean aborts, int failuresLeft) {
            this.intent = intent;
            this.aborts = aborts;
            this.failuresLeft = failuresLeft;
            ClusterPort here = new ModelPort(world, intent.cluster(), this);
            ClusterPort there = new ModelPort(world, world.other(intent.cluster()), this);
            Optional<String> boundary = Optional.of(intent.shard().equals(ORDERS) ? "t" : "e");
            Optional<String> archives = Optional.of("/new").filter(any -> familyOf(intent.shard()).hasArchive);
            this.procedure = intent.split()
                    ? new ShardSplit(here, intent.shard(), this::log)
                            .procedure(new ShardSplit.Request(List.of(), boundary, archives, MAX_PAUSE))
                    : new StandbySwitchover(here, there, intent.shard(), this::log)
                            .procedure(new StandbySwitchover.Request(ModelWorld.STANDBY, List.of(), true, MAX_PAUSE));
        }

        private void log(Object what) {
            trace.add(new Line(world.nowNanos, number, what));
        }

        void stepAfter(int delayTicks) {
            after(delayTicks, this::step);
        }

        private void step() {
            boolean aborting = aborts;
            if (aborting) {
                abortsUnderWay.add(this);
            }
            try {
                acting = false;
                NextStep<HandOverReport> step =
                        aborting ? procedure.nextOfAbort(world.nowNanos) : procedure.next(world.nowNanos);
                if (step instanceof NextStep.Act<HandOverReport> act) {
                    acting = true;
                    noteProgress(act.progress());
                    act.change().run();
                    stepAfter(0);
                } else if (step instanceof NextStep.Wait<HandOverReport> wait) {
                    after(wait.nanos() == 0 ? -1 : (int) (wait.nanos() / ModelWorld.TICK_NANOS), this::step);
                } else {
                    log(step);
                    end(step.getClass().getSimpleName());
                }
            } catch (CrashException e) {
                end("crashed");
                adopt(aborts, failuresLeft);
            } catch (AdminException e) {
                log(e);
                end(e.error());
                if (failuresLeft > 0) { // An abort that is refused has come too late, so the operation goes on.
                    adopt(aborts && !(aborting && e.error().equals("REFUSED")), failuresLeft - 1);
                }
            }
        }

        private void noteProgress(String line) {
            if (abortsInPause && line.startsWith("sending")) {
                abortsInPause = false;
                aborts = true;
            }
            familyOf(intent.shard()).hasArbiter &= !line.equals(StandbySwitchover.ARBITER_STAYS_BEHIND);
        }

        private void end(String outcome) {
            outcomes.add(outcome);
            abortsUnderWay.remove(this);
            if (beginsAgain) {
                new Runner(intent, false, 1).stepAfter(0);
            }
        }

        private void adopt(boolean abort, int failures) {
            if (!deposed) {
                deposed = true;
                new Runner(intent, abort, failures).stepAfter(world.random.nextInt(10));
            }
        }

        @Override
        public <R> R send(Call<R> call) {
            if (call.changes() && !acting) {
                throw new AssertionError("a procedure changes the cluster while it decides: " + call);
            }
            Fault fault = faults.apply(calls++);
            if (fault != Fault.NONE) {
                log(fault);
            }
            switch (fault) {
                case CRASH_AFTER, REPLY_LOST -> deliverUnanswered(call);
                case CRASH_IN_FLIGHT -> after(delay(), () -> deliverUnanswered(call));
                case REPEATED -> {
                    deliverUnanswered(call);
                    pass(world.random.nextInt(5));
                }
                case DEPOSED -> {
                    adopt(aborts, failuresLeft);
                    pass(delay());
                }
                case OVERTAKEN -> {
                    Runner other = new Runner(intent, true, 1);
                    other.beginsAgain = !world.oneIn(3);
                    other.stepAfter(0);
                    pass(delay());
                }
                default -> aborts |= fault == Fault.ABORTED;
            }
            return switch (fault) {
                case CRASH_BEFORE, CRASH_AFTER, CRASH_IN_FLIGHT -> throw new CrashException();
                case REQUEST_LOST, REPLY_LOST -> throw new AdminException("NO_ANSWER", "no answer to " + call);
                default -> deliver(call);
            };
        }

        private Optional<HandOverPlan> storedPlan() {
            return Optional.ofNullable(intent.cluster().plans.get(intent.shard()));
        }

        private int delay() {
            return world.random.nextInt(world.oneIn(2) ? 15 : 150);
        }

        private void deliverUnanswered(Call<?> call) {
            try {
                deliver(call);
            } catch (AdminException unheard) {
                log(unheard);
            }
        }

        private <R> R deliver(Call<R> call) {
            if (!call.changes()) {
                return call.effect().get();
            }
            log(call);
            Optional<HandOverPlan> before = storedPlan();
            if (call.name().equals(LogOps.DEMOTE.name())
                    && (!abortsUnderWay.isEmpty()
                            || before.filter(plan -> plan.stage() == Stage.PREPARING)
                                    .isEmpty())) {
                call.cluster().find(call.shard()).filter(ModelShard::isWritable).ifPresent(demotedLate::add);
            }
            R reply = call.effect().get();
            // An operator who abandons a committed switchover is told that its arbiter may be gone.
            if (before.filter(plan -> plan.stage() == Stage.COMMITTED).isPresent()
                    && storedPlan().isEmpty()) {
                familyOf(intent.shard()).hasArbiter = false;
            }
            families.forEach(SafetyRules::checkAlways);
            return reply;
        }
    }

    private SafetyRules familyOf(ShardId origin) {
        return families.get(origin.equals(ORDERS) ? 0 : 1);
    }
}
