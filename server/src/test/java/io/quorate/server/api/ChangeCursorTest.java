package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.node.ChangePosition;
import io.quorate.statemachine.node.ChangeReader;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeCursorTest {
    private static final ChangePosition START = new ChangePosition(new UUID(1, 2), Lsn.ZERO);
    private static final String LARGE = "x".repeat(3 * ChangeCursor.CHUNK_BYTES);
    private static final List<KvCommand> LOG = List.of(
            KvCommand.put(Bytes.utf8("a\n"), Bytes.wrap(new byte[] {-1})),
            KvCommand.delete(Bytes.utf8("b")),
            KvCommand.transaction()
                    .delete(Bytes.utf8("b"))
                    .put(Bytes.utf8("a1"), Bytes.utf8(LARGE))
                    .delete(Bytes.utf8("a2"))
                    .build(),
            KvCommand.delete(Bytes.utf8("a3")));

    private static ChangePage pageAfter(ChangePosition after) {
        List<LogEntry> entries = IntStream.range((int) after.lsn().value(), LOG.size())
                .mapToObj(at -> new LogEntry(
                        new Lsn(at + 1),
                        1,
                        1,
                        LogRecord.sessionless(EntryKind.USER, LOG.get(at).encode())))
                .toList();
        return ChangePage.of(after, new ChangeReader.Page(entries, START.at(new Lsn(9))), true);
    }

    @Test
    void aLargeEventArrivesWholeInBoundedChunksFromAnyPages() {
        ChangeCursor cursor = new ChangeCursor(START, key -> key.startsWith(Bytes.utf8("a")));
        StringBuilder text = new StringBuilder();
        for (int round = 0; round < 6; round++) {
            ByteArrayOutputStream chunk = new ByteArrayOutputStream();
            cursor.take(pageAfter(round % 2 == 0 ? START : cursor.position()), chunk, 2, Object::toString);
            assertThat(chunk.size()).isLessThanOrEqualTo(ChangeCursor.CHUNK_BYTES);
            text.append(chunk.toString(StandardCharsets.UTF_8));
        }

        assertThat(text.toString().replace(LARGE, "LARGE")).isEqualTo("""
                data: {"version":1,"changes":[{"type":"put","key":"a\\n","valueBase64":"/w=="}]}
                id: 1.00000000-0000-0001-0000-000000000002

                data: {"version":3,"changes":[{"type":"put","key":"a1","value":"LARGE"},{"type":"delete","key":"a2"}]}
                id: 3.00000000-0000-0001-0000-000000000002

                """);
    }

    @Test
    void thePositionPassesOtherKeysButNoGap() {
        ChangeCursor cursor = new ChangeCursor(START, key -> key.startsWith(Bytes.utf8("c")));
        ByteArrayOutputStream chunk = new ByteArrayOutputStream();
        assertThatThrownBy(() -> cursor.take(pageAfter(START.at(new Lsn(1))), chunk, 1, Object::toString))
                .hasMessageContaining("does not continue");

        cursor.take(pageAfter(START), chunk, 1, Object::toString);

        assertThat(chunk.size()).isZero();
        assertThat(cursor.position().lsn()).isEqualTo(new Lsn(9));
    }

    @Test
    void noChunkEndsBetweenAnIdAndTheEndOfItsEvent() {
        for (int size = ChangeCursor.CHUNK_BYTES - 150; size < ChangeCursor.CHUNK_BYTES; size++) {
            LogEntry entry =
                    new LogEntry(new Lsn(1), 1, 1, LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x".repeat(size))));
            ChangePage page = ChangePage.of(START, new ChangeReader.Page(List.of(entry), START.at(entry.lsn())), false);
            ChangeCursor cursor = new ChangeCursor(START, key -> true);
            for (int round = 0; round < 2; round++) {
                ByteArrayOutputStream chunk = new ByteArrayOutputStream();
                cursor.take(page, chunk, 1, Object::toString);
                String text = chunk.toString(StandardCharsets.UTF_8);
                assertThat(text.contains("id:")).isEqualTo(text.endsWith("\n\n"));
            }
            assertThat(cursor.events()).isOne();
        }
    }

    @Test
    void noKeyValueOrCommandAddsALineToItsEvent() {
        Bytes separators = Bytes.utf8("\u0085\u2028\u2029\u000b\r");
        for (boolean isKv : List.of(true, false)) {
            Bytes command = isKv ? KvCommand.put(separators, separators).encode() : separators;
            LogEntry entry = new LogEntry(new Lsn(1), 1, 1, LogRecord.sessionless(EntryKind.USER, command));
            ChangePage page = ChangePage.of(START, new ChangeReader.Page(List.of(entry), START.at(entry.lsn())), isKv);
            ByteArrayOutputStream chunk = new ByteArrayOutputStream();
            new ChangeCursor(START, key -> true).take(page, chunk, 1, Object::toString);
            assertThat(chunk.toString(StandardCharsets.UTF_8).split("\\R"))
                    .hasSize(2)
                    .anyMatch(line -> line.contains("\\u0085\\u2028\\u2029"));
        }
    }
}
