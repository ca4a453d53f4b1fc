package fixture;

import static fixture.LevelNineData.require;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.attempt;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.tables.Request;
import io.quorate.tables.TableClient;
import io.quorate.tables.wire.Reserved;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * The fixture of feature level 11 and of tables. One node has a Raft and a Paxos shard of {@link Shelves}. In each, the build of an index has
 * its first step in the checkpoint and its second only in the log, and the third is still to come. Both the checkpoint and the log also
 * have rows with the added field, a timer and pending events.
 */
public final class LevelElevenData implements WriteData.Content {
    private static final String NODE = "127.0.0.1:7431";
    private static final String A = " --server " + NODE;
    private static final List<String> SHARDS = List.of("raft", "paxos");
    private static final String[] VALUE = {"value", "valueBase64"};
    private static final int NOT_FOUND = 6;

    /** A step of the build takes 1,000 rows. */
    private static final int ROWS = 2010;

    private final WriteData writer;

    private LevelElevenData(WriteData writer) {
        this.writer = writer;
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        // The nodes get this class path, and would ignore an application that is on it.
        System.setProperty("java.class.path", System.getProperty("java.class.path").replace(":" + args[1], ""));
        WriteData.write(args, LevelElevenData::new);
    }

    @Override
    public void fill() throws IOException {
        Files.createDirectory(ROOT.resolve("archives"));
        Files.createFile(Shelves.OLD_BUILD);
        Files.createFile(Shelves.SLOW);
        Files.write(ROOT.resolve("books.jsonl"), IntStream.range(0, ROWS)
                .mapToObj(i -> "{\"shelf\":\"a\",\"number\":" + i + ",\"year\":" + (1990 + i % 7) + "}")
                .toList());
        WriteData.configure("n1", 7431, "");
        writer.start("n1");
        await("init --voters 1" + A, answer -> true);
        SHARDS.forEach(LevelElevenData::fillFirstVersion);
        writer.killNodes();
        Files.delete(Shelves.OLD_BUILD);
        Files.delete(ROOT.resolve("books.jsonl"));
        writer.start("n1");
        SHARDS.forEach(LevelElevenData::upgrade);
        SHARDS.forEach(shard -> run(append(shard, new Shelves.Lend("a", 4, Duration.ofSeconds(5)))));
        SHARDS.forEach(shard -> run("tables get " + shard + " books a 4" + A)); // The timer has not fired.
        writer.killNodes();
        Files.delete(Shelves.SLOW);
    }

    private static void fillFirstVersion(String shard) {
        run("shards create " + shard + " --application shelves --nodes n1 --consensus " + shard + A);
        run("tables import " + shard + " books --input @/books.jsonl" + A);
        run(append(shard, new Shelves.Lend("a", 1, Duration.ofDays(100_000))));
        deliver(shard);
        run(append(shard, new Shelves.Lend("a", 2, Duration.ofDays(100_000))));
    }

    private static void upgrade(String shard) {
        await("shards upgrade " + shard + A, answer -> true);
        await("tables list " + shard + A, answer -> answer.toString().contains("by-number"));
        run(append(shard, new Shelves.Note("a", 10, "checkpointed")));
        run("snapshot take " + shard + A);
        run("app append " + shard + " step" + A);
        run(append(shard, new Shelves.Note("a", 2005, "logged")));
        run(append(shard, new Shelves.Lend("a", 3, Duration.ofDays(100_000))));
    }

    private static void deliver(String shard) {
        try (QuorateClient client = QuorateClient.of(NODE)) {
            long events = TableClient.of(Shelves.SCHEMA, client.shard(new ShardId(shard))).deliver(Shelves.LOANS, event -> {});
            require(events == 1, events + " events were delivered");
        }
    }

    @Override
    public void record() throws IOException {
        writer.start("n1");
        for (String shard : SHARDS) {
            String summary = query(shard, Shelves.SCHEMA.encode(new Shelves.Summary("a")));
            writer.section("On " + shard + ", the timer that was due deletes its row, and the table and its first index have all others");
            await(summary, answer -> text(answer).contains("table " + (ROWS - 1) + "/"));
            writer.poll(summary, VALUE);
            writer.checkExit(NOT_FOUND, "tables get " + shard + " books a 4" + A);
            writer.section("The catalog has both versions' parts, and the second index is half built");
            require(text(run(summary)).contains("unready"), "the index is complete");
            writer.check("tables list " + shard + A);
            require(attempt("status" + A).out().contains("migration_running"), "no migration is reported");
            writer.expect("? status" + A, "{\"code\":\"migration_running\",\"shard\":\"" + shard + "\"}");
            writer.section("An old row lacks the added field, and newer ones have it");
            List.of(0, 10, 2005).forEach(number -> writer.check("tables get " + shard + " books a " + number + A));
            writer.section("The events of the books 2, 3 and 4 are pending with their ids");
            writer.check(query(shard, new Reserved.ReadEvents("loans", Optional.empty()).encode()), VALUE);
            writer.section("The books 2 and 3 have timers to cancel, and book 5 has none");
            List.of(2, 3, 5).forEach(number -> writer.check(append(shard, new Shelves.Return("a", number)), VALUE));
            writer.section("The build continues, and its index has the old rows and a new one");
            writer.check(append(shard, new Shelves.Note("a", -1, "new")), VALUE);
            writer.check("app append " + shard + " rest" + A, "-");
            await(summary, answer -> text(answer).contains("by-number " + ROWS + "/"));
            writer.poll(summary, VALUE);
            writer.check("snapshot take " + shard + A, "-");
        }
    }

    private static String text(JsonNode answer) {
        return answer.has("value")
                ? answer.path("value").asString("")
                : Bytes.wrap(Base64.getDecoder().decode(answer.path("valueBase64").asString(""))).utf8();
    }

    private static String append(String shard, Request<?> command) {
        return "app append " + shard + " " + hex(Shelves.SCHEMA.encode(command)) + A;
    }

    private static String query(String shard, Bytes query) {
        return "app query " + shard + " " + hex(query) + A;
    }

    private static String hex(Bytes request) {
        return HexFormat.of().formatHex(request.toArray()) + " --encoding hex";
    }
}
