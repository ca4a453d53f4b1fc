package io.quorate.statemachine.route;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * Recognizes the commands that deliver and settle the messages of a {@link MessageSender}, correct a row of its tables, or settle its set-aside events. A writer could forge
 * or drop data with them, so they need the role operator. Their bytes decide, because a node may pass a command on without having its application.
 */
public final class NodeCommands {
    /** The byte 0xfe, and the string {@code Row} as an element of a tuple. The name of a table follows as another. */
    private static final Bytes CORRECTION = Bytes.wrap(new byte[] {(byte) 0xfe, 2, 'R', 'o', 'w', 0});

    /** The byte 0xfe, and the string {@code Messages} as an element of a tuple. */
    private static final Bytes START =
            Bytes.wrap(new byte[] {(byte) 0xfe, 2, 'M', 'e', 's', 's', 'a', 'g', 'e', 's', 0});

    /** The byte 0xfe, and the string {@code CursorKey} as an element of a tuple. A writer could choose a key that others know. */
    private static final Bytes CURSOR_KEY =
            Bytes.wrap(new byte[] {(byte) 0xfe, 2, 'C', 'u', 'r', 's', 'o', 'r', 'K', 'e', 'y', 0});

    /** The byte 0xfe, and the string {@code OutboxAdmin} as an element of a tuple. */
    private static final Bytes OUTBOX =
            Bytes.wrap(new byte[] {(byte) 0xfe, 2, 'O', 'u', 't', 'b', 'o', 'x', 'A', 'd', 'm', 'i', 'n', 0});

    /** The string {@code Deliver} as an element of a tuple. */
    private static final Bytes DELIVER = Bytes.wrap(new byte[] {2, 'D', 'e', 'l', 'i', 'v', 'e', 'r', 0});

    private NodeCommands() {}

    /** Returns true for a batch of messages to their receiver. */
    public static boolean isDelivery(Bytes command) {
        return command.startsWith(START)
                && command.slice(START.length(), command.length() - START.length())
                        .startsWith(DELIVER);
    }

    public static boolean includes(Bytes command) {
        return command.startsWith(START)
                || command.startsWith(CORRECTION)
                || command.startsWith(CURSOR_KEY)
                || command.startsWith(OUTBOX);
    }

    /** Returns what the audit log says of a correction or of an operator's command for an outbox. It quotes no value, and is empty for any other command. */
    public static Optional<String> audited(Bytes command, ShardId shard) {
        if (command.startsWith(OUTBOX)) {
            return Optional.of("settling set-aside events or resetting an outbox in shard " + shard);
        } else if (!command.startsWith(CORRECTION)) {
            return Optional.empty();
        }
        int name = Math.min(CORRECTION.length() + 1, command.length());
        String table = command.slice(name, command.nextZero(name) - name).utf8();
        return Optional.of("correcting a row of table " + table + " in shard " + shard);
    }
}
