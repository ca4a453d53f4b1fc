package io.quorate.wal.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceParentTest {
    private static final String IDS = "-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-";
    private static final Optional<TraceParent> SPAN = TraceParent.parse("00" + IDS + "01");

    @ParameterizedTest
    @ValueSource(strings = {"00" + IDS + "01", "00" + IDS + "03", "01" + IDS + "01-later"})
    void aSampledHeaderIsRead(String header) {
        assertThat(TraceParent.parse(header).map(TraceParent::header)).contains("00" + IDS + "01");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00" + IDS + "00",
                "ff" + IDS + "01",
                "00" + IDS + "01-later",
                "00" + IDS + "01, 00" + IDS + "01",
                "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
                "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
                "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01"
            })
    void anyOtherIsIgnored(String header) {
        assertThat(TraceParent.parse(header)).isEmpty();
    }

    @Test
    void aRecordKeepsItsTraceThroughEveryChangeUntilALowerLevelDropsIt() {
        LogRecord plain = LogRecord.after(new long[] {4}, new WriterId(9), 5, 2, Bytes.utf8("pay"));
        IdempotencyKey key = new IdempotencyKey("k");
        CallTag tag = new CallTag.Sent(7, Optional.empty());

        LogRecord changed = plain.tagged(tag)
                .tracedBy(SPAN)
                .keyedBy(key)
                .calledBy(Optional.of("ann"))
                .withPayload(Bytes.utf8("other"));
        LogRecord logged = LogRecord.decode(changed.encoded(), 0);

        assertThat(changed.tag()).isSameAs(tag);
        assertThat(logged.tag()).isSameAs(CallTag.NONE);
        assertThat(logged.trace()).isEqualTo(SPAN);
        assertThat(logged.payload()).isEqualTo(Bytes.utf8("other"));
        assertThat(logged.predecessors()).containsExactly(4);
        assertThat(logged.forLevel(13))
                .isEqualTo(LogRecord.of(EntryKind.USER, new WriterId(9), 5, 2, Bytes.utf8("other"))
                        .keyedBy(key)
                        .calledBy(Optional.of("ann")));
        assertThat(plain.tagged(tag).encoded()).isEqualTo(plain.encoded());
    }
}
