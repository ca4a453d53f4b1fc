package io.quorate.tests.tables;

import static io.quorate.tests.tables.SpanReceiver.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.proto.trace.v1.Span;
import io.quorate.tests.cluster.SuiteEngine;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows calls through three daemons that export to a receiver on loopback. */
@Tag("integration")
class TracesTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String CALLER = "00f067aa0ba902b7";
    private static final String OTHER_CALLER = "11f067aa0ba902b7";

    @TempDir
    private Path directory;

    private static String header(String span) {
        return "00-" + TRACE + "-" + span + "-01";
    }

    @Test
    void nodesServeAlthoughTheirEnvironmentAsksForAnUnsupportedProtocol() throws Exception {
        try (SpanReceiver collector = new SpanReceiver();
                BankNodes bank = new BankNodes(
                        directory,
                        spec -> spec.withEnv(Map.of(
                                "OTEL_EXPORTER_OTLP_ENDPOINT",
                                collector.endpoint(),
                                "OTEL_EXPORTER_OTLP_PROTOCOL",
                                "grpc")))) {
            bank.start(BankJar.build(directory, "bank", source -> source), SuiteEngine.consensus());

            assertThat(bank.transfer(1, 5, "traceparent", header(CALLER)).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void aTransferIsOneTraceFromHttpThroughItsMessageToTheOtherShard() throws Exception {
        try (SpanReceiver collector = new SpanReceiver();
                BankNodes bank = new BankNodes(
                        directory,
                        spec -> spec.withEnv(Map.of(
                                "OTEL_EXPORTER_OTLP_ENDPOINT",
                                collector.endpoint(),
                                "OTEL_BSP_SCHEDULE_DELAY",
                                "50")))) {
            bank.start(BankJar.build(directory, "bank", source -> source), SuiteEngine.consensus());
            int follower = bank.leader() % BankNodes.COUNT + 1;
            assertThat(bank.transfer(follower, 1, "traceparent", "00-nonsense").statusCode())
                    .isEqualTo(200);

            HttpResponse<String> first =
                    bank.transfer(follower, 5, "traceparent", header(CALLER), "Idempotency-Key", "k");
            HttpResponse<String> repeat =
                    bank.transfer(1, 5, "traceparent", header(OTHER_CALLER), "Idempotency-Key", "k");

            assertThat(first.statusCode()).isEqualTo(200);
            assertThat(repeat.body()).isEqualTo(first.body());
            await().atMost(BankNodes.TIMEOUT).untilAsserted(() -> checkTransfer(collector, BankNodes.idOf(first)));
            checkRefusal(bank, follower);
            replay(bank, follower);
            assertThat(collector.all())
                    .extracting(span -> hex(span.getTraceId()))
                    .containsOnly(TRACE);
            assertThat(collector.all()).extracting(Span::getName).containsOnlyOnce("message Credit");
            checkHangingCollector(bank, collector);
        }
    }

    private static void checkTransfer(SpanReceiver collector, String id) {
        Span port = only(collector.childrenOf(CALLER), "POST /api/v1/shards/{shard}/commands/{request}");
        Span command = only(collector.childrenOf(hex(port.getSpanId())), "command Transfer");
        Span message = only(collector.childrenOf(hex(command.getSpanId())), "message Credit");
        assertThat(attributes(port)).containsEntry("quorate.call.id", id).containsEntry("quorate.target", "bank");
        assertThat(attributes(command)).containsEntry("quorate.call.id", id).containsEntry("quorate.target", "low");
        assertThat(attributes(message)).containsEntry("quorate.target", "high");
        for (Span call : List.of(command, message)) {
            assertThat(collector.childrenOf(hex(call.getSpanId())))
                    .extracting(Span::getName)
                    .containsOnlyOnce("queue", "replication", "handler");
        }
    }

    private static void checkRefusal(BankNodes bank, int node) throws Exception {
        HttpResponse<String> refused = bank.transfer(node, 987_654);
        String id = BankNodes.idOf(refused);

        assertThat(refused.body()).contains("\"code\":\"no-funds\"", "\"callId\":\"" + id + "\"");
        assertThat(bank.requests("--id " + id))
                .contains(
                        "at the HTTP port of n" + node + ": refused (no-funds)",
                        "at shard low on",
                        "revision",
                        "handler");
        assertThat(bank.requests("")).containsOnlyOnce(id);
        assertThat(bank.requests("--json")).contains(id).doesNotContain("\"ann\"", "balance is");
    }

    /** The node applies the transfer and its message again, and sends all its spans when it stops. */
    private static void replay(BankNodes bank, int node) throws Exception {
        bank.processes().kill(node);
        bank.processes().restart(node);
        await().atMost(BankNodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> bank.post(node, "queries/Total", "{}").body().contains("2000"));
        bank.processes().process(node).terminate(BankNodes.TIMEOUT);
    }

    private static void checkHangingCollector(BankNodes bank, SpanReceiver collector) throws Exception {
        int leader = bank.leader();
        collector.hang();
        await().atMost(BankNodes.TIMEOUT).until(() -> {
            bank.transfer(leader, 0, "traceparent", header(CALLER));
            return collector.unanswered() > 0;
        });

        assertThat(bank.transfer(leader, 1, "traceparent", header(CALLER)).statusCode())
                .isEqualTo(200);
    }

    private static Span only(List<Span> spans, String name) {
        assertThat(spans).extracting(Span::getName).containsOnlyOnce(name);
        return spans.stream()
                .filter(span -> span.getName().equals(name))
                .findAny()
                .orElseThrow();
    }

    private static Map<String, String> attributes(Span span) {
        return span.getAttributesList().stream()
                .collect(Collectors.toMap(it -> it.getKey(), it -> it.getValue().getStringValue()));
    }
}
