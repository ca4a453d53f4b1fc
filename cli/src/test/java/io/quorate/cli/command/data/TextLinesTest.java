package io.quorate.cli.command.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.data.EntryReader.MalformedInputException;
import io.quorate.wal.log.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextLinesTest {
    private static final String BOM = Character.toString(0xfeff);
    /** In UTF-16, the bytes of a line feed occur inside and across the characters of the third line. */
    private static final List<String> LINES = List.of("ключ", "", "Ā上ਅĀਅ 🧀", "x".repeat(70_000), "over\rwritten");

    private static TextLines lines(byte[] input) throws IOException {
        return lines(new ByteArrayInputStream(input), Encoding.TEXT);
    }

    private static TextLines lines(InputStream input, Encoding encoding) throws IOException {
        return new TextLines(new BufferedInputStream(input), encoding);
    }

    /** A pipe that delivers one byte at a time. */
    private static InputStream trickle(byte[] input) {
        return new ByteArrayInputStream(input) {
            @Override
            public synchronized int read(byte[] to, int offset, int length) {
                return super.read(to, offset, Math.min(1, length));
            }

            @Override
            public synchronized int available() {
                return 0;
            }
        };
    }

    private static List<String> all(TextLines lines) throws Exception {
        List<String> all = new ArrayList<>();
        for (Optional<Bytes> line = lines.next(); line.isPresent(); line = lines.next()) {
            all.add(line.get().utf8());
        }
        return all;
    }

    private static void assertRefused(byte[] input, String message) {
        assertThatThrownBy(() -> all(lines(input)))
                .isInstanceOf(MalformedInputException.class)
                .hasMessageStartingWith(message)
                .hasMessageContaining("--raw");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileGivesTheSameEntriesHoweverItWasSaved(Charset charset) throws Exception {
        for (String end : List.of("\n", "\r\n", "\r\r\n")) {
            String text = BOM + String.join(end, LINES);
            assertThat(all(lines((text + end).getBytes(charset)))).isEqualTo(LINES);
            assertThat(all(lines(trickle(text.getBytes(charset)), Encoding.TEXT)))
                    .isEqualTo(LINES);
        }
        assertThat(all(lines(BOM.getBytes(charset)))).isEmpty();
    }

    @Test
    void concatenatedFilesLoseEachByteOrderMark() throws Exception {
        assertThat(all(lines((BOM + "a\n" + BOM + "b\n").getBytes(UTF_8)))).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void wideTextWithoutAMarkIsRefusedAtItsFirstLine(Charset charset) {
        assertRefused("one\ntwo\n".getBytes(charset), "line 1: it is not UTF-8 text");
        assertRefused("ключ\nдом\n".getBytes(charset), "line 1: it is not UTF-8 text");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1f8b0800", "28b52ffd04", "fd377a585a0000", "425a6839314159265359c1c080e2", "504b03040a00"})
    void compressedInputIsRefusedAtItsFirstLine(String start) {
        assertRefused(
                HexFormat.of().parseHex(start),
                "line 1: it is not UTF-8 text; convert the input to UTF-8, or unpack it");
    }

    @Test
    void undecodableBytesAreRefusedByLine() {
        assertRefused("one\ngrün\n".getBytes(ISO_8859_1), "line 2: it is not UTF-8 text");
        byte[] whole = (BOM + "one\ntwo").getBytes(UTF_16LE);
        assertRefused(Arrays.copyOf(whole, whole.length - 1), "line 2: it is not UTF-8 text");
    }

    @Test
    void linesThatEndWithCarriageReturnsAloneAreRefused() {
        assertRefused("one\rtwo\r".getBytes(UTF_8), "line 1: the input has carriage returns and no line feed");
    }

    @Test
    void aLineThatIsSkippedNeedNotBeText() throws Exception {
        TextLines lines = lines("grün\ntwo\n".getBytes(ISO_8859_1));
        assertThat(lines.skip()).isTrue();
        assertThat(all(lines)).containsExactly("two");
        assertThat(lines.skip()).isFalse();
    }

    @Test
    void encodedLinesStandForAnyBytes() throws Exception {
        TextLines lines = lines(new ByteArrayInputStream("ff0A\r\nxyz\r\n".getBytes(UTF_8)), Encoding.HEX);
        assertThat(lines.next()).hasValue(Bytes.wrap(new byte[] {(byte) 0xff, '\n'}));
        assertThatThrownBy(lines::next).hasMessageStartingWith("line 2: it is not hex");
    }
}
