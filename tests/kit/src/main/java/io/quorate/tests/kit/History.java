package io.quorate.tests.kit;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A committed log as consensus would give it to a replica, with what its leader was asked on the way.
 *
 * @param firstVersion the apply version with which the log begins
 * @param steps in order; their place is their consensus index
 * @param queries all that are ever asked
 */
record History(int firstVersion, List<Step> steps, List<Bytes> queries) {
    /**
     * One batch.
     *
     * @param checked the commands that the leader validated before it, including those that it rejected
     * @param asked the queries that the leader answered after it
     */
    record Step(List<Bytes> checked, EntryBatch batch, List<Bytes> asked) {
        Step {
            checked = List.copyOf(checked);
            asked = List.copyOf(asked);
        }
    }

    History {
        steps = List.copyOf(steps);
        queries = List.copyOf(queries);
    }

    /** Returns the number of records, including retries. */
    long entries() {
        return steps.stream().mapToLong(step -> step.batch().records().size()).sum();
    }

    int size() {
        return steps.size();
    }

    /** Returns the first batch that has a record of a kind, or {@link Integer#MAX_VALUE}. */
    int firstWith(EntryKind kind) {
        return IntStream.range(0, size())
                .filter(at -> steps.get(at).batch().records().stream().anyMatch(record -> record.kind() == kind))
                .findFirst()
                .orElse(Integer.MAX_VALUE);
    }

    void write(Encoder out) {
        out.i32(firstVersion)
                .list(
                        steps,
                        (to, step) -> to.list(step.checked(), Encoder::bytes32)
                                .bytes32(step.batch().encode())
                                .list(step.asked(), Encoder::bytes32))
                .list(queries, Encoder::bytes32);
    }

    static History read(Decoder in) {
        return new History(
                in.i32(),
                in.list(step -> new Step(
                        step.list(Decoder::bytes32), EntryBatch.decode(step.bytes32()), step.list(Decoder::bytes32))),
                in.list(Decoder::bytes32));
    }
}
