package io.quorate.server.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class BundleContentTest {
    private static final String OURS = "io.quorate.statemachine.Replica";
    private final RecentLog log = new RecentLog();

    private void add(LogLevel level, String logger, String format, Object... arguments) {
        log.add(Instant.EPOCH, level, logger, format, Arrays.asList(arguments), Optional.empty());
    }

    @Test
    void theLogKeepsFormatsNumbersAndNamesButNoOtherText() {
        String secret = "secret" + System.nanoTime();
        add(
                LogLevel.INFO,
                OURS,
                "[{}] entry {} from {}: {} {} {}",
                "n1/orders",
                7L,
                "n2",
                secret,
                List.of(secret),
                Bytes.utf8(secret));
        add(LogLevel.WARN, OURS, "cannot read " + secret);
        add(LogLevel.WARN, "com.shop.Orders", "a secret constant {}", 4711);
        add(LogLevel.WARN, "customer." + secret, "hello");
        log.add(
                Instant.EPOCH,
                LogLevel.ERROR,
                OURS,
                "failed",
                List.of(),
                Optional.of(new IOException(secret, new IllegalStateException(secret))));

        assertThat(String.join("\n", log.lines(Set.of("n2"))))
                .contains("[n1/orders] entry 7 from n2: <omitted> <omitted> <omitted>", "com.shop.Orders - <omitted>")
                .contains("java.io.IOException", "caused by java.lang.IllegalStateException", "BundleContentTest.java")
                .doesNotContain("secret", "4711");
    }

    @Test
    void aFloodOfDetailsDoesNotDisplaceAWarning() {
        add(LogLevel.WARN, OURS, "the disk is full");
        for (int i = 0; i <= RecentLog.EVENTS_PER_QUEUE; i++) {
            add(LogLevel.DEBUG, OURS, "entry {}", i);
        }
        List<String> lines = log.lines(Set.of());
        assertThat(lines).hasSize(RecentLog.EVENTS_PER_QUEUE + 1);
        assertThat(lines.get(0)).endsWith("the disk is full");
        assertThat(lines.get(1)).endsWith("entry 1");
    }

    @Test
    void onlySizesAndSwitchesOfTheJvmAreShown() {
        assertThat(RuntimeSupport.plainOptions(List.of(
                        "-Xmx1g",
                        "-Dpin=1234",
                        "-XX:+UseG1GC",
                        "-XX:OnError=curl secret",
                        "-javaagent:a.jar=secret",
                        "-XX:MaxRAMPercentage=50.0")))
                .containsExactly("-Xmx1g", "-XX:+UseG1GC", "-XX:MaxRAMPercentage=50.0");
    }

    @Test
    void aThreadOfAnApplicationShowsItsStackButNotItsName() {
        String name = Thread.currentThread().getName();
        try {
            for (String chosen : List.of("http-1 customer=secret", "http-secret", "maintenance-secret", "n1-secret")) {
                Thread.currentThread().setName(chosen);
                assertThat(threads()).contains("BundleContentTest").doesNotContain("secret");
            }
        } finally {
            Thread.currentThread().setName(name);
        }
    }

    @Test
    void aThreadOfTheNodeKeepsItsNameWhenAnApplicationRenamesIt() throws Exception {
        FutureTask<String> dump = new FutureTask<>(() -> {
            Thread.currentThread().setName("n1-apply-secret");
            return threads();
        });
        new ThreadOwner().task("n1-apply-1", ThreadOwner.Stop.FINISH, dump).start();
        assertThat(dump.get(1, TimeUnit.MINUTES)).contains("\"n1-apply-1\"").doesNotContain("secret");
    }

    @Test
    void theDumpHasTheVirtualThreadsOfTheWholeNodeButNotThoseOfTheProgram() throws Exception {
        ThreadOwner node = new ThreadOwner();
        CompletableFuture<Void> end = new CompletableFuture<>();
        Thread.ofVirtual().name("secret").start(end::join);
        FutureTask<String> dump = new FutureTask<>(() -> threads(node.child()));
        node.child().startVirtual("http-admin", dump);
        try {
            assertThat(dump.get(1, TimeUnit.MINUTES))
                    .containsPattern("\"http-admin\" #\\d+ virtual RUNNABLE\n\tat ")
                    .doesNotContain("secret");
        } finally {
            end.complete(null);
        }
    }

    private static String threads(ThreadOwner... owners) {
        return String.join("", RuntimeSupport.threads(PeerId.parse("n1.d2d313146fa15646"), List.of(owners)));
    }

    @Test
    void filesAreCutAtLinesAndTogetherKeepTheLimit() {
        List<String> lines = List.of("ü1", "ü2", "ü3");
        assertThat(Excerpt.head(lines, 11)).isEqualTo(new Excerpt("ü1\nü2\n", 1));
        assertThat(Excerpt.tail(lines, 7)).isEqualTo(new Excerpt("ü3\n", 2));
        assertThat(Excerpt.head(lines, -1)).isEqualTo(new Excerpt("", 3));
        for (int nodes : List.of(1, 3, 500)) {
            assertThat((6L * nodes + 1) * DebugBundle.fileBytes(nodes)).isLessThan(DebugBundle.MAX_BYTES);
        }
    }

    @Test
    void aNodeWithoutTheOperationIsNamedByItsCause() {
        String status = """
                {"node":"n1","peer":"n1.d2d313146fa15646","address":"h:1","cluster":"%s"}""";
        AdminException unknown = new AdminException("UNKNOWN_OPERATION", "no such operation");
        NodeStatus node = AdminJson.read(parse(status.formatted(UUID.randomUUID())), NodeStatus.class);
        assertThat(NodeGap.of(node, "h:1", unknown)).isEqualTo(new NodeGap("n1", "h:1", NodeGap.Reason.EMBEDDED));
    }

    private static JsonNode parse(String json) {
        return Json.MAPPER.readTree(json);
    }
}
