package io.quorate.statemachine.app;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.function.Function;

/** Converts commands, queries or results to bytes and back. Commands stay in the log, so later builds must decode them too. */
@Stable
public interface Codec<T> {

    /** Text as UTF-8. */
    Codec<String> UTF8 = of(Bytes::utf8, Bytes::utf8);

    Bytes encode(T value);

    /** @throws IllegalArgumentException if the bytes are malformed; every replica must come to the same verdict */
    T decode(Bytes bytes);

    /**
     * Decodes an entry's command and passes it to the handler. A malformed command is refused, so that it halts no replica. Any other
     * exception is a failure of {@link Application#apply}, because other replicas may decode the command. Call {@link #decode} in {@link
     * Application#validate} to reject such a command before it is logged.
     */
    default ApplyResult apply(LogEntry entry, Function<? super T, ApplyResult> handler) {
        T command;
        try {
            command = decode(entry.payload());
        } catch (IllegalArgumentException e) {
            // A library's message may differ between replicas, and a result must not.
            return ApplyResult.refusal("the command cannot be decoded");
        }
        return handler.apply(command);
    }

    /** Makes a codec of two thread-safe functions. */
    static <T> Codec<T> of(Function<T, Bytes> encoder, Function<Bytes, T> decoder) {
        return new Codec<>() {
            @Override
            public Bytes encode(T value) {
                return encoder.apply(value);
            }

            @Override
            public T decode(Bytes bytes) {
                return decoder.apply(bytes);
            }
        };
    }
}
