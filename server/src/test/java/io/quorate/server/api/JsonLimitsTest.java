package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.http.HttpProblem;
import io.quorate.wal.log.Bytes;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The refused bodies are cut off after the first item past a limit, so reading further would give another error. */
class JsonLimitsTest {
    private static TransactionApi.Transaction decode(String json) {
        return ApiJson.decode(
                Bytes.utf8(json.replace('\'', '"')), TransactionApi.Transaction.class, ApiJson.DATA_MAPPER);
    }

    private static void isRefused(String json, String message) {
        assertThatThrownBy(() -> decode(json)).isInstanceOf(HttpProblem.class).hasMessageContaining(message);
    }

    private static String items(String item, int count) {
        return (item + ",").repeat(count - 1) + item;
    }

    @Test
    void aTransactionMayHaveTheMostConditionsAndWrites() {
        TransactionApi.Transaction transaction =
                decode("{'conditions':[" + items("{'key':'a','value':''}", JsonLimits.MAX_ITEMS) + "],'writes':["
                        + items("{'key':'a','value':''}", JsonLimits.MAX_ITEMS) + "]}");
        assertThat(transaction.conditions()).hasSize(JsonLimits.MAX_ITEMS);
        assertThat(transaction.writes()).hasSize(JsonLimits.MAX_ITEMS);
    }

    @Test
    void theFirstElementOrFieldPastTheLimitIsRefused() {
        isRefused("{'writes':[" + items("{}", JsonLimits.MAX_ITEMS + 1), "'writes' has more than the limit of 65535");
        isRefused(
                IntStream.rangeClosed(0, JsonLimits.MAX_ITEMS)
                        .mapToObj(i -> "'" + i + "':null")
                        .collect(Collectors.joining(",", "{", " ")),
                "limit of 65535 items");
    }

    @Test
    void manySmallArraysAreRefusedTogether() {
        isRefused("{'x':[" + items("[" + items("0", 1000) + "]", 400), "limit of 400000 values");
    }

    @Test
    void deepNestingIsRefused() {
        isRefused("{'x':" + "[".repeat(JsonLimits.MAX_DEPTH + 1), "limit of 16 levels");
    }

    @Test
    void malformedBodiesAreRefusedByTheirCause() {
        isRefused("", "must be a JSON object");
        isRefused("{'writes':[", "not valid JSON");
        isRefused("{} {}", "one JSON object");
        isRefused("{'write':[]}", "unknown field 'write'");
        isRefused("{'writes':[],'writes':[]}", "Duplicate");
        isRefused("{'writes':[{'key':1}]}", "'writes.key' has the wrong type");
        isRefused("{'writes':[{'ttlMillis':99999999999999999999}]}", "'writes.ttlMillis' has the wrong type");
        isRefused("{'writes':[{'key':'\\q'}]}", "not valid JSON");
    }
}
