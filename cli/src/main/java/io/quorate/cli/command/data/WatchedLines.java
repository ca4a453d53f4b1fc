package io.quorate.cli.command.data;

import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.calls.TableService;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Prints each result of a watched query on a line. A refusal is printed too, and the watch continues. */
final class WatchedLines {
    private record Line(Object json, String text, boolean refused) {}

    private WatchedLines() {}

    /** Returns when the thread is interrupted, and throws if a read or the output fails. */
    static void print(QueryWatch.Read<Optional<String>> query, Output output) {
        try (QueryWatch<Line> lines =
                new QueryWatch<>(watched -> query.run(watched).handle(WatchedLines::line))) {
            while (true) {
                Line line = await(lines.next());
                if (line.refused() && !output.json()) {
                    output.note("refused: " + line.text());
                } else {
                    output.print(line.json(), line.text());
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static Line await(CompletableFuture<Line> next) throws InterruptedException {
        try {
            return next.get();
        } catch (ExecutionException failed) {
            return TableService.await(next); // It throws the cause.
        }
    }

    private static Line line(Optional<String> result, Throwable failure) {
        if (failure == null) {
            return new Line(
                    result.map(text -> Map.of("result", new RawValue(text))).orElse(Map.of()),
                    result.orElse(""),
                    false);
        }
        if (Completions.cause(failure) instanceof CallException e && e.reason() == CallException.Reason.REFUSED) {
            ObjectNode error = ErrorReport.json(ExitCode.REFUSED, e.getMessage());
            e.code().ifPresent(code -> error.put("code", code));
            return new Line(Map.of("error", error), e.getMessage(), true);
        }
        throw new CompletionException(Completions.cause(failure));
    }
}
