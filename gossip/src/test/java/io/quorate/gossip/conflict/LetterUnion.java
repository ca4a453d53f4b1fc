package io.quorate.gossip.conflict;

import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.MergeFunction;
import java.util.stream.Collectors;

/** Merges texts into their sorted letters, and fails at an exclamation mark. */
public final class LetterUnion implements MergeFunction {
    @Override
    public String name() {
        return "letters";
    }

    @Override
    public Bytes merge(Bytes key, Bytes left, Bytes right) {
        String both = left.utf8() + right.utf8();
        if (both.contains("!")) {
            throw new IllegalArgumentException("not a letter");
        }
        return utf8(
                both.chars().distinct().sorted().mapToObj(Character::toString).collect(Collectors.joining()));
    }
}
