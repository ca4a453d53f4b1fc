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
 * Names one event and its lease. It grants nothing, so it is not signed. Its text is the base64url of a tuple of the version, a checksum and these
 * fields; the checksum keeps a damaged text from naming another event.
 *
 * @param source the route or shard that the consumer has named
 * @param shard the one in which the event was read
 * @param lease 0 if the shard has no leases. The text then ends before this field, and has version 1, which release 0.9 reads
 */
record Receipt(ShardId source, String outbox, ShardId shard, EventKey event, long lease) {
    String text() {
        TupleWriter out = new TupleWriter()
                .string(source.value())
                .string(outbox)
                .string(shard.value())
                .raw(event.encode());
        Bytes fields = (lease == 0 ? out : out.integer(lease)).toBytes();
        CRC32C checksum = new CRC32C();
        checksum.update(fields.toArray());
        Bytes whole = new TupleWriter()
                .integer(lease == 0 ? 1 : 2)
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
                    new ShardId(in.string()),
                    in.string(),
                    new ShardId(in.string()),
                    new EventKey(in.string(), in.integer(), (int) in.integer()),
                    in.hasNext() ? in.integer() : 0);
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
