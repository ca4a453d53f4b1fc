package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.ModelShard.Slot;
import io.quorate.failover.operations.handover.SafetyRules.Rule;
import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.KeyRanges.Range;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.slot.SlotCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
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
        /** The caller stops waiting, and its call arrives later. */
        DELAYED,
        /** The metadata has no leader for a while. */
        METADATA_DOWN,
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
        SPLIT_AND_SWITCHOVER,
        REPLACE,
        DRAIN,
        SPLIT_AND_REPLACE,
        DRAIN_AND_SPLIT;

        /** Returns those that have only splits and switchovers. */
        static List<Scenario> handOvers() {
            return List.of(values()).subList(0, REPLACE.ordinal());
        }

        static Scenario of(long seed) {
            return handOvers().get((int) (seed / SETUPS % handOvers().size()));
        }
    }

    /** Who runs the procedures. */
    enum Runs {
        IN_THE_COMMAND,
        ON_THE_LEADER
    }

    private record Event(long atNanos, long order, Runnable action) {}

    private record Line(long atNanos, int runner, Object what) {}

    /** A seed's four lowest bits give the shard an archive, a reader with an observer, an arbiter, and demotions without tickets. */
    static final int SETUPS = 16;

    static final ShardId ORDERS = new ShardId("orders");

    private static final ShardId CARTS = new ShardId("carts");

    private static final int MOST_TICKS = 20_000;
    private static final int MOST_FAILURES = 3;

    final ModelWorld world;
    /** The kinds of outcome that the runners have reported. */
    final Set<String> outcomes = new HashSet<>();

    int calls;
    int callers;
    /** Whether a shard took writes once nothing was under way, before the operator looked at the findings. */
    boolean tookWritesUnattended;
    /** How many next steps of findings the operator had to take. */
    int operatorSteps;

    private final long seed;
    private final Scenario scenario;
    private final Runs runs;
    private final Map<ModelCluster, ModelOperations> leaders = new LinkedHashMap<>();
    private final List<SafetyRules> families = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::order));
    private final List<Line> trace = new ArrayList<>();

    private IntFunction<Fault> faults;
    private boolean abortsInPause;
    private boolean calm;

    private int ticks;

    HandOverSimulation(long seed, Scenario scenario, Runs runs) {
        this.runs = runs;
        this.seed = seed;
        this.scenario = scenario;
        this.abortsInPause = scenario == Scenario.ABORTED_SPLIT || scenario == Scenario.ABORTED_SWITCHOVER;
        this.world = new ModelWorld(seed);
        for (ModelCluster cluster : world.clusters) {
            cluster.hasTickets = (seed & 8) == 0;
            leaders.put(cluster, new ModelOperations(this));
        }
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

    /** Runs each scenario and setup once for each of its calls, with the fault at that call. */
    static void atEveryCall(
            Runs runs,
            List<Scenario> scenarios,
            List<Integer> setups,
            Fault fault,
            Consumer<HandOverSimulation> check) {
        for (Scenario scenario : scenarios) {
            for (int seed : setups) {
                HandOverSimulation run;
                int call = 0;
                do {
                    run = new HandOverSimulation(seed, scenario, runs);
                    run.runWithFault(call, fault);
                    check.accept(run);
                } while (call++ < run.calls);
            }
        }
    }

    /** Gives one call a fault. Links stay up, and the operator does not interfere. */
    void runWithFault(int call, Fault fault) {
        calm = true;

        run(number -> number == call ? fault : Fault.NONE);
    }

    /** Gives up to eight calls random faults, and lets the operator interfere with a split. */
    void runWithRandomFaults() {
        int rarity = 8 << world.random.nextInt(4);
        int[] left = {8};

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
            tookWritesUnattended = families.stream().allMatch(SafetyRules::takesWrites);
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
        ModelTask split = new ModelTask(true, world.home, ORDERS);
        ModelTask switchover = new ModelTask(false, world.home, ORDERS);
        ModelTask replace = new ModelTask(ModelTask.Kind.REPLACE, world.home, ORDERS);
        ModelTask drain = new ModelTask(ModelTask.Kind.DRAIN, world.home, ORDERS);
        List<ModelTask> tasks = switch (scenario) {
            case SPLIT, ABORTED_SPLIT -> List.of(split);
            case SWITCHOVER, ABORTED_SWITCHOVER -> List.of(switchover);
            case TWO_SPLITS_OF_ONE_SHARD -> List.of(split, split);
            case TWO_SPLITS_OF_ONE_ROUTE -> List.of(split, new ModelTask(true, world.home, CARTS));
            case TWO_SWITCHOVERS -> List.of(switchover, switchover);
            case SWITCHOVER_AND_BACK -> List.of(switchover, new ModelTask(false, world.remote, ORDERS));
            case SPLIT_AND_SWITCHOVER -> List.of(split, switchover);
            case REPLACE -> List.of(replace);
            case DRAIN -> List.of(drain);
            case SPLIT_AND_REPLACE -> List.of(split, replace);
            case DRAIN_AND_SPLIT -> List.of(drain, split);
        };
        if (tasks.get(0).equals(switchover)) {
            attachStandby();
            families.get(0).hasArbiter = (seed & 4) != 0;
            if (families.get(0).hasArbiter) {
                world.setArbiter(world.home.get(ORDERS));
            }
        } else if (scenario == Scenario.SPLIT_AND_SWITCHOVER) {
            after(world.random.nextInt(40), this::attachStandby);
        }
        for (int i = 0; i < tasks.size(); i++) {
            ModelTask task = tasks.get(i);
            after(i * world.random.nextInt(40), () -> start(task, false, MOST_FAILURES));
        }
    }

    private void start(ModelTask task, boolean abort, int failures) {
        if (runs == Runs.IN_THE_COMMAND) {
            new ModelCommand(this, task, abort, failures).stepAfter(-1);
        } else if (leaders.get(task.cluster()).submit(task, abort).isEmpty() && failures > 0) {
            after(delay(), () -> start(task, abort, failures - 1));
        }
    }

    Fault nextFault() {
        return faults.apply(calls++);
    }

    /** Returns true once, in a scenario whose operator aborts while writes are stopped. */
    boolean takeAbortInPause() {
        boolean aborts = abortsInPause;
        abortsInPause = false;
        return aborts;
    }

    /** Returns a random number of ticks. */
    int delay() {
        return world.random.nextInt(world.oneIn(2) ? 15 : 150);
    }

    void log(int caller, Object what) {
        trace.add(new Line(world.nowNanos, caller, what));
    }

    void checkAlways() {
        families.forEach(SafetyRules::checkAlways);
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

    void after(int delayTicks, Runnable action) {
        events.add(new Event(world.nowNanos + delayTicks * ModelWorld.TICK_NANOS, world.random.nextLong(), action));
    }

    /** Also runs inside a call, so that everything else can happen between any two calls of one runner. */
    void pass(int count) {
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
        while (!events.isEmpty() || world.clusters.stream().anyMatch(it -> world.nowNanos < it.downUntilNanos)) {
            pass(1);
        }
        leaders.values().forEach(ModelOperations::checkEnded);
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
                    .map(plan -> new ModelTask(plan.isSplit(), cluster, plan.shard()))
                    .forEach(task -> steps.add(() -> start(task, abort, 0)));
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
        // The status leaves this finding out while a plan is unfinished.
        for (ModelShard shard : world.shards()) {
            if (steps.isEmpty() && shard.mayBeDemotedLate()) {
                steps.add(() -> {
                    outcomes.add("demoted late");
                    shard.promote(Inheritance.NOTHING);
                });
            }
        }
        return steps;
    }

    SafetyRules familyOf(ShardId origin) {
        return families.get(origin.equals(ORDERS) ? 0 : 1);
    }
}
