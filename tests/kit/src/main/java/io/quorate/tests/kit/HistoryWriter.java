package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.store.replica.StoredMigration;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriterId;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Writes a history by driving a leader at random: commands with retries, time, timers, a raise of the apply version with its migration, a
 * split and trims. What the leader shows on the way is the reference for all other replicas.
 */
final class HistoryWriter {
    static final long START_MILLIS = 1_700_000_000_000L;

    /** No timer is awaited beyond this time, at which seconds still fit into an int. */
    private static final long LAST_MILLIS =
            START_MILLIS + Duration.ofDays(12 * 365).toMillis();

    /** The longest pause between two batches has 2^31 ms, or 25 days. */
    private static final int PAUSE_BITS = 31;

    /** The session is the first entry, so this is its LSN. */
    private static final WriterId WRITER = new WriterId(1);

    private static final int WINDOW = 40;
    private static final int LARGEST_BATCH = 8;
    private static final int MOST_COURIER_STEPS = 13;
    private static final int LAST_TIMER_ROUNDS = 8;
    private static final int LAST_TIMERS_PER_ROUND = 64;
    private static final int MOST_TIMER_ROUNDS = 10_000;
    private static final int MOST_STEPS_PER_BATCH = 1024;

    /** From this many steps on, a trim or a migration that repeats itself counts as endless. */
    private static final int PATIENT_STEPS = 500;

    private static final int MOST_STEPS = 100_000;

    /**
     * What a history consists of.
     *
     * @param queriesPerBatch how many of the queries are asked after a batch; after the last one, all are
     * @param lastVersion the apply version to which it is raised on the way, unless it begins there
     * @param admission which commands are logged although the leader's own build rejects them
     */
    record Plan(
            List<Bytes> commands,
            List<Bytes> queries,
            int queriesPerBatch,
            int firstVersion,
            int lastVersion,
            boolean splits,
            Admission admission) {
        /** Returns the plan for a check of an upgrade, which asks all queries after each batch. */
        Plan upgrading(int from, int to, Application oldBuild) {
            return new Plan(
                    commands,
                    queries,
                    queries.size(),
                    from,
                    to,
                    splits,
                    (command, version) -> admission.admits(command, version)
                            || version <= oldBuild.version() && accepts(oldBuild, command, version));
        }

        private static boolean accepts(Application build, Bytes command, int version) {
            try {
                build.validate(command, version);
                return true;
            } catch (RuntimeException rejected) {
                return false;
            }
        }
    }

    /** Stands for a leader of another build. */
    @FunctionalInterface
    interface Admission {
        boolean admits(Bytes command, int applyVersion);
    }

    /** A history, and what its leader showed. */
    record Written(History history, Transcript transcript) {}

    /** Where a trim or a migration has come. */
    private record Progress(Optional<Bytes> position, Map<Bytes, Bytes> state, Map<Bytes, PendingTimer> timers) {}

    private final Plan plan;
    private final RandomGenerator random;
    private final DrivenLeader leader;
    private final List<History.Step> steps = new ArrayList<>();
    private final List<Observation> seen = new ArrayList<>();
    private final List<LogRecord> inSession = new ArrayList<>();
    private final List<Bytes> checked = new ArrayList<>();
    private int nextQuery;

    private HistoryWriter(Plan plan, RandomGenerator random, DrivenLeader leader) {
        this.plan = plan;
        this.random = random;
        this.leader = leader;
    }

    static Written write(Subject subject, Plan plan, RandomGenerator random) {
        return write(subject, plan, random, START_MILLIS);
    }

    static Written write(Subject subject, Plan plan, RandomGenerator random, long startMillis) {
        try (DrivenLeader leader = new DrivenLeader(subject.open(plan.firstVersion()), startMillis)) {
            HistoryWriter writer = new HistoryWriter(plan, random, leader);
            writer.write();
            return new Written(
                    new History(plan.firstVersion(), writer.steps, plan.queries()),
                    new Transcript(writer.seen, Optional.empty()));
        }
    }

    private void write() {
        int count = plan.commands().size();
        int raiseAt = random.nextInt(count + 1);
        int splitAt = plan.splits() ? random.nextInt(count / 2, count + 1) : Integer.MAX_VALUE;
        commit(List.of(
                LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(Long.MAX_VALUE))));
        int done = 0;
        while (true) {
            if (done >= raiseAt && leader.applyVersion() < plan.lastVersion()) {
                commit(List.of(DrivenLeader.raise(plan.lastVersion())));
            }
            if (done >= splitAt) {
                splitAt = Integer.MAX_VALUE;
                split();
            }
            continueTrim();
            if (leader.isMigrating()) {
                commit(List.of(StoredMigration.STEP));
            }
            if (done == count) {
                break;
            }
            letTimePass();
            int end = Math.min(count, done + 1 + random.nextInt(LARGEST_BATCH));
            append(plan.commands().subList(done, end));
            done = end;
            deliverMessages();
        }
        finishTrim();
        finish(Finding.MIGRATION_FAILED, StoredMigration.STEP, leader::isMigrating);
        if (leader.canTrim() && !plan.splits()) {
            trimKeepingAll();
        }
        commit(List.of(time()), plan.queries());
        fireLastTimers();
        checkTimersAdvance();
    }

    private void append(List<Bytes> commands) {
        List<LogRecord> records = new ArrayList<>();
        for (Bytes named : commands) {
            Bytes command = CallerQuery.anonymous(named);
            // A node passes callers on in its own session, as it does for the HTTP API.
            UnaryOperator<LogRecord> sent = record ->
                    CallerQuery.callerOf(named).map(record::forwardedFor).orElse(record);
            checked.add(command);
            if (DrivenLeader.objection(leader.replica(), command).isPresent()
                    && !plan.admission().admits(command, leader.applyVersion())) {
                continue;
            }
            if (random.nextInt(10) < 3) {
                records.add(sent.apply(LogRecord.sessionless(EntryKind.USER, command)));
            } else {
                long sequence = inSession.size() + 1L;
                inSession.add(sent.apply(
                        LogRecord.of(EntryKind.USER, WRITER, sequence, Math.max(0, sequence - WINDOW), command)));
                records.add(inSession.get(inSession.size() - 1));
            }
            if (!inSession.isEmpty() && random.nextInt(10) == 0) {
                records.add(inSession.get(random.nextInt(Math.max(0, inSession.size() - WINDOW), inSession.size())));
            }
        }
        if (!records.isEmpty()) {
            commit(records);
        }
    }

    /** Runs a courier for a few steps, so that its successor repeats some messages. Those for the other half of a split stay pending. */
    private void deliverMessages() {
        DrivenReplica replica = leader.replica();
        if (((GuardedApplication) replica.application()).application() instanceof MessageSender sender) {
            Map<ShardId, Bytes> self =
                    Map.of(Subject.SHARD, replica.machine().ownedKeys().encode());
            // The steps follow from the history, so that an application without messages gets the same one from each
            // seed.
            new DrivenCourier(
                            replica,
                            self,
                            (shard, command) -> {
                                checked.add(command);
                                List<AppendOutcome> outcomes = commit(
                                                List.of(LogRecord.sessionless(EntryKind.USER, command)))
                                        .outcomes();
                                return outcomes.get(outcomes.size() - 1);
                            },
                            (shard, query) -> replica.query(query))
                    .run(sender, 1 + steps.size() % MOST_COURIER_STEPS);
        }
    }

    /** Mostly a moment passes. Timers fire on time or late, so commands meet them just before and just after they are due. */
    private void letTimePass() {
        long now = leader.nowMillis();
        long due = leader.replica().firstDueAfter(now);
        int choice = random.nextInt(10);
        if (choice < 2 && due < now + (1L << PAUSE_BITS)) {
            leader.moveTimeTo(due - random.nextInt(2));
        } else if (choice == 2) {
            leader.moveTimeTo(now + random.nextLong(1L << random.nextInt(PAUSE_BITS / 3, PAUSE_BITS + 1)));
        } else {
            leader.moveTimeTo(now + random.nextInt(100));
        }
        if (random.nextInt(4) > 0) {
            fireDueTimers(1 + random.nextInt(LARGEST_BATCH));
        }
    }

    private boolean fireDueTimers(int most) {
        List<LogRecord> due = leader.dueTimers(most);
        if (!due.isEmpty()) {
            commit(due);
        }
        return !due.isEmpty();
    }

    /** Goes to the last timer and not to the next, so that a periodic one does not keep a distant one from firing. */
    private void fireLastTimers() {
        int before = steps.size();
        for (int round = 0; round < LAST_TIMER_ROUNDS; round++) {
            leader.replica().timers().values().stream()
                    .mapToLong(PendingTimer::dueMillis)
                    .filter(due -> due <= LAST_MILLIS)
                    .max()
                    .ifPresent(leader::moveTimeTo);
            if (!fireDueTimers(LAST_TIMERS_PER_ROUND)) {
                break;
            }
        }
        if (steps.size() > before) {
            commit(List.of(time()), plan.queries());
        }
    }

    /** A timer may be overdue, or continue its work at once, but the due time must advance in the end. No replica applies these batches. */
    private void checkTimersAdvance() {
        List<LogRecord> first = leader.dueTimers(1);
        for (int round = 0; !first.isEmpty(); round++) {
            List<LogRecord> due = leader.dueTimers(LAST_TIMERS_PER_ROUND);
            if (due.isEmpty() || dueMillis(due.get(0)) > dueMillis(first.get(0))) {
                return;
            }
            if (round == MOST_TIMER_ROUNDS) {
                throw new BrokenRule(
                        Finding.TIMER_LOOP,
                        Observation.name(due.get(0)) + " is still due at " + dueMillis(due.get(0)) + " after " + round
                                + " rounds of timers at " + leader.nowMillis() + "; a timer that sets itself again"
                                + " needs a later due time, so add the delay to LogEntry.timestampMillis");
            }
            BrokenRule.applying(leader.replica(), () -> leader.commit(due));
        }
    }

    /** A record that drops a timer of the other half has the timer as its payload. */
    private static long dueMillis(LogRecord record) {
        return record.timer().orElse(record.payload()).longAt(0);
    }

    /** Makes the shard one half of itself, so that the history stays one log. */
    private void split() {
        commit(leader.becomeHalf(SplitCheck.division(random)));
    }

    /** Takes one step between two batches of commands. Now and then the trim begins again with other keys. */
    private void continueTrim() {
        if (leader.isTrimming()) {
            commit(List.of(
                    random.nextInt(10) == 0 ? leader.assignment(SplitCheck.division(random)) : DrivenLeader.TRIM_STEP));
        } else if (leader.canTrim() && leader.replica().machine().ownedKeys().stage() == OwnedKeys.Stage.KEPT) {
            commit(List.of(DrivenLeader.TRIM_START));
        }
    }

    private void finishTrim() {
        finish(Finding.TRIM_FAILED, DrivenLeader.TRIM_STEP, leader::isTrimming);
    }

    /** The batches grow, so that work of many steps does not make a long history. */
    private void finish(Finding endless, LogRecord step, BooleanSupplier unfinished) {
        Set<Progress> passed = new HashSet<>();
        int taken = 0;
        while (unfinished.getAsBoolean()) {
            int count = Math.min(MOST_STEPS_PER_BATCH, 1 + taken / 2);
            Observation last = commit(Collections.nCopies(count, step));
            taken += count;
            Optional<Bytes> position = ((GuardedApplication) leader.replica().application()).stepPosition();
            boolean repeats = !passed.add(new Progress(position, last.state(), last.timers()));
            if (unfinished.getAsBoolean() && (repeats && taken >= PATIENT_STEPS || taken >= MOST_STEPS)) {
                throw new BrokenRule(
                        endless,
                        GuardedApplication.methodOf(endless) + " has not ended after " + taken
                                + " steps, and last returned " + Observation.text(position)
                                + "; return a position that advances, and empty at the end");
            }
        }
    }

    /** Only the application knows which rows belong to a key. But when all keys stay, every row and timer must. */
    private void trimKeepingAll() {
        Observation before = commit(List.of(time()), plan.queries());
        commit(List.of(leader.assignment(new HashRing(List.of(Subject.SHARD)))));
        finishTrim();
        Observation after = commit(List.of(time()), plan.queries());
        lost(before, after).ifPresent(what -> {
            throw new BrokenRule(
                    Finding.TRIM_FAILED,
                    "trim " + what + " although the shard keeps every key; drop only what 'keeps' answers false for");
        });
    }

    private Optional<String> lost(Observation before, Observation after) {
        Optional<String> timer = before.timers().values().stream()
                .filter(old -> after.timers().values().stream()
                        .noneMatch(kept -> kept.id().equals(old.id())))
                .findFirst()
                .map(old -> "cancelled " + old);
        if (leader.replica().hasOwnState()) {
            boolean changed = plan.queries().isEmpty()
                    ? !before.state().equals(after.state())
                    : !before.answers().equals(after.answers())
                            && (before.state().isEmpty() || !before.state().equals(after.state()));
            return changed ? Optional.of("changed the state") : timer;
        }
        return before.state().keySet().stream()
                .filter(key -> !after.state().containsKey(key))
                .findFirst()
                .map(key -> "deleted key " + GuardedApplication.describe(key))
                .or(() -> timer);
    }

    /** Returns the record with which an idle leader logs the time. */
    private static LogRecord time() {
        return LogRecord.sessionless(EntryKind.SESSION_TOUCH, Bytes.EMPTY);
    }

    private Observation commit(List<LogRecord> records) {
        List<Bytes> asked = new ArrayList<>();
        while (asked.size() < Math.min(plan.queriesPerBatch(), plan.queries().size())) {
            asked.add(plan.queries().get(nextQuery++ % plan.queries().size()));
        }
        return commit(records, asked);
    }

    private Observation commit(List<LogRecord> records, List<Bytes> asked) {
        List<AppendOutcome> outcomes = BrokenRule.applying(leader.replica(), () -> leader.commitAll(records));
        steps.add(new History.Step(checked, leader.lastBatch(), asked));
        checked.clear();
        Observation observation = Observation.of(leader.replica(), outcomes, asked);
        seen.add(observation);
        return observation;
    }
}
