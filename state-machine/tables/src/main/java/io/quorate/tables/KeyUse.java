package io.quorate.tables;

import io.quorate.tables.codec.CodecException;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells a test when a handler uses a routing key that its request has not named. A node does not listen, and computes no key for it. */
interface KeyUse {
    KeyUse IGNORED = (routingKey, byRange) -> {};

    /** @param byRange true if the handler has only met the key's row in a range over many routing keys */
    void note(Supplier<Bytes> routingKey, boolean byRange);

    /** Notes a range that leaves the routing key open at an end, whichever rows it has. */
    default void noteOpenRange(Table<?, ?> table) {}

    static KeyUse reporting(String request, List<Bytes> named, Consumer<String> listener) {
        String subject = "the handler of " + request + " for the routing key "
                + CodecException.quote(named.get(0).utf8());
        String ofRange =
                ", which is refused once a split divides it; fix the routing key with where, or declare a queryAll";
        return new KeyUse() {
            @Override
            public void note(Supplier<Bytes> routingKey, boolean byRange) {
                if (!named.contains(routingKey.get())) {
                    listener.accept(subject + " uses the key "
                            + CodecException.quote(routingKey.get().utf8())
                            + (byRange
                                    ? " through a range" + ofRange
                                    : ", and is refused once a split divides the two; name that key in rowKeys(), or"
                                            + " keep the data under the request's key"));
                }
            }

            @Override
            public void noteOpenRange(Table<?, ?> table) {
                listener.accept(subject + " reads an open range of " + table + ofRange);
            }
        };
    }
}
