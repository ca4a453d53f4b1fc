package io.quorate.statemachine.client.wire;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.List;
import java.util.Objects;

/**
 * A call of an administrative operation.
 *
 * @param operation its name, for example {@code peers.add}
 * @param json its arguments as UTF-8 JSON
 */
public record AdminCall(String operation, Bytes json) {
    public AdminCall {
        Objects.requireNonNull(json, "json");
        if (operation.isEmpty() || operation.length() > 255) {
            throw new IllegalArgumentException("operation name of " + operation.length() + " characters");
        }
    }

    /** Frame: text operation, u32 length, JSON. */
    public WireMessage encode() {
        Encoder out = Envelope.begin(Envelope.ADMIN_CALL, 300 + json.length());
        out.text16(operation).bytes32(json);
        return Envelope.end(out, 1, List.of());
    }

    /** @throws CorruptFormatException if it is not a whole, intact call of a known version */
    public static AdminCall decode(Bytes message) {
        return Envelope.open(message, Envelope.ADMIN_CALL)
                .single("administrative call", in -> new AdminCall(in.text16(), in.bytes32()));
    }
}
