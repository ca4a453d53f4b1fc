package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.SendingThread;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of a node's own client to a shard that the node leads. */
class LocalCallTest {
    private static final ShardId SHARD = new ShardId("notes");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static QuorateNode node;
    private static ShardClient direct;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, InterruptedException {
        String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
        node = QuorateNode.builder("n1", address, directory)
                .bootstrap(List.of(address))
                .initialShard(SHARD.value(), "kv")
                .start();
        node.awaitFormed(TIMEOUT);
        direct = ClientWorkers.direct(node.client(), SHARD);
        assertThat(direct.appendAndWait(put("first"))).isInstanceOf(AppendOutcome.Committed.class);
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    private static Bytes put(String key) {
        return KvCommand.put(Bytes.utf8(key), Bytes.utf8("value")).encode();
    }

    /** The event loop rightly gets an answer that meets one of its ticks, so the call is repeated. */
    @Test
    void theThreadThatAppliesALoneWriteAnswersIt() {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            CompletableFuture<String> answering = SendingThread.send(() -> direct.append(put("lone"))
                    .thenApply(outcome -> Thread.currentThread().getName()));
            assertThat(answering.join()).endsWith("StateMachineUpdater");
        });
    }

    @Test
    void callsThatAreCollectedAreSentByOneTaskInTheirOrder() {
        List<Runnable> sends = new ArrayList<>();
        List<CompletableFuture<AppendOutcome>> calls = new ArrayList<>();
        IntStream.range(0, 10)
                .forEach(key -> SendingThread.collect(sends::add, () -> calls.add(direct.append(put("key" + key)))));
        assertThat(sends).hasSize(1);
        assertThat(calls).noneMatch(CompletableFuture::isDone);

        sends.get(0).run();

        assertThat(calls.stream().map(call -> ((AppendOutcome.Committed) call.join()).lsn()))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void anInterruptedCallerDoesNotHarmTheShard() {
        for (int call = 0; call < 100; call++) {
            Thread.currentThread().interrupt();
            AppendOutcome outcome = direct.appendAndWait(put("interrupted"));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(outcome).isNotInstanceOf(AppendOutcome.Rejected.class);
            assertThat(direct.appendAndWait(put("next"))).isInstanceOf(AppendOutcome.Committed.class);
        }
        assertThat(KvClient.of(node.client().shard(SHARD)).get(Bytes.utf8("interrupted")))
                .isPresent();
    }
}
