package io.quorate.cli.command.support;

import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCondition;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.stream.Collectors;

/** Entries as a terminal can show them. Pure. */
public final class EntryText {
    private EntryText() {}

    /** How entries of an application become bytes of a line. */
    public interface Form {
        Bytes of(Bytes entry);
    }

    /** Entries of {@code log} as they are: they are their user's own. */
    public static Form of(String application) {
        return switch (application) {
            case LogApplication.NAME -> entry -> entry;
            case KvApplication.NAME -> entry -> Bytes.utf8(ofKv(entry));
            default -> entry -> Bytes.utf8(readable(entry));
        };
    }

    private static String ofKv(Bytes entry) {
        try {
            return words(KvCommand.decodeWithTtl(entry));
        } catch (CorruptFormatException notOurs) {
            return readable(entry); // what the application refused lies in the log, too
        }
    }

    private static String words(KvCommand command) {
        return switch (command) {
            case KvCommand.Put put ->
                "put " + readable(put.key()) + " " + readable(put.value())
                        + put.ttl()
                                .map(ttl -> " (ttl " + ttl.toMillis() + "ms)")
                                .orElse("");
            case KvCommand.Delete delete -> "delete " + readable(delete.key());
            case KvCommand.Transaction transaction -> {
                String conditions = transaction.conditions().stream()
                        .map(condition -> readable(condition.key()) + " " + words(condition))
                        .collect(Collectors.joining(", "));
                String writes =
                        transaction.writes().stream().map(EntryText::words).collect(Collectors.joining(", "));
                yield (conditions.isEmpty() ? "" : "if " + conditions + ": ") + writes;
            }
        };
    }

    private static String words(KvCondition condition) {
        return switch (condition) {
            case KvCondition.ValueIs value -> "is " + readable(value.value());
            case KvCondition.VersionIs version -> "has version " + version.version();
            case KvCondition.Present _ -> "is present";
            case KvCondition.Absent _ -> "is absent";
        };
    }

    /** Text as it is, but control characters, bytes that are no text, and backslashes as escapes. */
    public static String readable(Bytes bytes) {
        return TerminalText.field(bytes);
    }
}
