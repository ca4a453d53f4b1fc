package fixture;

import static fixture.WriteData.B;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.attempt;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The fixture of release 0.8. The node n1 has the route bank over two shards of {@link Purses}, and s1 is an empty cluster.
 *
 * <ul>
 *   <li>The Raft shard low has pending messages, in its checkpoint and in its log, that wait for the next version of the Paxos shard high.
 *   <li>High has a pending message that is in the log of low already, and a refused one.
 *   <li>A backup has the route with the first pending messages.
 *   <li>In the shard prices, a backfill has its first step in the checkpoint, its second in the log, and its third still to come.
 * </ul>
 */
public final class ReleaseEightData implements WriteData.Content {
    private static final String A = " --server 127.0.0.1:7431";

    /** A step of the backfill takes 1,000 rows. */
    private static final int ROWS = 2010;

    private final WriteData writer;

    private ReleaseEightData(WriteData writer) {
        this.writer = writer;
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, ReleaseEightData::new);
    }

    @Override
    public void fill() throws IOException {
        Files.createDirectory(ROOT.resolve("archives"));
        Files.createFile(ROOT.resolve("old-build"));
        WriteData.configure("n1", 7431, "");
        WriteData.configure("s1", 7434, "");
        writer.start("n1", "s1");
        List.of(A, B).forEach(cluster -> await("init --voters 1" + cluster, answer -> true));
        fillFirstVersion();
        writer.kill("n1");
        Files.delete(ROOT.resolve("old-build"));
        writer.start("n1");

        await("shards upgrade low" + A, answer -> true);
        run(send("Give", "ann", "zoe", 100));
        run(send("Pay", "ann", "zoe", 200));
        List.of("low", "high").forEach(shard -> run("snapshot take " + shard + A));
        run("backup create @/archives/backup" + A);
        run(send("Pay", "ann", "zoe", 400));

        await("shards upgrade prices" + A, answer -> true);
        run("snapshot take prices" + A);
        run("app append prices step" + A);

        Files.createFile(ROOT.resolve("hang"));
        run(send("Pay", "zoe", "ann", 8));
        await("tables list high" + A, answer -> Files.notExists(ROOT.resolve("hang")));
        writer.killNodes();
    }

    private static void fillFirstVersion() throws IOException {
        Files.writeString(ROOT.resolve("route.yaml"), "routes: {bank: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}");
        Files.write(ROOT.resolve("prices.jsonl"), IntStream.range(0, ROWS)
                .mapToObj(i -> "{\"shop\":\"a\",\"item\":" + i + ",\"cents\":" + 5 * i + "}")
                .toList());
        run("shards create low --application purses --nodes n1" + A);
        run("shards create high --application purses --nodes n1 --consensus paxos" + A);
        run("shards create prices --application prices --nodes n1" + A);
        run("topology apply @/route.yaml --yes" + A);
        run("tables import prices prices --input @/prices.jsonl" + A);
        Files.delete(ROOT.resolve("prices.jsonl"));
        run(open("ann", 1000));
        run(open("zoe", 1000));
        run(send("Pay", "ann", "zoe", 1));
        run(send("Pay", "ann", "yan", 4));
        run(send("Pay", "zoe", "ann", 2));
        await("tables refused bank" + A, answer -> answer.path("count").asInt() == 1);
        await(show("low", A), answer -> answer.toString().contains("ann 997/1"));
    }

    @Override
    public void record() throws IOException {
        writer.start("n1", "s1");
        writer.section("The message that was under way is applied once, and those for high still wait");
        expectPurses("low", A, "ann 305/2");
        expectPurses("high", A, "zoe 991/1");
        writer.check("tables refused bank" + A, "count", "id", "request", "reason");
        writer.section("The backfill is under way, and reads compute the rows that it has not reached");
        writer.expect("? status" + A, "{\"code\":\"migration_running\",\"shard\":\"prices\"}");
        if (!attempt("status" + A).out().contains("migration_running")) {
            throw new IllegalStateException("the backfill has finished");
        }
        expectTaxes();

        writer.section("After a raise of the feature level, each waiting message is applied once");
        upgrade(A, "meta", "low", "high", "prices");
        expectPurses("high", A, "zoe 1691/4");
        writer.section("The refused message can be sent again, and new ones travel both ways");
        writer.check(open("yan", 0), "result");
        writer.check("tables refused bank --resend" + A, "count");
        writer.check(send("Give", "ann", "zoe", 16), "result");
        writer.check(send("Give", "zoe", "ann", 32), "result");
        expectPurses("high", A, "yan 4/1, zoe 1675/5");
        expectPurses("low", A, "ann 321/3");
        writer.check("tables refused bank" + A, "count");
        writer.section("The backfill finishes, and has computed each row once");
        writer.check("app append prices rest" + A, "-");
        expectNoFindings();
        expectTaxes();

        writer.section("The backup restores the route, whose pending messages are applied once");
        writer.poll("backup restore @/copies/backup --independent" + B, "-");
        expectPurses("low", B, "ann 697/1");
        expectPurses("high", B, "zoe 999/1");
        writer.check("tables refused bank" + B, "count", "id", "request", "reason");
        upgrade(B, "meta", "low", "high");
        expectPurses("high", B, "zoe 1299/3");
    }

    /** Release 0.8 stays at level 12, but every later build must go above it. */
    private void upgrade(String cluster, String... shards) {
        for (String shard : shards) {
            writer.poll("shards upgrade " + shard + cluster, "-");
            writer.expect("~ shards upgrade " + shard + " --dry-run" + cluster, "{\"before\":{\"featureLevel\":{\"above\":12}}}");
        }
    }

    private void expectNoFindings() {
        await("status" + A, answer -> answer.path("findings").isEmpty());
        writer.expect("~ status" + A, "{\"findings\":[]}");
    }

    private void expectPurses(String shard, String cluster, String purses) {
        expectResult(show(shard, cluster), "\"" + purses + "\"");
    }

    private void expectTaxes() {
        expectResult("tables call prices Taxes {\"shop\":\"a\"}" + A, String.valueOf(ROWS * (ROWS - 1) / 2));
    }

    private void expectResult(String command, String json) {
        await(command, answer -> answer.path("result").toString().equals(json));
        writer.expect("~ " + command, "{\"result\":" + json + "}");
    }

    private static String open(String name, int cents) {
        return "tables call bank Open {\"name\":\"" + name + "\",\"cents\":" + cents + "}" + A;
    }

    private static String send(String command, String from, String to, int cents) {
        return "tables call bank " + command + " {\"from\":\"" + from + "\",\"to\":\"" + to + "\",\"cents\":" + cents + "}" + A;
    }

    private static String show(String shard, String cluster) {
        return "tables call " + shard + " Show {}" + cluster;
    }
}
