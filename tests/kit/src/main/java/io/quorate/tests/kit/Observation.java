package io.quorate.tests.kit;

import static io.quorate.tests.kit.GuardedApplication.describe;

import io.quorate.statemachine.store.replica.StoredMigration;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What a replica shows after a batch.
 *
 * @param state the application's rows; for an own state, its digest under the key {@code digest}
 * @param timers by due time and serial number, which are both part of the replicated state
 * @param answers to the queries of the step, where empty is a refusal; none if the replica was not asked
 */
record Observation(
        List<AppendOutcome> outcomes,
        Map<Bytes, Bytes> state,
        Map<Bytes, PendingTimer> timers,
        List<Optional<Bytes>> answers) {
    /** Of a longer value, this many bytes and a checksum are kept. */
    private static final int KEPT_BYTES = 256;

    /**
     * The first thing in which two replicas differ.
     *
     * @param text reads on with words such as "in another JVM"
     */
    record Difference(String text, boolean inAnswer) {}

    /** Reads a replica that has committed the batch. */
    static Observation of(DrivenReplica replica, List<AppendOutcome> outcomes, List<Bytes> queries) {
        Map<Bytes, Bytes> state = replica.rows();
        replica.digest().ifPresent(digest -> state.put(Bytes.utf8("digest"), digest));
        state.replaceAll((key, value) -> value.length() <= KEPT_BYTES
                ? value
                : new Encoder()
                        .raw(value.slice(0, KEPT_BYTES))
                        .i32(value.crc32c())
                        .toBytes());
        return new Observation(
                outcomes,
                state,
                replica.timers(),
                queries.stream()
                        .map(query -> GuardedApplication.ask(replica, query))
                        .toList());
    }

    /** Returns what another replica would show if only its outcomes could be seen. */
    Observation withOutcomes(List<AppendOutcome> others) {
        return new Observation(others, state, timers, answers);
    }

    Optional<Difference> differenceTo(Observation found, History history, int batch) {
        History.Step step = history.steps().get(batch);
        for (int i = 0; i < outcomes.size(); i++) {
            if (!outcomes.get(i).equals(found.outcomes.get(i))) {
                return Optional.of(new Difference(
                        name(step.batch().records().get(i)) + " was answered " + text(outcomes.get(i))
                                + " at first and " + text(found.outcomes.get(i)),
                        false));
            }
        }
        Optional<String> stored = state.equals(found.state)
                ? timerDifference(found.timers)
                : Optional.of("the state had " + difference(state, found.state));
        if (stored.isPresent()) {
            return Optional.of(new Difference("after " + name(step, batch) + " " + stored.get(), false));
        }
        for (int i = 0; i < found.answers.size(); i++) {
            if (!answers.get(i).equals(found.answers.get(i))) {
                return Optional.of(new Difference(
                        "after batch " + batch + " query "
                                + describe(step.asked().get(i)) + " was answered " + text(found.answers.get(i))
                                + " instead of " + text(answers.get(i)),
                        true));
            }
        }
        return Optional.empty();
    }

    private Optional<String> timerDifference(Map<Bytes, PendingTimer> found) {
        if (timers.equals(found)) {
            return Optional.empty();
        }
        Map<Bytes, PendingTimer> expectedById = byId(timers);
        Map<Bytes, PendingTimer> foundById = byId(found);
        if (expectedById.equals(foundById)) {
            return Optional.of("the timers had been scheduled in another order, or another number of times,");
        }
        Bytes id = firstDifferentKey(expectedById, foundById);
        return Optional.of("the timers included " + Objects.toString(foundById.get(id), "nothing") + " instead of "
                + Objects.toString(expectedById.get(id), "nothing"));
    }

    private static Map<Bytes, PendingTimer> byId(Map<Bytes, PendingTimer> timers) {
        Map<Bytes, PendingTimer> byId = new TreeMap<>();
        timers.values().forEach(timer -> byId.put(timer.id(), timer));
        return byId;
    }

    /** Describes the first key that differs, with both of its values. */
    static String difference(Map<Bytes, Bytes> expected, Map<Bytes, Bytes> found) {
        Bytes key = firstDifferentKey(expected, found);
        Function<Map<Bytes, Bytes>, String> value = map -> map.containsKey(key) ? describe(map.get(key)) : "no value";
        return "key " + describe(key) + " with " + value.apply(found) + " instead of " + value.apply(expected);
    }

    private static Bytes firstDifferentKey(Map<Bytes, ?> expected, Map<Bytes, ?> found) {
        TreeSet<Bytes> keys = new TreeSet<>(expected.keySet());
        keys.addAll(found.keySet());
        keys.removeIf(key -> Objects.equals(expected.get(key), found.get(key)));
        return keys.first();
    }

    private static String name(History.Step step, int batch) {
        List<LogRecord> records = step.batch().records();
        return "batch " + batch + " (" + name(records.get(records.size() - 1))
                + (records.size() == 1 ? ")" : " and " + (records.size() - 1) + " before it)");
    }

    static String name(LogRecord record) {
        return switch (record.kind()) {
            case USER ->
                (record.timer().isPresent() ? "the timer's command " : "command ") + describe(record.payload());
            case KEYS -> StoredMigration.isStep(record) ? "a step of a migration" : "a step of a trim";
            case VERSIONS -> "a raise of the apply version";
            case PROMOTE -> "a split";
            default -> "a record of kind " + record.kind();
        };
    }

    private static String text(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Committed committed) {
            String answer = describe(committed.result().value());
            return (committed.result().refused() ? "refusal " : "") + answer + " at lsn " + committed.lsn();
        }
        return outcome.toString();
    }

    static String text(Optional<Bytes> answer) {
        return answer.map(GuardedApplication::describe).orElse("a refusal");
    }

    void write(Encoder out) {
        out.list(outcomes, Observation::writeOutcome).i32(state.size());
        state.forEach((key, value) -> out.bytes32(key).bytes32(value));
        out.i32(timers.size());
        timers.forEach((key, timer) -> out.bytes32(key)
                .bytes32(timer.id())
                .u64(timer.dueMillis())
                .bytes32(timer.command())
                .bytes32(timer.routingKey()));
        out.list(answers, (to, answer) -> to.optional(answer, Encoder::bytes32));
    }

    private static void writeOutcome(Encoder out, AppendOutcome outcome) {
        switch (outcome) {
            case AppendOutcome.Committed committed -> {
                out.flag(true).u64(committed.lsn().value());
                out.flag(committed.result().refused())
                        .bytes32(committed.result().value());
            }
            case AppendOutcome.Rejected rejected -> {
                out.flag(false).i32(rejected.reason().code()).bytes32(Bytes.utf8(rejected.message()));
                out.optional(rejected.owner(), (to, owner) -> to.text(owner.value()));
            }
            case AppendOutcome.Indeterminate _, AppendOutcome.LeaderDurable _ ->
                throw new AssertionError("not an applied entry's outcome: " + outcome);
        }
    }

    static Observation read(Decoder in) {
        List<AppendOutcome> outcomes = in.list(Observation::readOutcome);
        Map<Bytes, Bytes> state = new TreeMap<>();
        for (int left = in.i32(); left > 0; left--) {
            state.put(in.bytes32(), in.bytes32());
        }
        Map<Bytes, PendingTimer> timers = new LinkedHashMap<>();
        for (int left = in.i32(); left > 0; left--) {
            timers.put(in.bytes32(), new PendingTimer(in.bytes32(), in.u64(), in.bytes32(), in.bytes32()));
        }
        return new Observation(outcomes, state, timers, in.list(answer -> answer.optional(Decoder::bytes32)));
    }

    private static AppendOutcome readOutcome(Decoder in) {
        return in.flag()
                ? new AppendOutcome.Committed(new Lsn(in.u64()), new ApplyResult(in.flag(), in.bytes32()))
                : new AppendOutcome.Rejected(
                        RejectReason.ofCode(in.i32()),
                        in.bytes32().utf8(),
                        in.optional(owner -> new ShardId(owner.text())));
    }
}
