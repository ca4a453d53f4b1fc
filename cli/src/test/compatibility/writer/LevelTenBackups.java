package fixture;

import static fixture.LevelNineData.require;
import static fixture.LevelTenData.C;
import static fixture.WriteData.A;
import static fixture.WriteData.PRIMARY;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;
import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Leaves a plain backup, and a schedule whose three backups share layers. ReleasedBackupsTest knows the values of each round. */
final class LevelTenBackups {
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");
    private static final int ROUNDS = 3;
    private static final String SCHEDULE = "backup schedule @/archives/scheduled --keep 10 --every ";

    private final WriteData writer;

    LevelTenBackups(WriteData writer) {
        this.writer = writer;
    }

    /** Each later round changes, removes and adds a key. The second adds a striped file, and the third replaces it. */
    void fill() throws IOException {
        for (String engine : ENGINES) {
            run("shards create " + engine + " --consensus " + engine + A);
            try (QuorateClient client = QuorateClient.of(PRIMARY.split(","))) {
                KvClient kv = KvClient.of(client.shard(new ShardId(engine)));
                for (int i = 10; i < 50; i++) {
                    kv.put(utf8("key-" + i), utf8(engine + " " + i));
                }
            }
        }
        for (int round = 1; round <= ROUNDS; round++) {
            writeRound(round);
            int number = round;
            run(SCHEDULE + "5s" + A);
            await("backup schedule" + A, answer -> answer.at("/schedule/lastNumber").asInt() == number);
            run(SCHEDULE + "24h" + A);
        }
        require(sizeOf("backup-2") < sizeOf("backup-1"), "the second backup is a full copy");
        run("backup create @/archives/plain" + A);
    }

    private static void writeRound(int round) throws IOException {
        for (String engine : ENGINES) {
            run("kv delete " + engine + " key-1" + round + A);
            run("kv put " + engine + " added-" + round + " " + round + A);
            run("kv put " + engine + " changed " + round + " --concern all" + A);
            await("verify " + engine + A, answer -> true);
        }
        if (round == 1) {
            putFile("constant", "constant");
        } else {
            putFile("replaced", "round-" + round);
        }
    }

    private static void putFile(String name, String word) throws IOException {
        Files.writeString(ROOT.resolve(name + ".bin"), word.repeat(word.equals("constant") ? 1500 : 10));
        run("raid put raft " + name + " @/" + name + ".bin --redundancy raid5:2+1 --chunk 4KiB --replace" + A);
    }

    private static long sizeOf(String backup) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve("archives/scheduled").resolve(backup))) {
            return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
        }
    }

    /** By now, the third cluster has finished its interrupted restore of the plain backup. */
    void record() {
        writer.section("The backed-up shards, and those that the interrupted restore made, have every key and file");
        recordContent(A, "original");
        recordContent(C, "plain");
        writer.section("The scheduled backups are listed and intact");
        writer.check("backup list @/copies/scheduled", "number", "scheduled", "started");
        for (int number = 1; number <= ROUNDS; number++) {
            writer.check("backup verify @/copies/scheduled --number " + number, "number");
        }

        writer.section("The schedule continues by itself, and its next backup restores");
        writer.check("backup schedule" + A, "place", "everyMillis", "keep");
        // The data is backdated, so a run is due in a test but not here.
        writer.expect("~ backup schedule" + A, "{\"schedule\":{\"lastNumber\":{\"above\":" + ROUNDS + "},\"overdue\":false}}");
        ENGINES.forEach(engine -> writer.check("shards remove " + engine + " --yes" + C, "-"));
        writer.poll("backup restore @/archives/scheduled --only raft,paxos,gossip" + C, "-");
        recordContent(C, "continued");
        writer.check("backup verify @/archives/scheduled --number 1", "number");
    }

    private void recordContent(String cluster, String copy) {
        ENGINES.forEach(engine -> writer.poll("kv scan " + engine + cluster, "key", "value", "version"));
        for (String file : List.of("constant", "replaced")) {
            writer.check("raid get raft " + file + " --save @/" + file + "." + copy + cluster, "bytes");
            writer.sameFiles("@/" + file + ".bin @/" + file + "." + copy);
        }
    }
}
