package io.quorate.server.api;

import io.quorate.failover.procedure.OperationStatus;
import io.quorate.topology.ShardId;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A long operation as the API shows it. A null field is left out. */
record OperationView(
        String id,
        String kind,
        String subject,
        String state,
        String node,
        String caller,
        String started,
        String updated,
        List<String> progress,
        OperationStatus.Failure problem,
        OperationStatus.Failure abortRefusal,
        ResultView result) {
    record ResultView(
            String message, List<String> shards, Long pauseMillis, List<String> notes, Map<String, Object> report) {
        static ResultView of(OperationStatus.Result result) {
            return new ResultView(
                    result.message(),
                    result.shards().stream().map(ShardId::value).toList(),
                    result.pauseMillis().orElse(null),
                    result.notes(),
                    result.report().isEmpty() ? null : result.report());
        }
    }

    static OperationView of(OperationStatus operation) {
        return of(operation, operation.progress());
    }

    /** Leaves out all progress but the last line, for the page, which asks every second. */
    static OperationView brief(OperationStatus operation) {
        List<String> lines = operation.progress();
        return of(operation, lines.subList(Math.max(0, lines.size() - 1), lines.size()));
    }

    private static OperationView of(OperationStatus operation, List<String> progress) {
        return new OperationView(
                operation.id(),
                operation.kind(),
                operation.subject(),
                operation.state().toString(),
                operation.node().orElse(null),
                operation.caller().map(Object::toString).orElse(null),
                Instant.ofEpochMilli(operation.startedMillis()).toString(),
                Instant.ofEpochMilli(operation.updatedMillis()).toString(),
                progress,
                operation.problem().orElse(null),
                operation.abortRefusal().orElse(null),
                operation.result().map(ResultView::of).orElse(null));
    }
}
