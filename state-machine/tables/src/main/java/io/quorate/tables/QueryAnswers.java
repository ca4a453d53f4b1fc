package io.quorate.tables;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The answer to an application's query is a tuple: true and the result's elements, or false and the bytes of a refusal's text. */
final class QueryAnswers {
    private static final Bytes ACCEPTED = new TupleWriter().bool(true).toBytes();

    private static final Bytes REFUSED = new TupleWriter().bool(false).toBytes();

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

    /** Replaces the text of a refusal. It returns any other bytes as they are, also the answers to reserved queries and to waits. */
    static Bytes withRefusal(Bytes answer, UnaryOperator<Bytes> replace) {
        return refusalIn(answer)
                .map(text -> new TupleWriter()
                        .raw(REFUSED)
                        .bytes(replace.apply(text))
                        .toBytes())
                .orElse(answer);
    }

    static Optional<Bytes> refusalIn(Bytes answer) {
        if (!answer.startsWith(REFUSED)) {
            return Optional.empty();
        }
        TupleReader in = new TupleReader(StoreKeys.tail(answer, REFUSED.length()));
        try {
            Bytes text = in.bytes();
            in.end();
            return Optional.of(text);
        } catch (CodecException noRefusal) {
            return Optional.empty();
        }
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
