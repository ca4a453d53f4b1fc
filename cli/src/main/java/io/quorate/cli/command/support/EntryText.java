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
        if (command instanceof KvCommand.Put put) {
            return "put " + readable(put.key()) + " " + readable(put.value())
                    + put.ttl().map(ttl -> " (ttl " + ttl.toMillis() + "ms)").orElse("");
        }
        if (command instanceof KvCommand.Delete delete) {
            return "delete " + readable(delete.key());
        }
        if (command instanceof KvCommand.Transaction transaction) {
            String conditions = transaction.conditions().stream()
                    .map(condition -> readable(condition.key()) + " " + words(condition))
                    .collect(Collectors.joining(", "));
            String writes = transaction.writes().stream().map(EntryText::words).collect(Collectors.joining(", "));
            return (conditions.isEmpty() ? "" : "if " + conditions + ": ") + writes;
        }
        throw new AssertionError("unhandled: " + command);
    }

    private static String words(KvCondition condition) {
        if (condition instanceof KvCondition.ValueIs value) {
            return "is " + readable(value.value());
        }
        if (condition instanceof KvCondition.VersionIs version) {
            return "has version " + version.version();
        }
        if (condition instanceof KvCondition.Present) {
            return "is present";
        }
        if (condition instanceof KvCondition.Absent) {
            return "is absent";
        }
        throw new AssertionError("unhandled: " + condition);
    }

    /** Text as it is, but control characters, bytes that are no text, and backslashes as escapes. */
    public static String readable(Bytes bytes) {
        return TerminalText.field(bytes);
    }
}
