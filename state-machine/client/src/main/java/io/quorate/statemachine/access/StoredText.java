package io.quorate.statemachine.access;

import io.quorate.topology.ShardId;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Marks the part of a message that may quote stored values, such as the message of an application's exception. The mark is part of the text,
 * so it survives any wrapping and any hop between nodes, and {@link Disclosure} finds it where the text leaves a node. Pure.
 *
 * <pre>
 * &lt;&lt;data of orders: TEXT&gt;&gt;   is for the readers of that shard
 * &lt;&lt;data: TEXT&gt;&gt;             is for the readers of all shards
 * </pre>
 */
public final class StoredText {
    private static final String START = "<<data";
    private static final String END = ">>";
    private static final Pattern HEADER = Pattern.compile(START + "(?: of ([^\\s:\"\\\\]{1,255}))?: ");
    private static final Pattern START_OF_END = Pattern.compile(">(?=>|\\z)");

    private StoredText() {}

    /** Marks a text that may quote values of one shard. */
    public static String of(ShardId shard, String text) {
        return marked(" of " + shard.value(), text);
    }

    /** Marks a text that may quote values of any shard. */
    public static String ofAnyShard(String text) {
        return marked("", text);
    }

    private static String marked(String source, String text) {
        return START + source + ": "
                + START_OF_END.matcher(String.valueOf(text)).replaceAll("> ") + END;
    }

    /**
     * Replaces each marked part that the caller may not read. A part whose end was cut off reaches to the end of its text.
     *
     * @param json true if the text is a JSON document, in which a part also ends with its string
     * @param mayRead gets the shard that a mark names
     */
    static String filter(
            String text, boolean json, Predicate<Optional<ShardId>> mayRead, UnaryOperator<String> replace) {
        if (!text.contains(START)) {
            return text;
        }
        StringBuilder shown = new StringBuilder();
        Matcher header = HEADER.matcher(text);
        int copied = 0;
        int from = 0;
        while (header.find(from)) {
            from = header.end(); // A part that the caller may read can hold one that it may not.
            if (!mayRead.test(shardIn(header))) {
                int end = endOf(text, from, json);
                shown.append(text, copied, header.start()).append(replace.apply(text.substring(from, end)));
                copied = text.startsWith(END, end) ? end + END.length() : end;
                from = copied;
            }
        }
        return shown.append(text, copied, text.length()).toString();
    }

    private static Optional<ShardId> shardIn(Matcher header) {
        try {
            return Optional.ofNullable(header.group(1)).map(ShardId::new);
        } catch (IllegalArgumentException noShard) {
            return Optional.empty();
        }
    }

    private static int endOf(String text, int from, boolean json) {
        int at = from;
        while (at < text.length() && !text.startsWith(END, at) && !(json && text.charAt(at) == '"')) {
            at += json && text.charAt(at) == '\\' ? 2 : 1;
        }
        return Math.min(at, text.length());
    }
}
