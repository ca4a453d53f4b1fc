package io.quorate.server.http;

import java.util.Optional;
import java.util.regex.Pattern;

/** The text of server-sent events. */
public final class EventText {
    public static final String CONTENT_TYPE = "text/event-stream; charset=utf-8";
    public static final String LAST_EVENT_ID = "Last-Event-ID";

    private static final Pattern PRINTABLE = Pattern.compile("[!-~]+");

    private EventText() {}

    /** Escapes the characters that JSON allows in a string, but at which some readers begin a new line. */
    public static String oneLine(String json) {
        return json.replace("\u0085", "\\u0085").replace("\u2028", "\\u2028").replace("\u2029", "\\u2029");
    }

    /** Returns the event that ends a stream. */
    public static String end(HttpProblem problem) {
        return problem("end", problem);
    }

    public static String problem(String event, HttpProblem problem) {
        return "event: " + event + "\ndata: "
                + oneLine(problem.reply(false, Optional.empty()).body().utf8()) + "\n";
    }

    /** Returns an event without a name, which an {@code EventSource} passes to {@code onmessage}. */
    public static String message(String json) {
        return "data: " + oneLine(json) + "\n\n";
    }

    /**
     * Returns whether a refusal must be sent as a stream. An {@code EventSource} never reconnects after another status than 200, and is
     * recognized by accepting nothing but events. A shard that was being watched may be a standby only while a hand-over is tried.
     */
    static boolean mustStream(HttpProblem problem, Optional<String> accept, Optional<String> lastId) {
        boolean temporary = switch (problem.status()) {
            case 429, 500, 503, 504 -> true;
            case 409 -> problem.code().equals("CONFLICT") || problem.code().equals("STANDBY") && lastId.isPresent();
            default -> false;
        };
        return temporary && accept.filter("text/event-stream"::equalsIgnoreCase).isPresent();
    }

    /** Returns a whole stream that asks the client to come back. It repeats the id, which a client may otherwise reset. */
    static String retry(HttpProblem problem, Optional<String> lastId) {
        return "retry: 1000\n"
                + lastId.filter(PRINTABLE.asMatchPredicate())
                        .map(id -> "id: " + id + "\n")
                        .orElse("")
                + end(problem);
    }
}
