package io.quorate.tests.kit;

import static io.quorate.tests.kit.GuardedApplication.describe;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Looks for data that a split would lose, leave unswept or show twice on all replicas alike, which no comparison of replicas shows. Only
 * the application knows which rows belong to a key, so each rule here holds whatever that mapping is. The rows of an own state cannot
 * be seen.
 */
final class SplitCheck {
    private static final ShardId OTHER_HALF = new ShardId("other");
    private static final int PAIRS_OF_ARCS = 8;
    private static final int MOST_COMMANDS = 40;
    private static final int MOST_TRIM_STEPS = 100_000;
    private static final int MOST_TIMERS = 64;

    /** Timers fire this late, so that a sweeper finds rows that are old enough. */
    private static final long LATE_MILLIS = Duration.ofDays(100).toMillis();

    /**
     * One half of a split.
     *
     * @param trimmed what it has after its trim
     * @param changedAnswers describes each answer that the trim changed, by its query, unless that called {@code owns}
     */
    private record Half(Route route, Predicate<Bytes> owns, Observation trimmed, Map<Bytes, String> changedAnswers) {}

    private final Subject subject;
    private final HistoryWriter.Written written;

    /** Names the keys of commands, so that no replica's instance gets calls that its leader did not get. */
    private final Application namer;

    private final Set<Finding> ignored;

    SplitCheck(Subject subject, HistoryWriter.Written written, Set<Finding> ignored) {
        this.ignored = ignored;
        this.subject = subject;
        this.written = written;
        this.namer = subject.newInstance();
    }

    /** Returns a route that sends about half of the keys to the shard of the check. */
    static HashRing division(RandomGenerator random) {
        return new HashRing(arcs(random));
    }

    private static List<ShardId> arcs(RandomGenerator random) {
        List<ShardId> arcs = new ArrayList<>();
        for (int pair = 0; pair < PAIRS_OF_ARCS; pair++) {
            arcs.addAll(List.of(Subject.SHARD, OTHER_HALF));
            Collections.swap(arcs, arcs.size() - 1, random.nextInt(arcs.size()));
        }
        return arcs;
    }

    /** The history must have no split of its own. */
    void run(RandomGenerator random) {
        written.transcript().steps().stream()
                .flatMap(step -> step.timers().values().stream())
                .distinct()
                .forEach(timer -> rule(() -> checkRoutingKey(timer)));
        int batch = written.transcript().fullestStep();
        Observation whole = written.transcript().steps().get(batch);
        boolean hidesRows = namer instanceof StatefulApplication;
        if (namer.trimsSinceVersion().isEmpty()
                || hidesRows && written.history().queries().isEmpty()) {
            return;
        }
        List<ShardId> arcs = arcs(random);
        List<ShardId> others = arcs.stream()
                .map(arc -> arc.equals(OTHER_HALF) ? Subject.SHARD : OTHER_HALF)
                .toList();
        half(batch, new HashRing(arcs)).ifPresent(first -> {
            Half second = half(batch, new HashRing(others)).orElseThrow();
            if (!hidesRows) {
                rule(() -> checkNothingLost(whole, first.trimmed(), second.trimmed()));
                rule(() -> checkSweepers(batch, whole, first, second));
            }
            checkSeenOnce(first, second);
        });
    }

    private void rule(Runnable check) {
        BrokenRule.tolerating(ignored, check);
    }

    private void checkRoutingKey(PendingTimer timer) {
        List<Bytes> keys = keysOf(timer.command());
        if (!keys.isEmpty() && !keys.contains(timer.routingKey())) {
            throw new BrokenRule(
                    Finding.ROUTING_KEYS_WRONG,
                    "timer " + describe(timer.id()) + " has the routing key " + describe(timer.routingKey())
                            + ", but its command " + describe(timer.command()) + " names " + describe(keys.get(0))
                            + ", so it may never fire after a split; pass the key as the fourth argument of schedule");
        }
    }

    /** A timer's command need not be one that a client may send, so naming its keys may fail. */
    private List<Bytes> keysOf(Bytes command) {
        try {
            return List.copyOf(namer.routingKeysOfCommand(command));
        } catch (RuntimeException | Error unnamed) {
            return List.of();
        }
    }

    private static DrivenLeader leaderAfter(Replay replay, int batch) {
        DrivenReplica replica = replay.through(batch);
        return new DrivenLeader(replica, replica.machine().position().clusterTimeMillis());
    }

    /** Splits the history after a batch, and trims the half to which a route gives the shard's name; empty if it cannot be trimmed. */
    private Optional<Half> half(int batch, Route route) {
        try (Replay replay = new Replay(subject, written.history())) {
            DrivenLeader leader = leaderAfter(replay, batch);
            if (!leader.canTrim()) {
                return Optional.empty();
            }
            DrivenReplica replica = leader.replica();
            leader.commit(leader.becomeHalf(route));
            Map<Bytes, Bytes> before = answersWithoutOwns(replica);
            Observation trimmed = trim(leader, route);
            Map<Bytes, String> changed = new HashMap<>();
            before.forEach((query, answer) -> GuardedApplication.ask(replica, query)
                    .filter(after -> !after.equals(answer))
                    .ifPresent(after -> changed.put(
                            query, describe(answer) + " before its trim and " + describe(after) + " after it")));
            if (!replica.hasOwnState()) {
                rule(() -> checkWritesStay(leader, route));
            }
            return Optional.of(new Half(route, replica.machine().ownedKeys()::owns, trimmed, changed));
        }
    }

    /** A query that calls {@code owns} may depend on the hidden rows, for example by ending a page after a number of rows examined. */
    private Map<Bytes, Bytes> answersWithoutOwns(DrivenReplica replica) {
        Map<Bytes, Bytes> answers = new HashMap<>();
        for (Bytes query : written.history().queries()) {
            long calls = replica.ownsCalls();
            GuardedApplication.ask(replica, query)
                    .filter(answer -> replica.ownsCalls() == calls)
                    .ifPresent(answer -> answers.put(query, answer));
        }
        return answers;
    }

    /** The answer for one key changes only in the half that does not own it, which no client asks. */
    private void checkSeenOnce(Half first, Half second) {
        for (Bytes query : written.history().queries()) {
            if (first.changedAnswers().containsKey(query)
                    && second.changedAnswers().containsKey(query)) {
                throw new BrokenRule(
                        Finding.ROWS_SEEN_TWICE,
                        "query " + describe(query)
                                + " sees the other half's rows in both halves of a split; one answered "
                                + first.changedAnswers().get(query)
                                + ". Skip the rows whose routing key 'owns' answers false for");
            }
        }
    }

    /** Fires each timer in the whole shard, and checks whether it changes rows that only the half without that timer has. */
    private void checkSweepers(int batch, Observation whole, Half first, Half second) {
        if (whole.timers().isEmpty()) {
            return;
        }
        try (Replay replay = new Replay(subject, written.history())) {
            DrivenLeader leader = leaderAfter(replay, batch);
            leader.moveTimeTo(leader.nowMillis() + LATE_MILLIS);
            Map<Bytes, PendingTimer> timers = leader.replica().timers();
            for (LogRecord firing : leader.dueTimers(MOST_TIMERS)) {
                PendingTimer timer = timers.get(firing.timer().orElseThrow());
                Half owner = first.owns().test(timer.routingKey()) ? first : second;
                Half other = owner == first ? second : first;
                boolean staysPending = !keysOf(timer.command()).stream().allMatch(owner.owns());
                boolean replacedByTrim = !whole.timers()
                        .keySet()
                        .containsAll(other.trimmed().timers().keySet());
                if (!staysPending && !replacedByTrim) {
                    changedRows(leader, firing).stream()
                            .filter(key -> other.trimmed().state().containsKey(key)
                                    && !owner.trimmed().state().containsKey(key))
                            .filter(key -> !isMadeByTimers(key, owner, batch))
                            .findFirst()
                            .ifPresent(key -> {
                                throw loneSweeper(timer, key);
                            });
                }
            }
        }
    }

    /** Each half has its own copy of some rows, such as the count of an outbox's events. Its timers create such a row, and a trim keeps it. */
    private boolean isMadeByTimers(Bytes key, Half half, int batch) {
        try (Replay replay = new Replay(subject, written.history())) {
            DrivenLeader leader = leaderAfter(replay, batch);
            leader.commit(leader.becomeHalf(half.route()));
            trim(leader, half.route());
            leader.moveTimeTo(leader.nowMillis() + LATE_MILLIS);
            for (LogRecord firing : leader.dueTimers(MOST_TIMERS)) {
                BrokenRule.applying(leader.replica(), () -> leader.commit(List.of(firing)));
            }
            return trim(leader, half.route()).state().containsKey(key);
        }
    }

    private static List<Bytes> changedRows(DrivenLeader leader, LogRecord firing) {
        Map<Bytes, Bytes> before = leader.replica().rows();
        BrokenRule.applying(leader.replica(), () -> leader.commit(List.of(firing)));
        Map<Bytes, Bytes> after = leader.replica().rows();
        return before.keySet().stream()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .toList();
    }

    private static BrokenRule loneSweeper(PendingTimer timer, Bytes key) {
        return new BrokenRule(
                Finding.LONE_SWEEPER,
                "timer " + describe(timer.id()) + " changes key " + describe(key) + ", but after a split it fires only"
                        + " in the half that owns " + describe(timer.routingKey()) + ", which may lack that key;"
                        + " schedule one timer for each routing key, or schedule it again in trim if it works on the"
                        + " whole shard");
    }

    /** A half that has been trimmed takes only commands for its own keys, so a second trim must find nothing to drop. */
    private void checkWritesStay(DrivenLeader leader, Route route) {
        List<LogRecord> accepted = written.history().steps().stream()
                .flatMap(step -> step.checked().stream())
                .filter(command -> !keysOf(command).isEmpty()
                        && DrivenLeader.objection(leader.replica(), command).isEmpty())
                .limit(MOST_COMMANDS)
                .map(command -> LogRecord.sessionless(EntryKind.USER, command))
                .toList();
        if (accepted.isEmpty()) {
            return;
        }
        BrokenRule.applying(leader.replica(), () -> leader.commit(accepted));
        Map<Bytes, Bytes> rows = leader.replica().rows();
        rows.keySet().removeAll(trim(leader, route).state().keySet());
        rows.keySet().stream().findFirst().ifPresent(key -> {
            throw new BrokenRule(
                    Finding.ROUTING_KEYS_WRONG,
                    "a second trim deleted key " + describe(key) + ", although the shard had taken only commands that"
                            + " name its own keys since the first; let routingKeysOfCommand name every key that a"
                            + " command writes, and give the same keys to 'keeps' in trim");
        });
    }

    private static Observation trim(DrivenLeader leader, Route route) {
        LogRecord next = leader.assignment(route);
        for (int step = 0; step == 0 || leader.isTrimming(); step++) {
            if (step == MOST_TRIM_STEPS) {
                throw new BrokenRule(Finding.TRIM_FAILED, "trim has not ended after " + step + " steps");
            }
            List<LogRecord> records = List.of(next);
            BrokenRule.applying(leader.replica(), () -> leader.commit(records));
            next = DrivenLeader.TRIM_STEP;
        }
        return Observation.of(leader.replica(), List.of(), List.of());
    }

    /** A trim that writes may have moved the data elsewhere, so only one that just deletes can be judged. */
    private static void checkNothingLost(Observation whole, Observation first, Observation second) {
        Set<Bytes> rows = new HashSet<>();
        Set<Bytes> timers = new HashSet<>();
        for (Observation half : List.of(first, second)) {
            if (!whole.state().entrySet().containsAll(half.state().entrySet())
                    || !whole.timers().keySet().containsAll(half.timers().keySet())) {
                return;
            }
            rows.addAll(half.state().keySet());
            timers.addAll(half.timers().keySet());
        }
        Optional<String> lost = whole.state().keySet().stream()
                .filter(key -> !rows.contains(key))
                .map(key -> "deleted key " + describe(key))
                .findFirst()
                .or(() -> whole.timers().entrySet().stream()
                        .filter(timer -> !timers.contains(timer.getKey()))
                        .map(timer -> "cancelled " + timer.getValue())
                        .findFirst());
        if (lost.isPresent()) {
            throw new BrokenRule(
                    Finding.TRIM_FAILED,
                    "trim " + lost.get() + " in both halves of a split; drop only what 'keeps' answers false for");
        }
    }
}
