package io.quorate.cli.compatibility;

import static io.quorate.cli.compatibility.Recorder.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import tools.jackson.databind.JsonNode;

/** The steps of {@link ReleaseUpgradeTest} that need messages. They run the release's {@code examples/bank} on a Raft and a Paxos shard. */
final class BankExchange {
    private static final long OPENING_CENTS = 1_000_000_000;

    private final String servers;
    private final Path directory;
    private final Build release;
    private Process teller;
    private int exchanges;

    /** Builds {@code bank.jar} in the directory of the nodes' configuration files. */
    BankExchange(String servers, Path directory, Build release) {
        this.servers = servers;
        this.directory = directory;
        this.release = release;
        Path example = release.tree().resolve("examples/bank/src/main");
        String classes = directory.resolve("bank-classes").toString();
        String bank = example.resolve("java/com/example/bank/Bank.java").toString();
        String program = UserProgram.SOURCES.resolve("bank/Teller.java").toString();
        tool("javac", "-proc:none", "-cp", release.classPath(), "-d", classes, bank, program);
        tool(
                "jar",
                "cf",
                jar(),
                "-C",
                classes,
                ".",
                "-C",
                example.resolve("resources").toString(),
                ".");
    }

    private static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .as("the exit status of %s", name)
                .isZero();
    }

    void createShards() throws IOException {
        Files.writeString(
                directory.resolve("bank.yaml"),
                "routes: {bank: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}");
        run(release, "shards create low --application bank");
        run(release, "shards create high --application bank --consensus paxos");
        run(release, "topology apply @/bank.yaml --yes");
        for (String name : List.of("ann", "amy", "zoe", "zed")) {
            run(release, "tables call bank Open {\"name\":\"" + name + "\",\"cents\":" + OPENING_CENTS + "}");
        }
    }

    /** Starts a client of the release that transfers money all the time. */
    Process startTeller() throws IOException {
        Build client = new Build("teller", jar() + File.pathSeparator + release.classPath());
        teller = client.start(
                directory.resolve("teller.out"), directory.resolve("teller.log"), "com.example.bank.Teller", servers);
        return teller;
    }

    void awaitProgress() throws IOException {
        int rounds = gains().size();
        eventually().alias("progress of the teller").until(() -> gains().size() > rounds + 1 || !teller.isAlive());
        assertThat(teller.isAlive())
                .as("%s", Files.readString(directory.resolve("teller.log")))
                .isTrue();
    }

    /** Moves the leaders of the two shards to these nodes. One build sends money each way, and the other repeats a call and sees it arrive. */
    void exchange(Build writer, Build reader, String lowLeader, String highLeader) throws IOException {
        eventually().untilAsserted(() -> run(writer, "leader transfer low " + lowLeader));
        eventually().untilAsserted(() -> run(writer, "leader transfer high " + highLeader));
        String keyed = "tables call bank Transfer {\"from\":\"amy\",\"to\":\"zed\",\"cents\":5} --idempotency-key k"
                + exchanges;
        long lsn = run(writer, keyed).path("lsn").asLong();
        assertThat(run(reader, keyed).path("lsn").asLong())
                .as("the LSN of a repeated call")
                .isPositive()
                .isEqualTo(lsn);
        run(writer, "tables call bank Transfer {\"from\":\"zed\",\"to\":\"amy\",\"cents\":3}");
        exchanges++;
        awaitGain(reader, "amy", "zed", 2L * exchanges);
        correctRows(writer, reader);
    }

    /** One build inserts a row in each shard, and the other counts them. */
    private void correctRows(Build writer, Build reader) throws IOException {
        for (String name : List.of("bob", "yan")) {
            run(writer, "tables put bank accounts {\"name\":\"" + name + exchanges + "\",\"cents\":7}");
        }
        assertThat(run(reader, "tables scan bank accounts --where cents=7 --count")
                        .path("count")
                        .asInt())
                .as("the inserted rows")
                .isEqualTo(2 * exchanges);
    }

    /** Raises one shard after the other, so that messages also travel between two feature levels. */
    void upgrade(Build current) throws IOException {
        run(current, "shards upgrade low");
        exchange(current, release, "n1", "n2");
        run(current, "shards upgrade high");
    }

    void stopTeller() throws IOException, InterruptedException {
        teller.getOutputStream().close();
        UserProgram.awaitSuccess(teller, directory.resolve("teller.log"));
    }

    void assertEachMessageArrivedOnce() throws IOException {
        exchange(Build.current(), release, "n3", "n3");
        List<String> gains = gains();
        awaitGain(Build.current(), "ann", "zoe", Long.parseLong(gains.get(gains.size() - 1)));
        assertThat(run(Build.current(), "tables lost bank").required("losses")).isEmpty();
        for (String shard : List.of("low", "high")) {
            eventually().untilAsserted(() -> run(Build.current(), "verify " + shard));
        }
    }

    private void awaitGain(Build reader, String loser, String winner, long cents) {
        eventually()
                .untilAsserted(() -> assertThat(List.of(balance(reader, loser), balance(reader, winner)))
                        .as("the balances of %s and %s", loser, winner)
                        .containsExactly(OPENING_CENTS - cents, OPENING_CENTS + cents));
    }

    private long balance(Build reader, String name) throws IOException {
        return run(reader, "tables call bank Balance {\"name\":\"" + name + "\"}")
                .path("result")
                .asLong();
    }

    private List<String> gains() throws IOException {
        return Files.readAllLines(directory.resolve("teller.out"));
    }

    private String jar() {
        return directory.resolve("bank.jar").toString();
    }

    private JsonNode run(Build build, String line) throws IOException {
        return build.run(line + " --server " + servers, directory);
    }
}
