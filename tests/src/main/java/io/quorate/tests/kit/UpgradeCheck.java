package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Applies a history as the replicas of a shard do during an upgrade: with either build, with a state that passes from one build to the other,
 * and across a raise of the apply version. The new build, undisturbed, is the reference for each of these runs.
 */
final class UpgradeCheck {
    /** Besides the fixed points, the state is saved and opened after one batch in this many. */
    private static final int RESTART_EVERY = 4;

    /** One build, with the apply versions that it claims. */
    record Build(String name, Supplier<? extends Application> factory, int oldest, int newest) {
        static Build of(String name, Supplier<? extends Application> factory) {
            Application sample = factory.get();
            if (sample.oldestVersion() < 1 || sample.oldestVersion() > sample.version()) {
                throw new IllegalArgumentException(name + " has oldestVersion() " + sample.oldestVersion()
                        + " and version() " + sample.version() + "; they must satisfy 1 <= oldestVersion <= version");
            }
            return new Build(name, factory, sample.oldestVersion(), sample.version());
        }

        @Override
        public String toString() {
            return name + " (" + oldest + ".." + newest + ")";
        }
    }

    /** A history that begins at one apply version and ends at another. If they differ, the batch {@code raise} raises it. */
    private record Scenario(History history, int from, int to, int raise) {
        int versionAfter(int batch) {
            return batch < raise ? from : to;
        }

        int batches() {
            return history.batches().size();
        }

        @Override
        public String toString() {
            return from == to
                    ? "at apply version " + from
                    : "with a raise from apply version " + from + " to " + to + " in batch " + raise;
        }
    }

    /** What a replica shows between two batches. */
    private record View(Map<Bytes, Bytes> state, Map<Bytes, Bytes> timers, List<Optional<Bytes>> answers) {}

    private final Build old;
    private final Build current;
    private final StateStoreFactory stores;
    private final Path directory;
    private final List<Bytes> queries;
    private final RandomGenerator random;
    private int runs;
    private int restarts;

    UpgradeCheck(
            Supplier<? extends Application> oldBuild,
            Supplier<? extends Application> newBuild,
            StateStoreFactory stores,
            Path directory,
            List<Bytes> queries,
            RandomGenerator random) {
        this.old = Build.of("the old build", oldBuild);
        this.current = Build.of("the new build", newBuild);
        this.stores = stores;
        this.directory = directory;
        this.queries = List.copyOf(queries);
        this.random = random;
    }

    /** Returns the number of restarts. */
    int run(History history) {
        checkClaims();
        int oldest = Math.max(old.oldest(), current.oldest());
        for (int version = oldest; version <= old.newest(); version++) {
            new Comparison(new Scenario(history, version, version, Integer.MAX_VALUE)).run();
        }
        for (int from = oldest; from <= old.newest(); from++) {
            for (int to = from + 1; to <= current.newest(); to++) {
                int raise = 1 + random.nextInt(history.batches().size());
                new Comparison(new Scenario(history.withRaise(raise, to), from, to, raise)).run();
            }
        }
        return restarts;
    }

    private void checkClaims() {
        Application before = old.factory().get();
        Application after = current.factory().get();
        if (!before.name().equals(after.name())) {
            throw new IllegalArgumentException("the old build is of the application '" + before.name()
                    + "', and the new one of '" + after.name() + "'");
        }
        if (old.newest() > current.newest()) {
            throw new IllegalArgumentException(old + " is newer than " + current + "; swap them");
        }
        if (current.oldest() > old.newest()) {
            throw new BrokenRule(
                    Finding.BUILDS_DIFFER,
                    old + " and " + current + " have no apply version in common; let oldestVersion() return "
                            + old.newest() + " until every shard is upgraded");
        }
        if (trimsSince(before) != trimsSince(after)) {
            throw new BrokenRule(
                    Finding.BUILDS_DIFFER,
                    old + " and " + current + " disagree on trimsSinceVersion() at a version that both have");
        }
        if (before instanceof StatefulApplication != after instanceof StatefulApplication) {
            throw new BrokenRule(
                    Finding.SAVE_NOT_PORTABLE, "only one of the builds keeps its own state, and a shard cannot switch");
        }
    }

    /** Returns the first shared version at which a build trims, or the one after the last. */
    private int trimsSince(Application build) {
        int since =
                Math.max(build.trimsSinceVersion().orElse(Integer.MAX_VALUE), Math.max(old.oldest(), current.oldest()));
        return Math.min(since, old.newest() + 1);
    }

    /** All runs of one scenario. */
    private final class Comparison {
        private final Scenario scenario;
        private final Reference reference;
        private final List<View> views = new ArrayList<>();

        Comparison(Scenario scenario) {
            this.scenario = scenario;
            this.reference = new Reference(scenario.history());
        }

        void run() {
            try (ReplicaRun run = open(current)) {
                for (int batch = 0; batch < scenario.batches(); batch++) {
                    reference.recorder().answered(batch, run.step(batch));
                    views.add(view(run));
                }
            }
            if (scenario.to() <= old.newest()) {
                try (ReplicaRun run = open(old)) {
                    for (int batch = 0; batch < scenario.batches(); batch++) {
                        step(run, old, batch, Finding.BUILDS_DIFFER, "in " + old);
                    }
                }
            }
            runWithRestarts(old);
            if (scenario.from() == scenario.to()) {
                runWithRestarts(current);
            }
        }

        /** Each restart changes the build, as long as both have the version in force. The last batch is always followed by one. */
        private void runWithRestarts(Build first) {
            Finding finding = scenario.from() == scenario.to() ? Finding.SAVE_NOT_PORTABLE : Finding.RAISE_DIFFERS;
            Build running = first;
            String where = "in " + first;
            try (ReplicaRun run = open(first)) {
                for (int batch = 0; batch < scenario.batches(); batch++) {
                    step(run, running, batch, finding, where);
                    boolean oldMayGoOn = scenario.versionAfter(batch + 1) <= old.newest();
                    boolean mustRestart = batch == scenario.batches() - 1 || (running == old && !oldMayGoOn);
                    if (mustRestart || random.nextInt(RESTART_EVERY) == 0) {
                        Build next = running == current && oldMayGoOn ? old : current;
                        where = "in " + next + ", which opened the save of " + running + " after batch " + batch;
                        restart(run, next, finding, where);
                        running = next;
                        compare(view(run), running, batch, finding, where);
                    }
                }
            }
        }

        private void restart(ReplicaRun run, Build next, Finding finding, String where) {
            restarts++;
            try {
                run.restartWith(next.factory().get());
            } catch (BrokenRule broken) {
                throw new BrokenRule(finding, broken.getMessage() + " " + where + ", " + scenario, broken.getCause());
            }
        }

        private void step(ReplicaRun run, Build build, int batch, Finding finding, String where) {
            List<AppendOutcome> outcomes = run.step(batch);
            reference.compareOutcomes(batch, outcomes, finding, where + against());
            compare(view(run), build, batch, finding, where);
        }

        private void compare(View found, Build build, int batch, Finding finding, String where) {
            View expected = views.get(batch);
            difference(expected, found, build).ifPresent(difference -> {
                throw new BrokenRule(finding, "after batch " + batch + " " + difference + " " + where + against());
            });
        }

        private String against() {
            return "; the reference is " + current + " without restarts, " + scenario;
        }

        private ReplicaRun open(Build build) {
            return new ReplicaRun(
                    scenario.history(),
                    stores,
                    directory.resolve("upgrade-" + runs++),
                    build.factory(),
                    Optional.of(scenario.from()));
        }
    }

    private View view(ReplicaRun run) {
        return new View(
                run.state(), run.timers(), queries.stream().map(run::ask).toList());
    }

    /** A new build may add a digest or a kind of query. Neither is replicated, so what only it offers is not compared. */
    private Optional<String> difference(View expected, View found, Build build) {
        Map<Bytes, Bytes> wanted = expected.state();
        Map<Bytes, Bytes> state = found.state();
        if (build == old && wanted.isEmpty() != state.isEmpty() && old.factory().get() instanceof StatefulApplication) {
            if (queries.isEmpty()) {
                throw new IllegalArgumentException(
                        "the check cannot compare the builds, because only one has a digest; give it queries");
            }
            wanted = state;
        }
        if (!wanted.equals(state)) {
            return Optional.of("the state had " + Reference.difference(wanted, state));
        }
        if (!expected.timers().equals(found.timers())) {
            return Optional.of("other timers were pending");
        }
        for (int i = 0; i < queries.size(); i++) {
            Optional<Bytes> answer = found.answers().get(i);
            if (!answer.equals(expected.answers().get(i)) && (answer.isPresent() || build == current)) {
                return Optional.of("query " + GuardedApplication.describe(queries.get(i)) + " was answered "
                        + HistoryCheck.describe(answer) + " instead of "
                        + HistoryCheck.describe(expected.answers().get(i)));
            }
        }
        return Optional.empty();
    }
}
