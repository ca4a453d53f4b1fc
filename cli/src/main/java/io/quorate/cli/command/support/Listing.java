package io.quorate.cli.command.support;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Prints rows page by page and keeps none of them. As JSON the result is one object on one line: the array of rows, then either the
 * closing fields or {@code error}.
 */
public final class Listing {
    private final CommandSpec spec;
    private final boolean json;
    private final String opening;
    private int size;

    /** @param array name of the JSON field that holds the rows */
    public Listing(CommandSpec spec, boolean json, String array) {
        this.spec = spec;
        this.json = json;
        this.opening = "{" + Output.toJson(array) + ":[";
    }

    /** Rows printed so far. */
    public int size() {
        return size;
    }

    /** @throws CommandFailure if standard output cannot be written */
    public <T> void add(List<T> page, Function<T, Object> asJson, Function<T, String> asText) {
        StringBuilder text = new StringBuilder();
        for (T row : page) {
            if (json) {
                text.append(size == 0 ? opening : ",").append(Output.toJson(asJson.apply(row)));
            } else {
                text.append(asText.apply(row)).append(System.lineSeparator());
            }
            size++;
        }
        Output.part(spec, text.toString());
    }

    /**
     * Ends a complete listing.
     *
     * @param fields that follow the array in JSON; at least one
     * @param summary the last line of text
     */
    public void end(Map<String, Object> fields, String summary) {
        Output.line(spec, json ? closing(fields) : summary);
    }

    /**
     * Ends a listing that failed. A JSON object that has begun is closed with the error, because a second object may not follow it.
     *
     * @throws RuntimeException the given one, if it is to be reported as usual
     */
    public ExitCode fail(RuntimeException cause) {
        if (!json || size == 0) {
            throw cause;
        }
        CommandFailure failure = ErrorReport.failure(cause, spec.commandLine().getErr());
        Output.line(spec, closing(Map.of("error", ErrorReport.json(failure.code(), failure.getMessage()))));
        return failure.code();
    }

    private String closing(Map<String, Object> fields) {
        return (size == 0 ? opening : "") + "]," + Output.toJson(fields).substring(1);
    }
}
