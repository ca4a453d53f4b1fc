package io.quorate.tables;

import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.wal.log.Bytes;

/** The answer to an application's query is a tuple: true and the result's elements, or false and the bytes of a refusal's text. */
final class QueryAnswers {
    private static final Bytes ACCEPTED = new TupleWriter().bool(true).toBytes();

    private QueryAnswers() {}

    static Bytes of(Bytes result) {
        return StoreKeys.join(ACCEPTED, result);
    }

    static Bytes of(Refusal refusal, boolean libraryCodes) {
        return new TupleWriter()
                .bool(false)
                .bytes(Bytes.utf8(refusal.encode(libraryCodes)))
                .toBytes();
    }

    /** @throws Refusal if the answer is one */
    static Bytes result(Bytes answer) {
        TupleReader in = new TupleReader(answer);
        if (!in.bool()) {
            throw Refusal.decode(in.bytes().utf8());
        }
        return in.rest();
    }
}
