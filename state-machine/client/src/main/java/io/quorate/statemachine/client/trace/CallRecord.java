package io.quorate.statemachine.client.trace;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What one node has seen of a call. An HTTP call may have one record from its port, and one from each attempt at a replica.
 *
 * @param atMillis when it arrived, by the node's wall clock
 * @param target the shard, or the route that an HTTP call has named
 * @param outcome {@code ok}, {@code refused} or {@code failed}
 * @param stages in their order; they add up to the call's time on this node
 */
public record CallRecord(
        String id,
        long atMillis,
        String node,
        String target,
        String request,
        String kind,
        Optional<String> caller,
        String outcome,
        Optional<String> code,
        Optional<Long> revision,
        Optional<String> traceId,
        List<StageTime> stages) {

    /** The time that a call has spent in one {@link Stage}. */
    public record StageTime(String stage, long micros) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%s %.1f ms", stage, micros / 1e3);
        }
    }

    public CallRecord {
        stages = List.copyOf(stages);
    }

    public long micros() {
        return stages.stream().mapToLong(StageTime::micros).sum();
    }

    public StageTime longestStage() {
        return stages.stream().max(Comparator.comparingLong(StageTime::micros)).orElseThrow();
    }

    /** Returns true for the record of an HTTP port. */
    public boolean ofPort() {
        return stages.getFirst().stage().equals(Stage.ADMISSION.toString());
    }

    public String describeStages() {
        return stages.stream().map(StageTime::toString).collect(Collectors.joining(", "));
    }
}
