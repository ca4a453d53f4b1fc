package io.quorate.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class TerminalTextTest {
    private static String text(int... codePoints) {
        return new String(codePoints, 0, codePoints.length);
    }

    @Test
    void ordinaryTextStaysAsItIs() {
        String text = "Käse ключ 鍵 " + text(0x1f469, 0x200d, 0x1f4bb);
        assertThat(TerminalText.field(Bytes.utf8(text))).isEqualTo(text);
        assertThat(TerminalText.lines(text)).isEqualTo(text);
    }

    @Test
    void aFieldHoldsNoSeparatorAndNoControlCharacter() {
        assertThat(TerminalText.field(Bytes.utf8(text('\t', '\n', '\r', 0x1b, 0x7f, 0x9b, 0x202e, 0x2066, 0x2028))))
                .isEqualTo("\\x09\\x0a\\x0d\\x1b\\u007f\\u009b\\u202e\\u2066\\u2028");
    }

    @Test
    void differentBytesGiveDifferentFields() {
        assertThat(TerminalText.field(Bytes.wrap(new byte[] {(byte) 0x9b}))).isEqualTo("\\x9b");
        assertThat(TerminalText.field(Bytes.utf8(text(0x9b)))).isEqualTo("\\u009b");
        assertThat(TerminalText.field(Bytes.utf8("\\x9b"))).isEqualTo("\\\\x9b");
    }

    @Test
    void linesKeepTheirLayout() {
        assertThat(TerminalText.lines("a\tb\nc\\d\re")).isEqualTo("a\tb\nc\\d\\x0de");
        assertThat(TerminalText.lines(Bytes.wrap(new byte[] {'a', '\n', (byte) 0xff})))
                .isEqualTo("a\n\\xff");
    }

    @Test
    void aMessageCannotStartAnotherMessage() {
        assertThat(TerminalText.message("no 'a\nquorate: done'")).isEqualTo("no 'a\n  quorate: done'");
    }

    @Test
    void jsonKeepsItsMeaning() throws IOException {
        JsonMapper json = new JsonMapper();
        String all = text(IntStream.range(0, 0x3000).toArray());
        String escaped = TerminalText.lines(json.writeValueAsString(all));
        assertThat(escaped.chars()).noneMatch(c -> Character.isISOControl(c) || c == 0x202e);
        assertThat(json.readValue(escaped, String.class)).isEqualTo(all);
    }
}
