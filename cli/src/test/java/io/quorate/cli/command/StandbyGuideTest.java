package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What docs/standby.md tells to type is typed here, at two clusters in this JVM. */
class StandbyGuideTest {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final Pattern BLOCK = Pattern.compile("```sh\\n(.*?)```", Pattern.DOTALL);

    @TempDir
    private Path directory;

    /** The lines of one block, with the addresses of the two clusters and a file of the test's own. */
    private List<String> block(int number, String a, String b) throws IOException {
        List<String> blocks = new ArrayList<>();
        Matcher block = BLOCK.matcher(Files.readString(Path.of("..", "docs", "standby.md")));
        while (block.find()) {
            blocks.add(block.group(1));
        }
        return blocks.get(number)
                .replace("$A", a)
                .replace("$B", b)
                .replace("lost-orders.jsonl", directory.resolve("lost").toString())
                .lines()
                .map(line -> line.substring("./quorate ".length()))
                .toList();
    }

    private static CommandRun run(String line) {
        CommandRun run = CommandRun.of((line + " --timeout 60s").split(" +"));
        assertThat(run.status()).as(line + ": " + run).isZero();
        return run;
    }

    private static void awaitAll(String list) {
        await("the standby has everything")
                .atMost(PATIENCE)
                .until(() -> run(list).out().contains(", 0 entries behind"));
    }

    private static void put(String servers, String key, String value) {
        run("kv put orders " + key + " " + value + " --server " + servers);
    }

    private static String get(String servers, String key) {
        return run("kv get orders " + key + " --server " + servers).out().strip();
    }

    @Test
    void whatOnlyTheOldPrimaryHasIsSavedAndCountedBeforeItRejoins() throws IOException {
        try (LocalNodes a = new LocalNodes(Files.createDirectory(directory.resolve("a")), 1, "");
                LocalNodes b = new LocalNodes(Files.createDirectory(directory.resolve("b")), 1, "")) {
            a.start(1);
            b.start(1);
            String atA = " --server " + a.address(1);
            String atB = " --server " + b.address(1);
            run("init" + atA);
            run("init" + atB);
            run("shards create orders --application log --replicas 1" + atA);
            run("standby create orders --application log --replicas 1" + atB);
            run("standby attach orders " + b.address(1) + atA);
            run("log append orders --input " + Files.writeString(directory.resolve("1"), "shared\n") + atA);
            awaitAll("standby list orders" + atA);
            b.stopAll();
            run("log append orders --input " + Files.writeString(directory.resolve("2"), "lost 1\nlost 2\n") + atA);
            a.stopAll();
            b.start(1);
            run("standby promote orders --yes" + atB);
            a.start(1);
            awaitFork(a.address(1));

            List<String> back = block(3, a.address(1), b.address(1));
            assertThat(run(back.get(0)).out()).contains("2 entries behind entry");

            assertThat(Files.readAllLines(directory.resolve("lost")))
                    .satisfiesExactly(line -> assertThat(line).contains("lost 1"), line -> assertThat(line)
                            .contains("lost 2"));
            run(back.get(1));
            awaitAll("standby list orders" + atB);
        }
    }

    private static void awaitFork(String servers) {
        await("it has heard of its successor").atMost(PATIENCE).until(() -> CommandRun.of(
                        "status", "--json", "--server", servers)
                .out()
                .matches("(?s).*\"fork\" ?: ?\\d.*"));
    }

    @Test
    void aSecondClusterTakesOverAsItSays() throws IOException {
        Path first = Files.createDirectory(directory.resolve("a"));
        Path second = Files.createDirectory(directory.resolve("b"));
        try (LocalNodes a = new LocalNodes(first, 3, "drain: 1s\n");
                LocalNodes b = new LocalNodes(second, 3, "drain: 1s\n")) {
            for (int node = 1; node <= 3; node++) {
                a.start(node);
                b.start(node);
            }
            String atA = a.servers(3);
            String atB = b.servers(3);
            run("init --server " + atA);
            run("init --server " + atB);
            run("shards create orders --server " + atA);
            put(atA, "k1", "v1");

            List<String> make = block(0, atA, atB);
            make.forEach(StandbyGuideTest::run);
            put(atA, "k2", "v2");
            awaitAll(make.get(2));

            List<String> change = block(1, atA, atB);
            run(change.get(0));
            awaitAll(change.get(1));
            run(change.get(2));
            run(change.get(3));
            assertThat(get(atB, "k1") + get(atB, "k2")).isEqualTo("v1v2");
            put(atB, "k3", "v3");
            awaitAll("standby list orders --server " + atB);

            b.stopAll(); // the primary by now
            run(block(2, atB, atA).get(0));
            put(atA, "k4", "v4");
            assertThat(get(atA, "k3")).isEqualTo("v3");
            for (int node = 1; node <= 3; node++) {
                b.start(node);
            }
            awaitFork(atB);
            List<String> back = block(3, atB, atA);
            CommandRun rejoined = CommandRun.of((back.get(0) + " --timeout 60s").split(" +"));
            assertThat(rejoined.status()).as("%s", rejoined).isIn(ExitCode.OK.status(), ExitCode.REFUSED.status());
            run(back.get(1));
            put(atA, "k5", "v5");
            awaitAll("standby list orders --server " + atA);
        }
    }
}
