package io.quorate.cli.compatibility;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.MergeFunction;

/** The merge function that a gossip shard in the stored data names. It returns the sorted letters of both values. */
public final class LetterUnion implements MergeFunction {
    @Override
    public String name() {
        return "letters";
    }

    @Override
    public Bytes merge(Bytes key, Bytes left, Bytes right) {
        int[] letters =
                (left.utf8() + right.utf8()).codePoints().distinct().sorted().toArray();
        return Bytes.utf8(new String(letters, 0, letters.length));
    }
}
