package io.quorate.statemachine.kv.client;

import io.quorate.topology.api.Stable;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.VersionVector;
import java.util.Base64;

/**
 * A set of writes to one multi-master shard. A read that carries a token is answered only by a replica that has applied those writes
 * and all that preceded them. Its text form can be passed between processes, for example in a cookie. Immutable.
 */
@Stable
public final class SessionToken {
    /** No writes: every replica can answer. */
    public static final SessionToken NONE = new SessionToken(VersionVector.EMPTY);

    private static final int VERSION = 1;

    private final VersionVector vector;

    SessionToken(VersionVector vector) {
        this.vector = vector;
    }

    /**
     * Reads what {@link #toString} wrote.
     *
     * @throws IllegalArgumentException if the text is not a whole token
     */
    public static SessionToken parse(String text) {
        try {
            Bytes bytes = Bytes.wrap(Base64.getUrlDecoder().decode(text));
            return Decoder.decode("session token", bytes, in -> {
                in.version(VERSION);
                SessionToken token = new SessionToken(VersionVector.readFrom(in));
                if (in.counter() != token.checksum()) {
                    throw in.corrupt("wrong checksum");
                }
                return token;
            });
        } catch (IllegalArgumentException | CorruptFormatException malformed) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a session token; copy the whole token", malformed);
        }
    }

    /** Returns the token for the writes of both. */
    public SessionToken and(SessionToken other) {
        return new SessionToken(vector.join(other.vector));
    }

    VersionVector vector() {
        return vector;
    }

    private long checksum() {
        Encoder out = new Encoder();
        vector.writeTo(out);
        return Integer.toUnsignedLong(out.toBytes().crc32c());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SessionToken token && vector.equals(token.vector);
    }

    @Override
    public int hashCode() {
        return vector.hashCode();
    }

    /** Returns the token as URL-safe text. */
    @Override
    public String toString() {
        Encoder out = new Encoder().u8(VERSION);
        vector.writeTo(out);
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(out.number(checksum()).toBytes().toArray());
    }
}
