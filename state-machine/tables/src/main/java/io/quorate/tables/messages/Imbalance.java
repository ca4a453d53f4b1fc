package io.quorate.tables.messages;

import io.quorate.tables.wire.Counts.Position;
import java.util.UUID;

/** A sender and a receiver whose states do not fit together. */
public sealed interface Imbalance {
    String describe();

    /** The receiver lacks about {@code count} messages that it has confirmed. */
    record Behind(String sender, String receiver, long count) implements Imbalance {
        @Override
        public String describe() {
            return receiver + " lacks " + count + " messages that " + sender + " has delivered";
        }
    }

    /** The receiver has applied the messages of an origin in {@code (after, upTo]}, at most {@code count}, which its sender has not sent. */
    record Undone(String sender, String receiver, long count, UUID origin, Position after, Position upTo)
            implements Imbalance {
        @Override
        public String describe() {
            return receiver + " has applied up to " + count + " messages that " + sender + " has not sent";
        }
    }
}
