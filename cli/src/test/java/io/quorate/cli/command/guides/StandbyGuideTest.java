package io.quorate.cli.command.guides;

import static io.quorate.cli.command.CommandRun.run;
import static io.quorate.cli.command.TwoClusters.PATIENCE;
import static io.quorate.cli.command.TwoClusters.awaitAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What docs/standby.md tells to type is typed here, at two clusters in this JVM. */
@Tag("integration")
class StandbyGuideTest {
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

    private static void put(String servers, String key, String value) {
        run("kv put orders " + key + " " + value + " --server " + servers);
    }

    private static String get(String servers, String key) {
        return run("kv get orders " + key + " --server " + servers).out().strip();
    }

    @Test
    void whatOnlyTheOldPrimaryHasIsSavedAndCountedBeforeItRejoins() throws IOException {
        try (TwoClusters two = new TwoClusters(directory, 1, "", "")) {
            LocalCluster a = two.a;
            LocalCluster b = two.b;
            two.found();
            two.createOrders("log");
            two.atA("standby attach orders " + b.address(1));
            two.atA("log append orders --input " + Files.writeString(directory.resolve("1"), "shared\n"));
            two.awaitSentBy(a);
            b.stopAll();
            two.atA("log append orders --input " + Files.writeString(directory.resolve("2"), "lost 1\nlost 2\n"));
            a.stopAll();
            b.start(1);
            assertThat(two.atB("standby promote orders --yes")).contains("How far the primary was is not known");
            a.start(1);
            awaitFork(a.address(1));

            List<String> back = block(3, a.address(1), b.address(1));
            assertThat(run(back.get(0)).out()).contains("2 entries behind entry");

            assertThat(Files.readAllLines(directory.resolve("lost")))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("lost 1"),
                            line -> assertThat(line).contains("lost 2"));
            run(back.get(1));
            two.awaitSentBy(b);
        }
    }

    /** The test is the sender: so the standby hears of exactly three entries that never come. */
    @Test
    void aPromotionSaysHowManyEntriesAreLostAndHasThoseBeforeThem() throws IOException {
        try (TwoClusters two = new TwoClusters(directory, 1, "", "")) {
            two.found();
            two.createOrders("kv");
            ShardShipping primary = two.a.replicas("orders").get(0).shipping();
            two.atA("kv put orders k kept");
            List<LogEntry> sent = primary.tail(new Lsn(1), SliceLimits.DEFAULT, PATIENCE)
                    .join()
                    .entries();
            LogRecord batch = LogRecord.sessionless(
                    EntryKind.SHIPPED, primary.shipped(0, sent).encode(Compression.NONE));
            ShardShipping standby = two.b.replicas("orders").get(0).shipping();
            ShardId orders = new ShardId("orders");
            long token = standby.follow(new ShipRequest(orders, 0, Lsn.ZERO, batch), PATIENCE)
                    .join()
                    .token();
            standby.follow(new ShipRequest(orders, token, new Lsn(sent.size() + 3), batch), PATIENCE)
                    .join();

            assertThat(two.atB("standby promote orders --yes"))
                    .contains("everything up to entry " + sent.size() + ".", "had 3 entries more then, which are lost");
            assertThat(two.atB("kv get orders k")).isEqualTo("kept");
        }
    }

    private static void awaitFork(String servers) {
        await("it has heard of its successor")
                .atMost(PATIENCE)
                .until(() -> CommandRun.of("status", "--json", "--server", servers)
                        .out()
                        .matches("(?s).*\"fork\" ?: ?\\d.*"));
    }

    @Test
    void aSecondClusterTakesOverAsItSays() throws IOException {
        try (TwoClusters two = new TwoClusters(directory, 3, "", "")) {
            two.found();
            LocalCluster b = two.b;
            String atA = two.a.servers(3);
            String atB = b.servers(3);
            run("shards create orders --server " + atA);
            put(atA, "k1", "v1");

            List<String> make = block(0, atA, atB);
            make.forEach(CommandRun::run);
            put(atA, "k2", "v2");
            awaitAll(make.get(2));

            block(1, atA, atB).forEach(CommandRun::run);
            assertThat(get(atB, "k1") + get(atB, "k2")).isEqualTo("v1v2");
            put(atB, "k3", "v3");
            awaitAll("standby list orders --server " + atB);

            b.stopAll(); // the primary by now
            run(block(2, atB, atA).get(0));
            put(atA, "k4", "v4");
            assertThat(get(atA, "k3")).isEqualTo("v3");
            b.startAll(3);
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
