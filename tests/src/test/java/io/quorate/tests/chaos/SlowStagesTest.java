package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.client.trace.CallRecord;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.tests.tables.BankJar;
import io.quorate.tests.tables.BankNodes;
import io.quorate.topology.Consensus;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds up the fsyncs of real nodes and a real handler in turn, and asks the record where the call has waited. */
@Tag("chaos")
class SlowStagesTest {
    private static final Duration HOLD = Duration.ofMillis(700);

    @TempDir
    private Path directory;

    static Stream<Consensus> engines() {
        return Stream.of(Consensus.RAFT, Consensus.of("paxos"));
    }

    @ParameterizedTest
    @MethodSource("engines")
    void theRecordNamesTheStageThatWasSlow(Consensus engine) throws Exception {
        String library = PreloadedLibrary.compile("hungfsync", directory).toString();
        Path handler = directory.resolve("handler.hung");
        String start = "private static Account account(Reads state, String name) {";
        String jar = BankJar.build(
                directory,
                "bank",
                source -> source.replace(
                        start,
                        start + " while (new java.io.File(\"" + handler + "\").exists()) {"
                                + " java.util.concurrent.locks.LockSupport.parkNanos(5_000_000); }"));
        try (BankNodes bank = new BankNodes(
                directory,
                spec -> spec.withEnv(Map.of(
                        "LD_PRELOAD",
                        library,
                        "HUNG_FSYNC_FILE",
                        disk(spec.name()).toString())))) {
            bank.start(jar + "slowCall: 300ms\n", engine);
            int leader = bank.leader();
            List<Path> disks = IntStream.rangeClosed(1, BankNodes.COUNT)
                    .mapToObj(node -> disk("n" + node))
                    .toList();
            Path own = disks.get(leader - 1);
            List<Path> followers =
                    disks.stream().filter(disk -> !disk.equals(own)).toList();
            Callable<HttpResponse<String>> transfer = () -> bank.transfer(leader, 1);

            assertThat(slowestStage(bank, List.of(own), transfer)).isEqualTo("disk");
            assertThat(slowestStage(bank, followers, transfer)).isEqualTo("replication");
            assertThat(slowestStage(bank, List.of(handler), transfer)).isEqualTo("handler");
            assertThat(slowestStage(
                            bank, List.of(handler), () -> bank.post(leader, "queries/Balance", "{\"name\":\"ann\"}")))
                    .isEqualTo("handler");
            assertThat(bank.processes().process(leader).spec().log())
                    .content()
                    .contains("slow call ", "command \"Transfer\"");
        }
    }

    private Path disk(String node) {
        return directory.resolve(node + ".hung");
    }

    private static String slowestStage(BankNodes bank, List<Path> markers, Callable<HttpResponse<String>> call)
            throws Exception {
        // The call must wait neither for a writer session nor behind the message of the one before.
        assertThat(call.call().statusCode()).isEqualTo(200);
        await().atMost(BankNodes.TIMEOUT)
                .pollDelay(Duration.ofMillis(300))
                .until(() -> bank.post(1, "queries/Total", "{}").body().contains("2000"));
        for (Path marker : markers) {
            Files.createFile(marker);
        }
        FutureTask<HttpResponse<String>> answer = new FutureTask<>(call);
        Thread.ofVirtual().start(answer);
        try {
            await("the call is held up")
                    .during(HOLD)
                    .atMost(BankNodes.TIMEOUT)
                    .failFast(answer::isDone)
                    .until(() -> true);
        } finally {
            release(markers);
        }
        assertThat(answer.get().statusCode()).as(answer.get().body()).isEqualTo(200);
        return Json.MAPPER
                .readTree(bank.requests("--json --id " + BankNodes.idOf(answer.get())))
                .path("calls")
                .valueStream()
                .map(json -> AdminJson.read(json, CallRecord.class))
                .filter(record -> !record.ofPort())
                .findFirst()
                .orElseThrow()
                .longestStage()
                .stage();
    }

    private static void release(List<Path> markers) throws IOException {
        for (Path marker : markers) {
            Files.delete(marker);
        }
    }
}
