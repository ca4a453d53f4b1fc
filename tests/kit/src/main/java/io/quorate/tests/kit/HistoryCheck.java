package io.quorate.tests.kit;

import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.tests.kit.Observation.Difference;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;

/**
 * Applies one history by several replicas of this JVM, and compares them with its leader.
 *
 * <p>Each replica differs from the leader in one way, which names the finding. But a clock or a random number can make any of them differ. So
 * a finding stands only if it repeats, while a replica that does just what the leader did keeps agreeing.
 */
final class HistoryCheck {
    private static final int DISTURBED_RUNS = 3;

    /** A result that a coin decides passes these once in 65,536 checks. */
    private static final int CONFIRMATIONS = 8;

    private static final String AGAIN = "when the same entries were applied again";

    /** A difference that the same calls of the application do not repeat. {@link Diagnosis} looks for its cause. */
    static final class Unrepeatable extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final BrokenRule broken;

        Unrepeatable(BrokenRule broken) {
            super(broken);
            this.broken = broken;
        }

        BrokenRule broken() {
            return broken;
        }
    }

    private final Subject subject;
    private final History history;
    private final Transcript reference;

    HistoryCheck(Subject subject, HistoryWriter.Written written) {
        this.subject = subject;
        this.history = written.history();
        this.reference = written.transcript();
    }

    /** Returns the number of restarts and crashes gone through. */
    int run(SplittableRandom random) {
        confirmed(this::follow);
        if (subject.newInstance() instanceof StatefulApplication) {
            long seed = random.nextLong();
            confirmed(() -> probe(new SplittableRandom(seed)));
        }
        int interruptions = 0;
        for (int i = 0; i < DISTURBED_RUNS; i++) {
            long seed = random.nextLong();
            interruptions += confirmed(() -> disturb(new SplittableRandom(seed)));
        }
        return interruptions;
    }

    /** Returns the result of a run that can be repeated. If it breaks a rule, it is repeated to tell a fault from chance. */
    int confirmed(IntSupplier run) {
        try {
            return run.getAsInt();
        } catch (BrokenRule broken) {
            if (broken.finding() == Finding.TRANSACTION_KEPT) {
                throw broken;
            }
            for (int i = 0; i < CONFIRMATIONS; i++) {
                repeatLeader();
                if (!breaksAgain(run, broken)) {
                    throw new Unrepeatable(new BrokenRule(
                            broken.finding() == Finding.QUERY_DIFFERS
                                    ? Finding.QUERY_DIFFERS
                                    : Finding.NOT_DETERMINISTIC,
                            broken.getMessage() + ", but not " + AGAIN,
                            broken.getCause()));
                }
            }
            throw broken;
        }
    }

    private static boolean breaksAgain(IntSupplier run, BrokenRule first) {
        try {
            run.getAsInt();
            return false;
        } catch (BrokenRule again) {
            return again.finding() == first.finding();
        }
    }

    private void repeatLeader() {
        try (Replay replay = new Replay(subject, history)) {
            while (replay.hasNext()) {
                compare(
                        replay.nextBatch(),
                        replay.nextAsLeader(),
                        Finding.NOT_DETERMINISTIC,
                        Finding.QUERY_DIFFERS,
                        AGAIN);
            }
        } catch (BrokenRule broken) {
            throw new Unrepeatable(broken);
        }
    }

    /** Runs a follower, which validates no command, asks for no hint, and answers no query before the end. */
    private int follow() {
        try (Replay replay = new Replay(subject, history)) {
            ((GuardedApplication) replay.replica().application()).skipHints();
            while (replay.hasNext()) {
                int batch = replay.nextBatch();
                Observation found =
                        replay.commit(replay.apply(), batch == history.size() - 1 ? asked(batch) : List.of());
                compare(
                        batch,
                        found,
                        Finding.READ_CHANGED_STATE,
                        Finding.QUERY_DIFFERS,
                        "on a replica that had validated no command and answered no query before, and never calls keysToRead");
            }
        }
        return 0;
    }

    /** Saves and views an own state around its entries. */
    private int probe(SplittableRandom random) {
        ProbedApplication probed =
                new ProbedApplication((StatefulApplication) subject.newInstance(), history.queries(), random);
        try (Replay replay = new Replay(subject, history, probed)) {
            while (replay.hasNext()) {
                compare(
                        replay.nextBatch(),
                        replay.commit(replay.apply(), List.of()),
                        Finding.READ_CHANGED_STATE,
                        Finding.QUERY_DIFFERS,
                        "on a replica that was saved, viewed and queried between its entries");
            }
        }
        return 0;
    }

    /** Gathers batches at will, writes checkpoints, and crashes, after which the log is applied again from the checkpoint. */
    private int disturb(SplittableRandom random) {
        Finding finding = Finding.STATE_OUTSIDE_TRANSACTION;
        String where = "by an instance that was started over the stored state";
        int mostCrashes = history.size() / 3 + 3;
        int crashes = 0;
        try (Replay replay = new Replay(subject, history)) {
            while (replay.hasNext()) {
                int batch = replay.nextBatch();
                List<AppendOutcome> outcomes = replay.apply();
                int event = random.nextInt(12);
                Observation found = event < 5 || !replay.hasNext()
                        ? replay.commit(outcomes, asked(batch))
                        : reference.steps().get(batch).withOutcomes(outcomes);
                compare(batch, found, finding, finding, where);
                if (event < 3) {
                    replay.checkpoint(event != 2);
                }
                if (event % 4 == 1 && crashes < mostCrashes) {
                    crashes++;
                    replay.crash(subject.newInstance());
                    compareOpened(replay, where);
                }
            }
        }
        return crashes;
    }

    /** What an own state lacks as soon as it is opened was missing in its save. */
    private void compareOpened(Replay replay, String where) {
        int batch = replay.nextBatch() - 1;
        Finding finding = replay.replica().hasOwnState() ? Finding.SAVE_DIFFERS : Finding.STATE_OUTSIDE_TRANSACTION;
        if (batch >= 0) {
            compare(
                    batch,
                    replay.commit(reference.steps().get(batch).outcomes(), asked(batch)),
                    finding,
                    finding,
                    where);
        }
    }

    private List<Bytes> asked(int batch) {
        return history.steps().get(batch).asked();
    }

    private void compare(int batch, Observation found, Finding ofState, Finding ofAnswer, String where) {
        Optional<Difference> difference = reference.steps().get(batch).differenceTo(found, history, batch);
        if (difference.isPresent()) {
            throw new BrokenRule(
                    difference.get().inAnswer() ? ofAnswer : ofState,
                    difference.get().text() + " " + where);
        }
    }
}
