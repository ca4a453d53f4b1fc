package io.quorate.statemachine.raft.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The value of each entry is an intact frame with the next index, as a client could write it. */
class ClosedRaftLogTest {

    private static final int COUNT = 4;
    private static final String OPEN = "log_inprogress_0";

    private final int[] offsets = new int[COUNT + 1];
    private byte[] intact;

    @TempDir
    private Path group;

    private static byte[] value(long index) {
        return SegmentBytes.frame(1, index + 1, "forged".repeat(20).getBytes(StandardCharsets.UTF_8));
    }

    @BeforeEach
    void write() throws IOException {
        SegmentBytes segment = new SegmentBytes();
        for (int index = 0; index < COUNT; index++) {
            offsets[index] = segment.size();
            segment.append(1, index, value(index));
        }
        offsets[COUNT] = segment.size();
        intact = segment.zeros(1000).bytes();
        Files.createDirectory(group.resolve("current"));
    }

    private ClosedRaftLog log(String file, byte[] content) throws IOException {
        Files.write(group.resolve("current").resolve(file), content);
        return new ClosedRaftLog(group.resolve("current"), 1 << 20);
    }

    private String read(String file, byte[] content, long afterIndex) throws IOException {
        List<String> found = new ArrayList<>();
        log(file, content).replay(afterIndex, new LogSalvage.Entries() {
            @Override
            public void accept(long epoch, long index, Bytes payload) {
                found.add(payload.equals(Bytes.wrap(value(index))) ? "" + index : "forged");
            }

            @Override
            public void skipped(LogGap gap) {
                found.add(gap.kind() + ":" + gap.first() + "-" + (gap.last() == LogGap.UNKNOWN ? "" : gap.last()));
            }
        });
        return String.join(" ", found);
    }

    @Test
    void aFlippedBitAnywhereCostsOnlyItsEntry() throws IOException {
        for (int victim = 0; victim < COUNT; victim++) {
            List<String> expected = new ArrayList<>(
                    IntStream.range(0, COUNT).mapToObj(String::valueOf).toList());
            expected.set(victim, "DAMAGED:" + victim + "-" + victim);
            for (int at = offsets[victim]; at < offsets[victim + 1]; at += at - offsets[victim] < 16 ? 1 : 25) {
                for (int bit = 0; bit < Byte.SIZE; bit++) {
                    byte[] damaged = intact.clone();
                    damaged[at] ^= (byte) (1 << bit);
                    assertThat(read(OPEN, damaged, -1))
                            .as("bit %d of byte %d", bit, at - offsets[victim])
                            .isEqualTo(String.join(" ", expected));
                }
            }
        }
    }

    @Test
    void aForgedFrameIsNotTakenWhenBothLengthsAreLost() throws IOException {
        Arrays.fill(intact, offsets[1], offsets[1] + 10, (byte) 0);
        assertThat(read(OPEN, intact, -1)).isEqualTo("0 DAMAGED:1-1 2 3");
    }

    @Test
    void damageAtTheEndMayHideAnyNumberOfEntries() throws IOException {
        Arrays.fill(intact, offsets[2], offsets[COUNT] - 10, (byte) 0);
        assertThat(read(OPEN, intact, -1)).isEqualTo("0 1 DAMAGED:2-");
    }

    @Test
    void cutAndDeletedFilesAreMissingAndNotDamaged() throws IOException {
        log("log_inprogress_7", new SegmentBytes().append(1, 7, value(7)).bytes());
        assertThat(read("log_0-3", Arrays.copyOf(intact, offsets[2] + 50), -1))
                .isEqualTo("0 1 MISSING:2-2 MISSING:3-3 MISSING:4-6 7");
    }

    @Test
    void onlyDamageAfterTheCheckpointEndsAReplay() throws IOException {
        intact[offsets[2] - 1] ^= 1;
        assertThat(read(OPEN, intact, 1)).isEqualTo("2 3");
        assertThatThrownBy(() -> log(OPEN, intact).replay(0, (epoch, index, payload) -> {}))
                .hasMessage("entry 1 is damaged (" + OPEN + " at byte " + offsets[1] + ")");
    }
}
