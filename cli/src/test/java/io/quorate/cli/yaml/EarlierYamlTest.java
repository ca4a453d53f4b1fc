package io.quorate.cli.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Each line of {@code yaml-1.1.jsonl} has a text, and what a build with Jackson 2 and a parser of YAML 1.1 made of it. Change none. */
class EarlierYamlTest {
    record Case(String text, String read) {}

    private static String read(String text) {
        try {
            return YamlReader.read("f", text).toString();
        } catch (ConfigException e) {
            return e.getMessage();
        }
    }

    @Test
    void aTextGivesTheSameValuesAndLinesOrTheSameRefusal() throws IOException {
        List<Case> cases = Files.readAllLines(Path.of("src/test/resources/yaml-1.1.jsonl")).stream()
                .map(line -> Json.MAPPER.readValue(line, Case.class))
                .toList();

        assertThat(cases).isNotEmpty();
        SoftAssertions.assertSoftly(softly -> cases.forEach(
                each -> softly.assertThat(read(each.text())).as(each.text()).isEqualTo(each.read())));
    }

    @Test
    void aSurrogatePairIsReadWhereverItLies() {
        for (int before = 1000; before < 1050; before++) {
            String value = "a".repeat(before) + "\ud83d\ude00";

            assertThat(YamlReader.read("f", "k: " + value).entries().get("k").value())
                    .isEqualTo(new YamlValue.Scalar(value, 1));
        }
    }
}
