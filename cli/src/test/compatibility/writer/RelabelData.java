package fixture;

import static fixture.ReleaseNineData.A;
import static fixture.ReleaseNineData.FIRST_NODE;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The part of {@link ReleaseNineData} with a forked sender, in the route bank over two shards of {@link Purses}.
 *
 * <p>The shard low, on n2, has had two histories, which come from images of that node's disk. In the surviving one, a gift waits for the next
 * version of high. In the other, a later payment has reached high. So high would take the gift for a repeat, and the courier has logged a
 * {@code Relabel}, which is in no checkpoint.
 */
final class RelabelData {
    private static final Path DISK = ROOT.resolve("n2");
    private static final Path COMMON = ROOT.resolve("n2-common");
    private static final Path SURVIVOR = ROOT.resolve("n2-survivor");

    private final WriteData writer;
    private long giftLsn;

    RelabelData(WriteData writer) {
        this.writer = writer;
    }

    static void fillFirstVersion() throws IOException {
        Files.writeString(ROOT.resolve("bank.yaml"), "routes: {bank: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}");
        run("shards create low --application purses --nodes n2" + A);
        run("shards create high --application purses --nodes n1 --consensus paxos" + A);
        run("topology apply @/bank.yaml --yes" + A);
        run("tables call bank Open {\"name\":\"ann\",\"cents\":1000}" + A);
        run("tables call bank Open {\"name\":\"zoe\",\"cents\":1000}" + A);
        pay(1, "zoe 1001/1");
    }

    void fork() throws IOException {
        await("shards upgrade low" + A, answer -> true);
        run("slots create low proof" + A);
        run("snapshot take low" + A);
        writer.kill("n2");
        copy(DISK, COMMON);

        startSender();
        giftLsn = run(send("Give", "ann", "zoe", 100)).path("lsn").asLong();
        writer.kill("n2");
        Files.move(DISK, SURVIVOR);

        Files.move(COMMON, DISK);
        startSender();
        pay(8, "zoe 1009/2");
        writer.kill("n2");
        WriteData.delete(DISK);

        Files.move(SURVIVOR, DISK);
        startSender();
        await("tables lost bank" + A, answer -> answer.path("messages").size() == 1);
        await("tables list low" + A, answer -> WriteData.probe(relabel()).has("lsn"));
        await("losses list" + A, answer -> answer.findValue("id") != null);
    }

    private void startSender() throws IOException {
        writer.start("n2");
        await(show("low"), answer -> true);
    }

    /** Leaves out the file by which a node would recognize the copy. */
    private static void copy(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(path -> !path.endsWith("PLACE")).toList()) {
                Files.copy(file, target.resolve(source.relativize(file)));
            }
        }
    }

    private static void pay(int cents, String expected) {
        run(send("Pay", "ann", "zoe", cents));
        await(show("high"), answer -> answer.path("result").asString("").equals(expected));
        await("tables list bank" + A, answer -> answer.at("/messages/pending").asInt(-1) == 0);
    }

    void record() {
        writer.section("The forked sender has a Relabel in its log, its gift waits, and the payment of its other history is listed");
        expectPurses("low", "ann 899/0");
        expectPurses("high", "zoe 1009/2");
        writer.checkProbe(relabel());
        writer.require("tables list low" + A, "{\"messages\":{\"pending\":1}}");
        writer.check("tables lost bank" + A, "command", "fields", "kind", "count", "listed");

        writer.section("The relabelled gift is applied once, and new messages travel both ways");
        writer.poll("shards upgrade high" + A, "-");
        expectPurses("high", "zoe 1109/3");
        writer.check(send("Give", "ann", "zoe", 16), "result");
        writer.check(send("Give", "zoe", "ann", 32), "result");
        expectPurses("high", "zoe 1093/4");
        expectPurses("low", "ann 915/1");
        writer.require("tables list bank" + A, "{\"messages\":{\"pending\":0,\"refused\":0}}");
        writer.check("tables lost bank" + A, "command", "fields", "kind", "count", "listed");
    }

    private String relabel() {
        return "entry low Relabel " + giftLsn + " " + FIRST_NODE;
    }

    private void expectPurses(String shard, String purses) {
        writer.require(show(shard), "{\"result\":\"" + purses + "\"}");
    }

    private static String send(String command, String from, String to, int cents) {
        return "tables call bank " + command + " {\"from\":\"" + from + "\",\"to\":\"" + to + "\",\"cents\":" + cents + "}" + A;
    }

    private static String show(String shard) {
        return "tables call " + shard + " Show {}" + A;
    }
}
