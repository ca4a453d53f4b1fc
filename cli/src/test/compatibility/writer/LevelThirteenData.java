package fixture;

import static fixture.WriteData.B;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.attempt;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * The fixture of feature level 13. The node n1 has the route bank over two shards of {@link Purses}, and s1 is an empty cluster.
 *
 * <ul>
 *   <li>The Raft shard low has a corrected row and the answers to idempotency keys, in its checkpoint and in its log. It has an archive.
 *   <li>The Paxos shard high has a refused message. It has gone back to a backup, so one of its messages is undone and one came again.
 *   <li>Low has pending messages that wait for the next version of high.
 * </ul>
 */
public final class LevelThirteenData implements WriteData.Content {
    private static final String A = " --server 127.0.0.1:7431";
    private static final String EARLY = send("Pay", "ann", "zoe", 1) + " --idempotency-key early";
    private static final String LATE = send("Give", "ann", "zoe", 100) + " --idempotency-key late";
    private static final String REFUSED = send("Pay", "cat", "zoe", 64) + " --idempotency-key refused";

    private final WriteData writer;

    private LevelThirteenData(WriteData writer) {
        this.writer = writer;
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, LevelThirteenData::new);
    }

    @Override
    public void fill() throws IOException {
        Files.createDirectory(ROOT.resolve("archives"));
        Files.createFile(ROOT.resolve("old-build"));
        WriteData.configure("n1", 7431, "archivePlaces: [" + ROOT.resolve("archives") + "]\n");
        WriteData.configure("s1", 7434, "");
        writer.start("n1", "s1");
        List.of(A, B).forEach(cluster -> await("init --voters 1" + cluster, answer -> true));
        fillFirstVersion();
        takeHighBack();
        writer.kill("n1");
        Files.delete(ROOT.resolve("old-build"));
        writer.start("n1");

        await("shards upgrade low" + A, answer -> true);
        List.of("low", "high").forEach(shard -> run("snapshot take " + shard + A));
        run("archive start low @/archives/low --flush 1s" + A);
        await("archive list @/archives/low", answer -> answer.findValuesAsString("kind").contains("state"));
        run(put("dan"));
        long end = run(LATE).path("lsn").asLong();
        await("archive list @/archives/low", answer -> answer.path("end").asLong() >= end);
        writer.killNodes();
    }

    private static void fillFirstVersion() throws IOException {
        Files.writeString(ROOT.resolve("route.yaml"), "routes: {bank: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}");
        run("shards create low --application purses --nodes n1" + A);
        run("shards create high --application purses --nodes n1 --consensus paxos" + A);
        run("topology apply @/route.yaml --yes" + A);
        run(open("ann", 1000));
        run(open("zoe", 1000));
        run(put("bob"));
        run(EARLY);
        attempt(REFUSED);
        run(send("Pay", "ann", "yan", 4));
        await("tables refused bank" + A, answer -> answer.path("count").asInt() == 1);
    }

    private static void takeHighBack() {
        run("backup create @/archives/backup" + A);
        run(send("Pay", "zoe", "ann", 2));
        run(send("Pay", "ann", "zoe", 8));
        await(show("low", A), answer -> answer.toString().contains("ann 989/1"));
        await(show("high", A), answer -> answer.toString().contains("zoe 1007/2"));
        run("shards remove high --yes" + A);
        run("backup restore @/archives/backup --only high" + A);
        await(show("high", A), answer -> answer.toString().contains("zoe 1009/2"));
        await("tables lost bank" + A, answer -> answer.toString().contains("Credit"));
    }

    @Override
    public void record() throws IOException {
        writer.start("n1", "s1");
        writer.section("The rows are whole, and the refused and the undone message are listed");
        expectPurses("low", A, "ann 889/1, bob 7/0, dan 7/0");
        expectPurses("high", A, "zoe 1009/2");
        writer.check("tables refused bank" + A);
        writer.check("tables lost bank" + A);
        writer.expect("? status" + A, "{\"code\":\"possible_loss\"}");

        writer.section("A repeat gets its first answer, and changes nothing");
        writer.check(EARLY, "result");
        writer.check(LATE, "result");
        writer.check(open("cat", 100), "result");
        writer.checkExit(attempt(REFUSED).status(), REFUSED);
        expectPurses("low", A, "ann 889/1, bob 7/0, cat 100/0, dan 7/0");

        writer.section("The waiting message is applied once, and new ones travel both ways");
        writer.poll("shards upgrade high" + A, "-");
        expectPurses("high", A, "zoe 1109/3");
        writer.check(send("Give", "ann", "zoe", 16), "result");
        writer.check(send("Give", "zoe", "ann", 32), "result");
        expectPurses("high", A, "zoe 1093/4");
        expectPurses("low", A, "ann 905/2, bob 7/0, cat 100/0, dan 7/0");

        writer.section("The backup adds up, and restores the route");
        writer.check("backup verify @/copies/backup");
        writer.poll("backup restore @/copies/backup --independent" + B, "-");
        expectPurses("low", B, "ann 995/0, bob 7/0");
        expectPurses("high", B, "zoe 1001/1");

        writer.section("The archive restores every entry");
        writer.check("archive verify @/copies/low", "whole");
        writer.checkExit(7, "restore archived --archive @/copies/low --nodes s1 --independent" + B); // It was copied while it ran.
        expectPurses("archived", B, "ann 889/1, bob 7/0, dan 7/0");
    }

    private void expectPurses(String shard, String cluster, String purses) {
        await(show(shard, cluster), answer -> answer.path("result").asString("").equals(purses));
        writer.expect("~ " + show(shard, cluster), "{\"result\":\"" + purses + "\"}");
    }

    private static String open(String name, int cents) {
        return "tables call bank Open {\"name\":\"" + name + "\",\"cents\":" + cents + "}" + A;
    }

    private static String put(String name) {
        return "tables put bank purses {\"name\":\"" + name + "\",\"cents\":7,\"credits\":0}" + A;
    }

    private static String send(String command, String from, String to, int cents) {
        return "tables call bank " + command + " {\"from\":\"" + from + "\",\"to\":\"" + to + "\",\"cents\":" + cents + "}" + A;
    }

    private static String show(String shard, String cluster) {
        return "tables call " + shard + " Show {}" + cluster;
    }
}
