package io.quorate.tables.wire;

import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;

/** Recognizes the commands that a shard takes while its disk is full. None of them runs a handler, which could write anything. */
public final class FreeingCommands {
    private static final Bytes ACKNOWLEDGE =
            new TupleWriter().raw(Reserved.MARK).string("Acknowledge").toBytes();

    private FreeingCommands() {}

    /**
     * Returns true for the deletion of a row and of refused messages, and for all that a consumer needs to drain an outbox. It is also true for all the bookkeeping of messages,
     * because a courier trims its journals only after it has compared its counts and reported its losses.
     *
     * @throws IllegalArgumentException if a reserved command is malformed
     */
    public static boolean include(Bytes command) {
        return command.startsWith(ACKNOWLEDGE)
                || OutboxRequests.isOne(command) && include(OutboxRequests.decode(command))
                || Correction.decode(command).filter(it -> it.row().isEmpty()).isPresent()
                || Messages.decode(command).filter(FreeingCommands::include).isPresent();
    }

    private static boolean include(OutboxRequests.Request request) {
        return !(request instanceof OutboxRequests.ResendRows)
                && !(request instanceof OutboxRequests.Resolve resolve && resolve.sendAgain());
    }

    private static boolean include(Messages.Request request) {
        return request instanceof Messages.Bookkeeping
                || request instanceof Messages.Resolve resolve && !resolve.sendAgain();
    }
}
