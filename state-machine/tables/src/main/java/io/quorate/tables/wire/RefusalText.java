package io.quorate.tables.wire;

import io.quorate.statemachine.access.StoredText;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A refusal as a shard answers it: the message, and then the code if there is one, as in {@code the balance is 5 [code: no-funds]}. */
public record RefusalText(String message, Optional<String> code) {
    public static final Pattern CODE = Pattern.compile("[a-z][a-z0-9-]{0,63}");

    /** An empty code follows a message that ends like a code itself, as one that quotes a user's text may. */
    private static final Pattern CODE_AT_END = Pattern.compile(" \\[code: (" + CODE + ")?]\\z");

    /**
     * The library's refusals that quote values, by their codes; the group holds the values. These texts are a stored format: they are outcomes
     * of logged commands, in which nothing else tells them from a handler's own. A new refusal must quote no value, or be listed here.
     */
    private static final Map<String, Pattern> QUOTING = Map.of(
            "duplicate-value", Pattern.compile("(?s)the unique index \\S+ already has the values (.*)"),
            "index-not-ready",
                    Pattern.compile("(?s)index \\S+ is not ready: it is unique, but several rows have the values (.*)"),
            "wrong-shard", Pattern.compile("(?s)the key (\".*\") belongs to another shard"),
            "bad-value",
                    Pattern.compile(
                            "(?s)bad (?:value|key) for (?:table|index|outbox|timer|message|the result of) \\S+: (.*)"));

    /**
     * Returns the message with the values that the library has quoted as a {@link StoredText}. It is empty for any other refusal, because a
     * handler's own words are the application's choice. The library's refusals have no code in old entries and for old clients.
     */
    public Optional<String> withValuesMarked() {
        return QUOTING.entrySet().stream()
                .filter(kind -> code.isEmpty() || code.get().equals(kind.getKey()))
                .map(kind -> kind.getValue().matcher(message))
                .filter(Matcher::matches)
                .findAny()
                .map(found -> message.substring(0, found.start(1))
                        + StoredText.ofAnyShard(found.group(1))
                        + message.substring(found.end(1)));
    }

    public String encode() {
        return code.isPresent() || CODE_AT_END.matcher(message).find()
                ? message + " [code: " + code.orElse("") + "]"
                : message;
    }

    public static RefusalText decode(String answer) {
        Matcher end = CODE_AT_END.matcher(answer);
        return end.find()
                ? new RefusalText(answer.substring(0, end.start()), Optional.ofNullable(end.group(1)))
                : new RefusalText(answer, Optional.empty());
    }
}
