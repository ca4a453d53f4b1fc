package fixture;

import static fixture.LevelNineData.require;
import static fixture.WriteData.B;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.SECOND;
import static fixture.WriteData.attempt;
import static fixture.WriteData.await;
import static fixture.WriteData.run;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The fixture of what release 0.6 added: an outbox, the notes of archives, the lineage's facts on a backup schedule and on a split, and the
 * files that a killed replica leaves in its live directory. The nodes n1 and n2 form the first cluster, and s1 the second. The node n3 forms
 * a third one and is destroyed, so that what it has stored elsewhere cannot be learned again.
 */
public final class ReleaseSixData implements WriteData.Content {
    private static final String A = " --server 127.0.0.1:7431,127.0.0.1:7432";
    private static final String LOST = " --server 127.0.0.1:7433";
    private static final String LOSS = "orders-0123456789ab";
    private static final List<String> SHARDS = List.of("orders", "paxos");
    private static final int REFUSED = 3;
    private static final int PARTLY = 7;
    private static final int MAX_POLLS = 300;

    private final WriteData writer;

    private ReleaseSixData(WriteData writer) {
        this.writer = writer;
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, ReleaseSixData::new);
    }

    @Override
    public void fill() throws IOException {
        WriteData.configure("n1", 7431, "");
        WriteData.configure("n2", 7432, "");
        WriteData.configure("n3", 7433, "backupPlaces: [" + ROOT.resolve("archives") + "]\n");
        WriteData.configure("s1", 7434, "");
        writer.start("n1", "n2", "n3", "s1");
        Stream.of(A, B, LOST).forEach(cluster -> await("init --voters 1" + cluster, answer -> true));
        loseACluster();
        run("shards create orders --nodes n1" + A);
        run("shards create paxos --nodes n1 --consensus paxos" + A);
        writeRound("checkpointed");
        SHARDS.forEach(shard -> run("snapshot take " + shard + A));

        // Only a replica that has replayed its log has the file APPLYING.
        writer.kill("n1");
        writer.start("n1");
        writeRound("logged");
        run("archive start orders @/archives/orders --flush 1s" + A);
        awaitFile("archives/orders", "archive1.origin.", "QUORATE-ORIGIN");
        run("archive stop orders --yes" + A);
        run("restore copy --archive @/archives/orders --nodes n1" + A);
        splitAndPromoteUnnoticed();
        awaitFile("n1/live", "APPLIED", "QLA1");
        awaitFile("n1/live", "APPLYING", "");
        leaveAnUndeliveredLoss();
    }

    private void loseACluster() throws IOException {
        run("shards create left --replicas 1" + LOST);
        attachStandby("left", LOST);
        run("archive start left @/archives/left --flush 1s" + LOST);
        run("backup schedule @/archives/scheduled --keep 3 --every 24h" + LOST);
        await("archive list @/archives/left", answer -> answer.path("end").asLong() > 0);
        awaitFile("archives/left", "archive1.origin.", SECOND);
        awaitFile("s1", "LINEAGE", "/archives/scheduled");
        writer.destroy("n3");
    }

    private static void writeRound(String round) {
        for (String shard : SHARDS) {
            await("kv put " + shard + " " + round + " 1" + A, answer -> true);
            run("kv put " + shard + " overwritten " + round + A);
        }
    }

    /** The standby is down while it is detached and its primary is split, and is promoted while the halves are down. */
    private void splitAndPromoteUnnoticed() throws IOException {
        run("shards create halved --nodes n1" + A);
        attachStandby("halved", A);
        writer.kill("s1");
        run("standby detach halved --yes" + A);
        Files.writeString(ROOT.resolve("route.yaml"), "routes: {r: {hash: [halved]}}");
        run("topology apply @/route.yaml --yes" + A);
        run("shards split halved --yes" + A);
        awaitFile("n1", "LINEAGE", "\"item\":\"SPLIT\"");
        writer.killNodes();
        writer.start("s1");
        await("standby promote halved --yes" + B, answer -> true);
        writer.killNodes();
    }

    /** The release moves the losses of release 0.5 into its outbox, and cannot deliver them while the metadata is down. */
    private void leaveAnUndeliveredLoss() throws IOException {
        Files.writeString(ROOT.resolve("n2/LOSSES"), """
                {"version":1,"losses":[{"id":"%s","shard":"orders","message":"a replica was damaged","timeMillis":%d}]}
                """.formatted(LOSS, System.currentTimeMillis()));
        writer.start("n2");
        awaitFile("n2", "OUTBOX", "\"storedIn\":0");
        writer.killNodes();
        require(Files.notExists(ROOT.resolve("n2/LOSSES")), "the file LOSSES is still there");
    }

    private static void attachStandby(String shard, String primary) {
        run("kv put " + shard + " shipped 1" + primary);
        run("standby create " + shard + " --nodes s1" + B);
        run("standby attach " + shard + " " + SECOND + primary);
        await("kv get " + shard + " shipped --consistency eventual" + B, answer -> true);
    }

    /** Waits until a file below the directory has a name with this beginning, and contains the text. */
    private static void awaitFile(String directory, String name, String text) {
        Exception last = null;
        for (int poll = 0; poll < MAX_POLLS; poll++) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
                for (Path file : files.filter(path -> path.getFileName().toString().startsWith(name)).toList()) {
                    if (new String(Files.readAllBytes(file), ISO_8859_1).contains(text)) {
                        return;
                    }
                }
            } catch (IOException | UncheckedIOException changedMeanwhile) {
                last = changedMeanwhile;
            }
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
        throw new IllegalStateException("no file " + name + " in " + directory + " contains " + text, last);
    }

    @Override
    public void record() throws IOException {
        writer.start("n1", "n2", "s1");
        writer.section("The replicas have every write, and take new ones");
        for (String shard : SHARDS) {
            writer.poll("kv scan " + shard + A, "key", "value", "version");
            writer.check("kv put " + shard + " new 1 --concern all" + A, "-");
        }
        writer.section("The outbox delivers its loss");
        await("losses list" + A, answer -> answer.findValuesAsString("id").contains(LOSS));
        writer.poll("losses list" + A, "id", "shard");
        writer.section("The promotion fences the halves of the split, and not the promoted shard");
        for (String half : List.of("halved-a", "halved-b")) {
            awaitFinding(A, "standby_stopped", half);
            writer.checkExit(REFUSED, "kv put " + half + " late 1" + A);
        }
        writer.poll("kv put halved new 1" + B, "-");
        recordArchives();
        writer.section("A promoted standby reports the backup schedule of its lost primary");
        writer.check("standby promote left --yes" + B, "-");
        await("nodes list" + B, answer -> attempt("status" + B).out().contains("backup_unscheduled"));
        writer.expect("? status" + B, "{\"code\":\"backup_unscheduled\"}");
        writer.section("The origin of an archive names that standby, so a restore in another cluster is fenced");
        writer.checkExit(PARTLY, "restore left --archive @/copies/left --nodes n1" + A);
        awaitFinding(A, "restore_fenced", "left");
    }

    private void recordArchives() {
        writer.section("The archive was ended in order, so its restore is complete");
        require(writer.check("archive list @/copies/orders", "end", "ended").path("ended").asBoolean(), "it has not ended");
        writer.check("archive verify @/copies/orders", "whole");
        writer.check("restore again --archive @/copies/orders --nodes n1" + A, "lsn", "complete");
        writer.check("kv scan again" + A, "key", "value");
        writer.section("The archive refuses a restored copy, and its owner continues it");
        writer.checkExit(REFUSED, "archive start copy @/archives/orders" + A);
        writer.check("archive start orders @/archives/orders --flush 1s" + A, "-");
        long end = run("archive list @/copies/orders").path("end").asLong();
        await("archive list @/archives/orders", answer -> answer.path("end").asLong() > end);
        writer.expect("~ archive list @/archives/orders", "{\"end\":{\"above\":" + end + "}}");
    }

    private void awaitFinding(String cluster, String code, String shard) {
        await("nodes list" + cluster, answer -> parse(attempt("status" + cluster).out()).findParents("code").stream()
                .anyMatch(found -> found.path("code").asString("").equals(code) && found.path("shard").asString("").equals(shard)));
        writer.expect("? status" + cluster, "{\"code\":\"" + code + "\",\"shard\":\"" + shard + "\"}");
    }

    private static JsonNode parse(String json) {
        return new ObjectMapper().readTree(json);
    }
}
