package io.quorate.wal.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextInputTest {
    private static List<String> lines(byte[] file) throws IOException {
        TextInput lines = new TextInput(new ByteArrayInputStream(file), true);
        List<String> all = new ArrayList<>();
        try {
            for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
                all.add(lines.number() + " " + line.get());
            }
        } catch (TextInput.BadLineException e) {
            all.add(lines.number() + " " + e.getMessage());
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void lineEndsAndByteOrderMarksChangeNeitherLinesNorTheirNumbers(String charset) throws IOException {
        String mark = Character.toString(0xfeff);
        for (String end : List.of("\n", "\r\n", "\r")) {
            assertThat(lines((mark + String.join(end, "é", "", " \t", mark + "b", "c")).getBytes(charset)))
                    .containsExactly("1 é", "2 ", "3  \t", "4 b", "5 c");
        }
        assertThat(lines(new byte[0])).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "12"})
    void aShortFirstLineIsReturnedWhileItsPipeStaysOpen(String line) throws IOException {
        InputStream silent = new InputStream() {
            @Override
            public int read() {
                throw new AssertionError("the reader waits for more than the line");
            }
        };
        InputStream written = new ByteArrayInputStream((line + "\n").getBytes(StandardCharsets.UTF_8));
        assertThat(new TextInput(new SequenceInputStream(written, silent), false).next())
                .contains(line);
    }

    @Test
    void anotherEncodingIsRefusedAtItsLine() throws IOException {
        assertThat(lines("a\né\n".getBytes(StandardCharsets.ISO_8859_1)))
                .containsExactly(
                        "1 a", "2 it is not UTF-8 text; convert the input to UTF-8, or unpack it if it is compressed");
    }

    @Test
    void validTextIsNotTakenForMalformedBytes() throws IOException {
        String text = Character.toString(0x1f3ff) + Character.toString(0xfffd);
        assertThat(TextInput.decode(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
    }

    @Test
    void anEndlessLineIsRefused() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }
        };
        assertThatThrownBy(() -> new TextInput(endless, true).next())
                .hasMessageStartingWith("it is longer than 67108864");
    }
}
