package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.client.json.Json;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Each line of {@code request-bodies.jsonl} has a body, and what a build with Jackson 2 made of it. Change none. */
class EarlierRequestsTest {
    record Case(String text, String read) {}

    private static String read(String body) {
        try {
            return ApiJson.decode(Bytes.utf8(body), TransactionApi.Transaction.class, ApiJson.DATA_MAPPER)
                    .toString();
        } catch (HttpProblem e) {
            return e.getMessage();
        }
    }

    @Test
    void aBodyGivesTheSameRequestOrTheSameRefusal() throws IOException {
        List<Case> cases = Files.readAllLines(Path.of("src/test/resources/request-bodies.jsonl")).stream()
                .map(line -> Json.MAPPER.readValue(line, Case.class))
                .toList();

        assertThat(cases).isNotEmpty();
        SoftAssertions.assertSoftly(softly -> cases.forEach(
                each -> softly.assertThat(read(each.text())).as(each.text()).isEqualTo(each.read())));
    }
}
