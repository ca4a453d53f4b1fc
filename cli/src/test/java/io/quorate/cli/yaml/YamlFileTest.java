package io.quorate.cli.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.setting.SmallFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class YamlFileTest {
    @TempDir
    private Path directory;

    private static String name(String text) {
        return YamlFile.parse("f", text, root -> {
            Optional<String> name = root.optional("name", value -> value);
            root.refuseTheRest();
            return name;
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\n\t\"name\":\t\"a/b\"\n}\n",
                "{\"name\":\"a\\/b\"}",
                "{\r\n\t// a comment\r\n\t\"name\": \"a/b\",\r\n}",
                "{\"name\": \"a/b\"} # a comment",
                "{name: a/b}",
                "// a comment\n{\"name\": \"a/b\"}",
                "---\r\nname: 'a/b'\r\n...\r\n"
            })
    void jsonAndYamlAreReadHoweverTheyAreLaidOut(String text) {
        assertThat(name(text)).isEqualTo("a/b");
    }

    @Test
    void aFaultInJsonIsNamedByItsLineAndNotBlamedOnTabs() {
        assertThatThrownBy(() -> name("{\n\t\"name\": \"a\"\n\t\"other\": 1\n}"))
                .hasMessageContainingAll("f:3: not valid JSON", "comma");
        assertThatThrownBy(() -> name("{\n\t\"name\": \"a\",\n\t\"name\": \"b\"\n}"))
                .hasMessageContaining("f:3: 'name' is here a second time");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkSelectsTheEncoding(String charset) throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "\uFEFF{\t\"name\": \"é\"}", Charset.forName(charset));
        assertThat(name(YamlFile.read(file))).isEqualTo("é");
    }

    @Test
    void anotherEncodingIsRefusedWithItsLine() throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "name: a\n# café\n", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> YamlFile.read(file)).hasMessageContaining("line 2 is not UTF-8 text");
    }

    @Test
    void aFileIsReadUpToTheLimitAndRefusedPastIt() throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "\n".repeat(SmallFile.MAX_BYTES - 7) + "name: a");
        assertThat(name(YamlFile.read(file))).isEqualTo("a");
        Files.writeString(file, "\n".repeat(SmallFile.MAX_BYTES + 1));
        assertThatThrownBy(() -> YamlFile.read(file)).hasMessageContaining("larger than the limit of 4MiB");
    }

    @Test
    void aStreamWithoutAnEndIsRefusedAndNeverReadAgain() throws IOException {
        Path endless = Path.of("/dev/zero");
        assertThatThrownBy(() -> YamlFile.read(endless)).hasMessageContaining("larger than the limit of 4MiB");
        assertThat(YamlFile.lineOf(endless, "name")).isZero();
    }

    @Test
    void commonCausesOfSyntaxErrorsAreNamed() {
        assertThatThrownBy(() -> name("name:\u00A0a\nb: c\n")).hasMessageContainingAll("f:1:", "no-break space");
        assertThatThrownBy(() -> name("```yaml\nname: a\n```\n")).hasMessageContainingAll("f:1:", "code fence");
        assertThatThrownBy(() -> name("a:\n\tb: c\n")).hasMessageContainingAll("f:2:", "use spaces");
        assertThatThrownBy(() -> name("name: [::1]:7001\n")).hasMessageContainingAll("f:1:", "in quotes");
    }

    @Test
    void deepNestingIsRefused() {
        assertThatThrownBy(() -> name("name: " + "[".repeat(100_000))).hasMessageContaining("limit of 32 levels");
        assertThatThrownBy(() -> name("{\"name\":".repeat(100_000))).hasMessageContaining("limit of 32 levels");
        assertThatThrownBy(() -> name("- ".repeat(100_000))).hasMessageContaining("limit of 32 levels");
    }

    @Test
    void aliasesThatWouldMultiplyAreRefusedAtTheFirst() {
        String text = "a0: &a0 [x, x]\n"
                + IntStream.range(1, 60)
                        .mapToObj(i -> "a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1))
                        .collect(Collectors.joining());
        assertThatThrownBy(() -> name(text)).hasMessageContaining("f:2: aliases are not supported");
    }

    @Test
    void aVeryLongLineIsRefusedInYamlButNotInJson() {
        String value = "x".repeat(300_000);
        assertThatThrownBy(() -> name("\nname: " + value)).hasMessageContaining("f:2: the line is longer than");
        assertThat(name("{\"name\":\"" + value + "\"}")).isEqualTo(value);
    }

    @Test
    void aFloodOfProblemsIsCut() {
        String text = IntStream.range(0, 150).mapToObj(i -> "k" + i + ": v\n").collect(Collectors.joining());
        assertThatThrownBy(() -> name(text)).hasMessageEndingWith("f: and 50 more");
    }
}
