package io.quorate.statemachine.subscribe;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.UUID;

/**
 * How far a mirror has come, as its target stores it: the text {@code LSN [1:LSN:EPOCH:MILLIS] GROUP}. Release 0.5 reads only the first
 * and the last word, and writes no other.
 *
 * @param last the last entry that the mirror was given. A source that goes back to a disk image uses its LSNs again, but not its times
 */
record MirrorPosition(Lsn lsn, Optional<Mark> last, UUID source) {
    private static final String VERSION = "1";

    /** Tells an entry from one that has the same LSN in another history. */
    record Mark(Lsn lsn, long epoch, long timestampMillis) {
        static Mark of(LogEntry entry) {
            return new Mark(entry.lsn(), entry.epoch(), entry.timestampMillis());
        }
    }

    Bytes encode() {
        String mark = last.map(it -> VERSION + ":" + it.lsn() + ":" + it.epoch() + ":" + it.timestampMillis() + " ")
                .orElse("");
        return Bytes.utf8(lsn + " " + mark + source);
    }

    /** Ignores a mark of a later version, and returns nothing if the value is no position. */
    static Optional<MirrorPosition> decode(Bytes stored) {
        try {
            String[] words = stored.utf8().split(" ");
            Optional<Mark> mark = Optional.of(words[1].split(":"))
                    .filter(fields -> fields[0].equals(VERSION))
                    .map(fields -> new Mark(
                            new Lsn(Long.parseLong(fields[1])), Long.parseLong(fields[2]), Long.parseLong(fields[3])));
            return Optional.of(new MirrorPosition(
                    new Lsn(Long.parseLong(words[0])), mark, UUID.fromString(words[words.length - 1])));
        } catch (IllegalArgumentException | IndexOutOfBoundsException notAPosition) {
            return Optional.empty();
        }
    }
}
