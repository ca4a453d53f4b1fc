package fixture;

import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The fixture of feature level 14, with shards of {@link Workshop}. The cluster of n1 and n2 has {@link OriginData}, {@link OutboxData},
 * {@link RowData} and {@link PurgeData}, and that of s1 has {@link UserData}.
 *
 * <p>Each cluster has the shards saved and logged, which get the same commands and the same checks. The Raft shard saved has the outcome in its
 * checkpoint. The Paxos shard logged has its last checkpoint from the raise of its version, so a start applies all later commands again.
 */
public final class LevelFourteenData implements WriteData.Content {
    static final String FIRST_NODE = "127.0.0.1:7431";
    static final String A = " --server " + FIRST_NODE;
    static final String API = "http://127.0.0.1:7441/api/v1/shards/";
    static final String SAVED = "saved";
    static final String LOGGED = "logged";
    static final List<String> SHARDS = List.of(SAVED, LOGGED);

    private final WriteData writer;
    private final OriginData origins;
    private final List<OutboxData> outboxes;
    private final RowData rows;
    private final PurgeData purge;
    private final UserData users;

    private LevelFourteenData(WriteData writer) {
        Checks checks = new Checks(writer);
        this.writer = writer;
        this.origins = new OriginData(checks);
        this.outboxes = SHARDS.stream().map(shard -> new OutboxData(checks, shard)).toList();
        this.rows = new RowData(checks);
        this.purge = new PurgeData(checks);
        this.users = new UserData(checks);
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, LevelFourteenData::new);
    }

    @Override
    public void fill() throws IOException {
        Files.createDirectory(ROOT.resolve("archives"));
        Files.createFile(ROOT.resolve("old-build"));
        String places = "archivePlaces: [" + ROOT.resolve("archives") + "]\n";
        WriteData.configure("n1", 7431, places + "http: 127.0.0.1:7441\n");
        WriteData.configure("n2", 7432, places);
        writer.start("n1", "n2");
        await("init --voters 1" + A + ",127.0.0.1:7432", answer -> true);
        origins.fillFirstVersion();
        createShards(" --nodes n1" + A);
        outboxes.forEach(OutboxData::fillFirstVersion);
        writer.killNodes();

        Files.delete(ROOT.resolve("old-build"));
        writer.start("n1", "n2");
        SHARDS.forEach(LevelFourteenData::upgrade);
        outboxes.forEach(OutboxData::fillLastVersion);
        users.fill(writer);
        purge.fill();
        rows.fill();
        List.of(SAVED, "meta").forEach(shard -> run("snapshot take " + shard + A));
        RowData.requireHotKeys();
        origins.fillLastVersion();
        writer.killNodes();
        deleteLiveTables();
    }

    /** A start discards these files, and they would be a third of the fixture. */
    private static void deleteLiveTables() throws IOException {
        PathMatcher unread = ROOT.getFileSystem().getPathMatcher("glob:" + ROOT + "/*/live/*/{*.sst,OPTIONS-*}");
        try (Stream<Path> files = Files.walk(ROOT)) {
            for (Path file : files.filter(unread::matches).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void record() throws IOException {
        writer.start("n1", "n2", "s1");
        outboxes.forEach(OutboxData::record);
        rows.record();
        users.record();
        origins.record();
        purge.record();
    }

    static void createShards(String options) {
        run("shards create " + SAVED + " --application workshop" + options);
        run("shards create " + LOGGED + " --application workshop --consensus paxos" + options);
    }

    static void upgrade(String shard) {
        await("shards upgrade " + shard + A, answer -> true);
        await("tables list " + shard + A, answer -> answer.path("version").asInt() == 3);
    }

    /** Returns the probe that sends a command to n1 over HTTP. */
    static String command(String shard, String name, String fields) {
        return "post " + API + shard + "/commands/" + name + " " + fields;
    }

    static JsonNode succeed(String probe) {
        return Checks.demand(probe, "{'status':200}").path("body");
    }

    /** Returns a header that differs for each name, so that a check finds out whose trace an event has. */
    static String trace(String name) {
        String id = HexFormat.of().toHexDigits(Bytes.utf8(name).crc32c());
        return "00-" + id + "0123456789abcdef01234567-" + id + "fedcba98-01";
    }

    /** Returns the option of a probe that sends {@link #trace}. */
    static String traced(String name) {
        return " traceparent=" + trace(name);
    }
}
