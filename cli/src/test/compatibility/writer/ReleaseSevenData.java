package fixture;

import static fixture.WriteData.B;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.SECOND;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.tables.Request;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The fixture of release 0.7: tables in each place from which a later build applies entries again. The nodes n1 and n2 have a Raft and a
 * Paxos shard of {@link Shelves}, with entries after their checkpoints. The Raft shard also has an archive, a backup and a standby on s1.
 */
public final class ReleaseSevenData implements WriteData.Content {
    private static final String A = " --server 127.0.0.1:7431,127.0.0.1:7432";
    private static final String STANDBY = " --consistency eventual" + B;
    private static final List<String> SHARDS = List.of("raft", "paxos");
    private static final String[] VALUE = {"value", "valueBase64"};
    private static final Bytes SUMMARY = Shelves.SCHEMA.encode(new Shelves.Summary("a"));
    private static final Bytes EVENTS = new Reserved.ReadEvents("loans", Optional.empty()).encode();

    private final WriteData writer;

    private ReleaseSevenData(WriteData writer) {
        this.writer = writer;
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        // The nodes get this class path, and would ignore an application that is on it.
        System.setProperty("java.class.path", System.getProperty("java.class.path").replace(":" + args[1], ""));
        WriteData.write(args, ReleaseSevenData::new);
    }

    @Override
    public void fill() throws IOException {
        Files.createDirectory(ROOT.resolve("archives"));
        Files.write(ROOT.resolve("books.jsonl"), IntStream.range(0, 50)
                .mapToObj(i -> "{\"shelf\":\"a\",\"number\":" + i + ",\"year\":" + (1990 + i % 7) + "}")
                .toList());
        WriteData.configure("n1", 7431, "");
        WriteData.configure("n2", 7432, "");
        WriteData.configure("s1", 7434, "");
        writer.start("n1", "n2", "s1");
        List.of(A, B).forEach(cluster -> await("init --voters 1" + cluster, answer -> true));
        for (String shard : SHARDS) {
            run("shards create " + shard + " --application shelves --nodes n1,n2 --consensus " + shard + A);
            run("app append " + shard + " rest" + A);
            run("tables import " + shard + " books --input @/books.jsonl" + A);
            writeRound(shard, 10, "checkpointed");
            run("snapshot take " + shard + A);
        }
        run("standby create raft --application shelves --nodes s1" + B);
        run("standby attach raft " + SECOND + A);
        run("archive start raft @/archives/raft --flush 1s" + A);
        run("backup create @/archives/backup" + A);
        SHARDS.forEach(shard -> writeRound(shard, 20, "logged"));
        long end = run(append("raft", new Shelves.Note("a", 30, "last"))).path("lsn").asLong();
        await("archive list @/archives/raft", answer -> answer.path("end").asLong() >= end);
        awaitStandby();
        writer.killNodes();
    }

    /** Changes a row, and leaves a pending timer, a cancelled one, one that has deleted its row, and their events. */
    private static void writeRound(String shard, int first, String note) {
        run(append(shard, new Shelves.Note("a", first, note)));
        run(append(shard, new Shelves.Lend("a", first + 1, Duration.ofDays(100_000))));
        run(append(shard, new Shelves.Lend("a", first + 2, Duration.ofDays(100_000))));
        run(append(shard, new Shelves.Return("a", first + 2)));
        run(append(shard, new Shelves.Lend("a", first + 3, Duration.ofMillis(1))));
        await(query(shard, SUMMARY, A), answer -> answer.toString().contains("table " + (50 - first / 10) + "/"));
    }

    @Override
    public void record() throws IOException {
        writer.start("n1", "n2", "s1");
        for (String shard : SHARDS) {
            writer.section("On " + shard + ", the replicas agree, and have the rows and events of the checkpoint and of the log");
            recordState(shard, A);
            writer.poll("verify " + shard + A, "-");
        }
        writer.section("The archive restores every entry");
        writer.check("restore archived --archive @/copies/raft --nodes n1 --independent" + A, "lsn");
        recordState("archived", A);
        writer.section("The backup restores the first round");
        writer.check("backup restore @/copies/backup --only paxos --as saved" + A, "-");
        recordState("saved", A);
        writer.section("After a raise of the feature level, the pending timers can be cancelled, and the standby follows");
        writer.poll("shards upgrade meta" + B, "-");
        writer.poll("shards upgrade meta" + A, "-");
        for (String shard : SHARDS) {
            writer.poll("shards upgrade " + shard + A, "-");
            List.of(11, 12, 21).forEach(number -> writer.check(append(shard, new Shelves.Return("a", number)), VALUE));
            writer.check(append(shard, new Shelves.Note("a", 99, "new")), VALUE);
            writer.poll("verify " + shard + A, "-");
        }
        awaitStandby();
        writer.poll(query("raft", SUMMARY, STANDBY), VALUE);
        writer.section("The promoted standby has the same rows and events");
        writer.check("standby promote raft --yes" + B, "-");
        recordState("raft", B);
    }

    private static void awaitStandby() {
        String rows = run(query("raft", SUMMARY, A)).path("value").asString("");
        await(query("raft", SUMMARY, STANDBY), answer -> answer.path("value").asString("").equals(rows));
    }

    private void recordState(String shard, String cluster) {
        writer.poll(query(shard, SUMMARY, cluster), VALUE);
        writer.check(query(shard, EVENTS, cluster), VALUE);
    }

    private static String append(String shard, Request<?> command) {
        return "app append " + shard + " " + hex(Shelves.SCHEMA.encode(command)) + A;
    }

    private static String query(String shard, Bytes query, String cluster) {
        return "app query " + shard + " " + hex(query) + cluster;
    }

    private static String hex(Bytes request) {
        return HexFormat.of().formatHex(request.toArray()) + " --encoding hex";
    }
}
