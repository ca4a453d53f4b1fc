package io.quorate.tests.kit;

import static io.quorate.tests.kit.GuardedApplication.describe;

import io.quorate.statemachine.app.Application;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Looks for data that a split would lose on all replicas alike, which no comparison of replicas shows. Only the application knows which rows
 * belong to a key, so each rule here holds whatever that mapping is. The rows of an own state cannot be seen.
 */
final class SplitCheck {
    private static final ShardId OTHER_HALF = new ShardId("other");
    private static final int PAIRS_OF_ARCS = 8;
    private static final int MOST_COMMANDS = 40;
    private static final int MOST_TRIM_STEPS = 100_000;

    private final Subject subject;
    private final HistoryWriter.Written written;

    /** Names the keys of commands, so that no replica's instance gets calls that its leader did not get. */
    private final Application namer;

    SplitCheck(Subject subject, HistoryWriter.Written written) {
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
                .forEach(this::checkRoutingKey);
        int batch = written.transcript().fullestStep();
        Observation whole = written.transcript().steps().get(batch);
        if (namer.trimsSinceVersion().isEmpty()) {
            return;
        }
        List<ShardId> arcs = arcs(random);
        List<ShardId> others = arcs.stream()
                .map(arc -> arc.equals(OTHER_HALF) ? Subject.SHARD : OTHER_HALF)
                .toList();
        half(batch, new HashRing(arcs))
                .ifPresent(first -> checkNothingLost(
                        whole, first, half(batch, new HashRing(others)).orElseThrow()));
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

    /** Returns what is left after the history up to a batch is trimmed to a route; empty if it cannot be trimmed or seen. */
    private Optional<Observation> half(int batch, Route route) {
        try (Replay replay = new Replay(subject, written.history())) {
            DrivenLeader leader = new DrivenLeader(replay.through(batch), 0);
            leader.moveTimeTo(replay.replica().machine().position().clusterTimeMillis());
            if (!leader.canTrim() || replay.replica().hasOwnState()) {
                return Optional.empty();
            }
            Observation trimmed = trim(leader, route);
            checkWritesStay(leader, route);
            return Optional.of(trimmed);
        }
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
