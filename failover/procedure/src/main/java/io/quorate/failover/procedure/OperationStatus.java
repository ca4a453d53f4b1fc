package io.quorate.failover.procedure;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A long operation that the cluster runs, or has run.
 *
 * @param kind the {@code KIND} of its options, such as {@code split} or {@code drain}; later releases add kinds
 * @param subject what it works on, such as the name of a shard
 * @param node the node that ran it last
 * @param progress the newest lines of progress, oldest first
 * @param progressCount how many lines there were in all
 * @param problem why it failed or, while it runs, what has delayed it for longer than its timeout
 * @param abortRefusal why the last request to abort it was refused
 * @param result present if it is done or aborted
 * @param caller present if it needs its caller's files or credentials, so that the caller takes the steps instead of a node
 */
@Stable
public record OperationStatus(
        String id,
        String kind,
        String subject,
        State state,
        Optional<String> node,
        long startedMillis,
        long updatedMillis,
        List<String> progress,
        long progressCount,
        Optional<Failure> problem,
        Optional<Failure> abortRefusal,
        Optional<Result> result,
        Optional<Caller> caller) {

    /** What the caller of an operation that needs it is doing. */
    public enum Caller {
        /** It takes the steps, or did until the end. */
        RUNS,
        /** It has fallen silent. Repeat its command to continue. */
        AWAITED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** How far an operation is. */
    public enum State {
        RUNNING,
        ABORTING,
        DONE,
        ABORTED,
        /** It has stopped, and what it did before stays done. Start it again to finish it. */
        FAILED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * An error of an operation.
     *
     * @param error its name, as in an {@code AdminException}
     * @param changed whether the operation may have changed something before
     */
    public record Failure(String error, String message, boolean changed) {}

    /**
     * What an operation has done.
     *
     * @param shards the shards that take the writes now
     * @param pauseMillis for how long writes paused, if one node saw the whole pause
     * @param notes what is left for the operator to do
     * @param report the fields of the report that its kind has, in their JSON form; otherwise empty
     */
    public record Result(
            String message,
            List<ShardId> shards,
            Optional<Long> pauseMillis,
            List<String> notes,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Object> report) {
        public Result {
            shards = List.copyOf(shards);
            notes = List.copyOf(notes);
            report = Collections.unmodifiableMap(new LinkedHashMap<>(report));
        }

        /** Creates one without a report. */
        public Result(String message, List<ShardId> shards, Optional<Long> pauseMillis, List<String> notes) {
            this(message, shards, pauseMillis, notes, Map.of());
        }

        /** Creates one that has only a message. */
        public static Result of(String message) {
            return new Result(message, List.of(), Optional.empty(), List.of());
        }

        /** Creates one with a report. */
        public static Result of(String message, List<String> notes, Record report) {
            Map<String, Object> fields = new LinkedHashMap<>();
            Map<?, ?> json = AdminJson.read(AdminJson.asReceived(report), Map.class);
            json.forEach((name, value) -> fields.put(name.toString(), value));
            return new Result(message, List.of(), Optional.empty(), notes, fields);
        }

        /** Returns the report as the type that the method which starts the operation names. */
        public <T extends Record> T reportAs(Class<T> type) {
            return AdminJson.read(AdminJson.write(report), type);
        }
    }

    public OperationStatus {
        progress = List.copyOf(progress);
    }

    public boolean hasEnded() {
        return state != State.RUNNING && state != State.ABORTING;
    }
}
