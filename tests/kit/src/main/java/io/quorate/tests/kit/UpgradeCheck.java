package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Consumer;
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
            return history.size();
        }

        @Override
        public String toString() {
            return from == to
                    ? "at apply version " + from
                    : "with a raise from apply version " + from + " to " + to + " in batch " + raise;
        }
    }

    private final Build old;
    private final Build current;
    private final Subject subject;

    /** Checks what the builds claim about their versions. */
    UpgradeCheck(Supplier<? extends Application> oldBuild, Subject subject) {
        this.old = Build.of("the old build", oldBuild);
        this.current = Build.of("the new build", subject::newInstance);
        this.subject = subject;
        checkClaims();
    }

    /** Runs the commands of a plan at each shared version and across each raise, and returns the number of restarts. */
    int run(HistoryWriter.Plan plan, SplittableRandom random, Consumer<History> beginning) {
        int restarts = 0;
        for (int raise = 0; raise <= current.newest() - current.oldest(); raise++) {
            int lastFrom = Math.min(old.newest(), current.newest() - raise);
            for (int from = Math.max(old.oldest(), current.oldest()); from <= lastFrom; from++) {
                HistoryWriter.Written written = HistoryWriter.write(
                        subject,
                        plan.upgrading(from, from + raise, old.factory().get()),
                        random.split());
                History history = written.history();
                beginning.accept(history);
                Scenario scenario = new Scenario(history, from, from + raise, history.firstWith(EntryKind.VERSIONS));
                long seed = random.nextLong();
                restarts += new HistoryCheck(subject, written)
                        .confirmed(
                                () -> new Comparison(scenario, written.transcript(), new SplittableRandom(seed)).run());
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
        checkSince("trimsSinceVersion", 1, before.trimsSinceVersion(), after.trimsSinceVersion());
        checkSince("migratesSinceVersion", 2, before.migratesSinceVersion(), after.migratesSinceVersion());
        if (before instanceof StatefulApplication != after instanceof StatefulApplication) {
            throw new BrokenRule(
                    Finding.SAVE_NOT_PORTABLE, "only one of the builds keeps its own state, and a shard cannot switch");
        }
    }

    /** @param lowest the first version at which the declaration can have an effect */
    private void checkSince(String method, int lowest, OptionalInt before, OptionalInt after) {
        for (int version = Math.max(lowest, Math.max(old.oldest(), current.oldest()));
                version <= old.newest();
                version++) {
            if (before.orElse(Integer.MAX_VALUE) <= version != after.orElse(Integer.MAX_VALUE) <= version) {
                throw new BrokenRule(
                        Finding.BUILDS_DIFFER,
                        old + " and " + current + " disagree on " + method + "() at a version that both have");
            }
        }
    }

    /** All runs of one scenario. */
    private final class Comparison {
        private final Scenario scenario;
        private final Transcript reference;
        private final RandomGenerator random;
        private int restarts;

        Comparison(Scenario scenario, Transcript reference, RandomGenerator random) {
            this.scenario = scenario;
            this.reference = reference;
            this.random = random;
        }

        /** Returns the number of restarts. */
        int run() {
            try (Replay run = open(old)) {
                while (run.hasNext() && scenario.versionAfter(run.nextBatch()) <= old.newest()) {
                    try {
                        step(run, old, run.nextBatch(), Finding.BUILDS_DIFFER, "in " + old);
                    } catch (BrokenRule broken) {
                        throw broken.finding() == Finding.BUILDS_DIFFER ? explained(broken, run) : broken;
                    }
                }
            }
            runWithRestarts(old);
            if (scenario.from() == scenario.to()) {
                runWithRestarts(current);
            }
            return restarts;
        }

        /** A build that checks a stored description of its data can name a difference which the comparison sees only as bytes. */
        private BrokenRule explained(BrokenRule difference, Replay ofOld) {
            List<LogRecord> command = scenario.history().steps().stream()
                    .flatMap(step -> step.checked().stream())
                    .limit(1)
                    .map(payload -> LogRecord.sessionless(EntryKind.USER, payload))
                    .toList();
            try {
                ofOld.checkpoint(true);
                ofOld.crash(current.factory().get());
                DrivenReplica replica = ofOld.replica();
                DrivenLeader leader =
                        new DrivenLeader(replica, replica.machine().position().clusterTimeMillis());
                BrokenRule.applying(replica, () -> command.isEmpty() ? List.of() : leader.commit(command));
                return replica.badRow()
                        .map(problem -> new BrokenRule(
                                Finding.BUILDS_DIFFER,
                                difference.getMessage() + System.lineSeparator()
                                        + "  in the new build, on the old one's state, " + problem))
                        .orElse(difference);
            } catch (BrokenRule objection) {
                return new BrokenRule(
                        Finding.BUILDS_DIFFER,
                        difference.getMessage() + System.lineSeparator()
                                + "  the new build cannot continue from the old one's state: " + objection.getMessage(),
                        objection.getCause());
            }
        }

        /** Each restart changes the build, as long as both have the version in force. The last batch is always followed by one. */
        private void runWithRestarts(Build first) {
            Finding finding = scenario.from() == scenario.to() ? Finding.SAVE_NOT_PORTABLE : Finding.RAISE_DIFFERS;
            Build running = first;
            String where = "in " + first;
            try (Replay run = open(first)) {
                for (int batch = 0; batch < scenario.batches(); batch++) {
                    List<AppendOutcome> outcomes = step(run, running, batch, finding, where);
                    boolean oldMayGoOn = scenario.versionAfter(batch + 1) <= old.newest();
                    boolean mustRestart = batch == scenario.batches() - 1 || (running == old && !oldMayGoOn);
                    if (mustRestart || random.nextInt(RESTART_EVERY) == 0) {
                        Build next = running == current && oldMayGoOn ? old : current;
                        where = "in " + next + ", which opened the save of " + running + " after batch " + batch;
                        restart(run, next, finding, where);
                        running = next;
                        compare(run.commit(outcomes, asked(batch)), running, batch, finding, where);
                    }
                }
            }
        }

        private void restart(Replay run, Build next, Finding finding, String where) {
            restarts++;
            try {
                run.checkpoint(true);
                run.crash(next.factory().get());
            } catch (BrokenRule broken) {
                throw new BrokenRule(finding, broken.getMessage() + " " + where + ", " + scenario, broken.getCause());
            }
        }

        private List<AppendOutcome> step(Replay run, Build build, int batch, Finding finding, String where) {
            List<AppendOutcome> outcomes = run.apply();
            compare(run.commit(outcomes, asked(batch)), build, batch, finding, where);
            return outcomes;
        }

        private List<Bytes> asked(int batch) {
            return scenario.history().steps().get(batch).asked();
        }

        private void compare(Observation found, Build build, int batch, Finding finding, String where) {
            Observation expected = reference.steps().get(batch);
            expected.differenceTo(build == old ? completed(found, expected) : found, scenario.history(), batch)
                    .ifPresent(difference -> {
                        throw new BrokenRule(
                                finding,
                                where + ", " + difference.text() + "; the reference is " + current
                                        + " without restarts, " + scenario);
                    });
        }

        /** A new build may add a digest or a kind of query. Neither is replicated, so what only it offers is not compared. */
        private Observation completed(Observation ofOld, Observation ofNew) {
            Map<Bytes, Bytes> state = ofOld.state();
            if (state.isEmpty() != ofNew.state().isEmpty() && old.factory().get() instanceof StatefulApplication) {
                if (scenario.history().queries().isEmpty()) {
                    throw new IllegalArgumentException(
                            "the check cannot compare the builds, because only one has a digest; give it queries");
                }
                state = ofNew.state();
            }
            List<Optional<Bytes>> answers = new ArrayList<>(ofOld.answers());
            for (int i = 0; i < answers.size(); i++) {
                if (answers.get(i).isEmpty()) {
                    answers.set(i, ofNew.answers().get(i));
                }
            }
            return new Observation(ofOld.outcomes(), state, ofOld.timers(), answers);
        }

        private Replay open(Build build) {
            return new Replay(subject, scenario.history(), build.factory().get());
        }
    }
}
