package io.quorate.cli.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.wal.log.Bytes;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessArgumentsTest {
    /** What a JVM in that locale passes to {@code main}. */
    private static String[] decoded(Charset locale, List<Bytes> arguments) {
        return arguments.stream()
                .map(word -> new String(word.toArray(), locale))
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"US-ASCII", "ISO-8859-1", "UTF-8"})
    void argumentsAreUtf8InAnyLocale(Charset locale) {
        String replacement = Character.toString(0xfffd);
        List<Bytes> line = ProcessArguments.split(Bytes.utf8("java\0-jar\0q.jar\0ключ\0\0" + replacement + "\0"));
        assertThat(ProcessArguments.asUtf8(decoded(locale, line.subList(3, 6)), locale, line))
                .containsExactly("ключ", "", replacement);
    }

    @ParameterizedTest
    @ValueSource(strings = {"US-ASCII", "ISO-8859-1", "UTF-8"})
    void bytesThatAreNotUtf8AreRefusedInAnyLocale(Charset locale) {
        List<Bytes> line = List.of(Bytes.utf8("get"), Bytes.wrap("grün".getBytes(ISO_8859_1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ProcessArguments.asUtf8(decoded(locale, line), locale, line))
                .withMessageStartingWith("argument 2 is not UTF-8: 'gr\\xfcn'");
    }

    @Test
    void lostBytesThatTheCommandLineDoesNotShowAreRefused() {
        String[] lost = decoded(US_ASCII, List.of(Bytes.utf8("ключ")));
        for (List<Bytes> line : List.of(List.<Bytes>of(), List.of(Bytes.utf8("java"), Bytes.utf8("@arguments")))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> ProcessArguments.asUtf8(lost, US_ASCII, line))
                    .withMessageContainingAll("US-ASCII", "LC_ALL=C.UTF-8");
        }
        assertThat(ProcessArguments.asUtf8(new String[] {"ключ"}, UTF_8, List.of()))
                .containsExactly("ключ");
    }

    @Test
    void aFileNameBeyondAsciiNeedsAUtf8Locale() {
        assertThat(ProcessArguments.objectionToFileName("grün", UTF_8)).isEmpty();
        assertThat(ProcessArguments.objectionToFileName("green", US_ASCII)).isEmpty();
        assertThat(ProcessArguments.objectionToFileName("grün", ISO_8859_1).orElseThrow())
                .contains("'grün'", "ISO-8859-1", "LC_ALL=C.UTF-8");
    }
}
