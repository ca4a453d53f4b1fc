package io.quorate.tables.calls;

import io.quorate.tables.calls.CallException.Reason;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.EventKey;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * Names the one event that an acknowledgement deletes. It grants nothing, so it is not signed. Its text is the base64url of a tuple of the
 * version, a checksum and these fields; the checksum keeps a damaged text from naming another event.
 *
 * @param source the route or shard that the consumer has named
 * @param shard the one in which the event was read
 */
record Receipt(ShardId source, String outbox, ShardId shard, EventKey event) {
    private static final int VERSION = 1;

    String text() {
        Bytes fields = new TupleWriter()
                .string(source.value())
                .string(outbox)
                .string(shard.value())
                .raw(event.encode())
                .toBytes();
        CRC32C checksum = new CRC32C();
        checksum.update(fields.toArray());
        Bytes whole = new TupleWriter()
                .integer(VERSION)
                .integer(checksum.getValue())
                .raw(fields)
                .toBytes();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(whole.toArray());
    }

    /** @throws CallException if {@link #text} has not written this text */
    static Receipt parse(String text) {
        try {
            TupleReader in = new TupleReader(Bytes.wrap(Base64.getUrlDecoder().decode(text)));
            in.skip();
            in.skip();
            Receipt receipt = new Receipt(
                    new ShardId(in.string()), in.string(), new ShardId(in.string()), EventKey.decode(in.rest()));
            if (receipt.text().equals(text)) {
                return receipt;
            }
        } catch (IllegalArgumentException malformed) {
            throw invalid(text);
        }
        throw invalid(text);
    }

    private static CallException invalid(String text) {
        return new CallException(
                Reason.BAD_REQUEST,
                CodecException.quote(text) + " is not a receipt; send the field 'receipt' of an event unchanged");
    }
}
