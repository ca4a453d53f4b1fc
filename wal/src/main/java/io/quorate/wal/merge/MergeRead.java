package io.quorate.wal.merge;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.Objects;

/**
 * A query with a session token.
 *
 * @param after the writes that the replica must have applied before it answers; may be empty
 * @param query the question
 */
public record MergeRead(VersionVector after, MergeQuery query) {
    public MergeRead {
        Objects.requireNonNull(after, "after");
        Objects.requireNonNull(query, "query");
    }

    /** @throws CorruptFormatException if the bytes are not a query of a known version */
    public static MergeRead decode(Bytes bytes) {
        return Decoder.decode("a multi-master query", bytes, MergeCodec::readQuery);
    }

    /** Returns the bytes to send. */
    public Bytes encode() {
        return MergeCodec.encode(this);
    }
}
