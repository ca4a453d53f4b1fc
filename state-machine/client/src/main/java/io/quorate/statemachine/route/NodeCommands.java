package io.quorate.statemachine.route;

import io.quorate.wal.log.Bytes;

/**
 * Recognizes the commands with which nodes deliver and settle the messages of a {@link MessageSender}. A writer could forge or drop messages
 * with them, so they need the role operator. Their bytes decide, because a node may pass a command on without having its application.
 */
public final class NodeCommands {
    /** The byte 0xfe, and the string {@code Messages} as an element of a tuple. */
    private static final Bytes START =
            Bytes.wrap(new byte[] {(byte) 0xfe, 2, 'M', 'e', 's', 's', 'a', 'g', 'e', 's', 0});

    private NodeCommands() {}

    public static boolean includes(Bytes command) {
        return command.startsWith(START);
    }
}
