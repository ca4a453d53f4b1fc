package fixture;

import io.quorate.cli.command.Main;
import io.quorate.cli.compatibility.DataProbe;
import io.quorate.cli.compatibility.JsonMatch;
import io.quorate.cli.compatibility.LogDigest;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes a fixture with the build on the class path; write-data.sh starts it. It fills some clusters, kills their nodes and packs what
 * is on disk. Then it starts the same build on those files, and records its answers as the checks that later builds must pass. A fixture
 * whose name ends in {@code -base} has the features of releases 0.1 and 0.2, and any other has a main class of its own, which
 * other releases may not compile.
 *
 * <p>Nodes store addresses and the paths of archives, so both are fixed. DataFixture has the same values, and says why these.
 */
public final class WriteData {
    static final Path ROOT = Path.of("/tmp/quorate-fixture");
    private static final List<String> NODES = List.of("n1", "n2", "n3", "s1", "r1");
    static final String PRIMARY = "127.0.0.1:7431,127.0.0.1:7432,127.0.0.1:7433";
    static final String SECOND = "127.0.0.1:7434";
    static final String A = " --server " + PRIMARY;
    static final String B = " --server " + SECOND;
    private static final String KEY = " --key @/archive.key";
    private static final String EVENTUAL = " --consistency eventual";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, Process> processes = new HashMap<>();
    private final List<String> checks = new ArrayList<>();
    private final EngineData engines = new EngineData(this);
    private final OperationsData operations = new OperationsData(this);

    /** The data of one feature level. */
    interface Content {
        /** Writes the data, and kills all nodes. */
        void fill() throws IOException;

        /** Starts the nodes again, and records the checks. */
        void record() throws IOException;
    }

    /** Takes the directory to write and the jar of the applications. */
    public static void main(String[] args) throws IOException {
        write(args, writer -> {
            throw new IllegalArgumentException(args[0] + " has a main class of its own");
        });
    }

    static void write(String[] args, Function<WriteData, Content> content) throws IOException {
        Path target = Files.createDirectories(Path.of(args[0]));
        Files.createDirectory(ROOT); // fails while a test or another run uses it
        WriteData writer = new WriteData();
        try {
            Files.copy(Path.of(args[1]), ROOT.resolve("tally.jar"));
            Path zip = ROOT.resolveSibling(ROOT.getFileName() + ".zip");
            if (args[0].endsWith("-base")) {
                writer.fillBase();
                pack(zip);
                writer.recordBase();
            } else {
                Content data = content.apply(writer);
                data.fill();
                pack(zip);
                data.record();
            }
            Files.write(target.resolve("checks.txt"), writer.checks);
            Files.move(zip, target.resolve("data.zip"));
        } finally {
            writer.killNodes();
            delete(ROOT);
        }
    }

    private void fillBase() throws IOException {
        writeFiles();
        writeSegmentedLog();
        startElsewhereAndMove();
        operations.failOver();
        operations.recover();
        fill();
        engines.fill();
        operations.fill();
        killNodes();
    }

    private void recordBase() throws IOException {
        startNodes();
        recordReads();
        engines.recordReads();
        operations.recordReads();
        recordRestores();
        recordWrites();
        engines.recordWrites();
        operations.recordWrites();
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        }
    }

    static void configure(String node, int port, String more) throws IOException {
        Files.writeString(ROOT.resolve(node + ".yaml"), """
                node: %1$s
                listen: 127.0.0.1:%2$d
                dataDirectory: %1$s
                applications: [tally.jar]
                memory: 32MiB
                preset: many-shards
                drain: 1s
                checkpoint:
                  interval: 1h
                %3$s""".formatted(node, port, more));
    }

    static void configurePrimary(int firstPort, String more) throws IOException {
        for (int i = 0; i < 3; i++) {
            configure(NODES.get(i), firstPort + i, more);
        }
    }

    /** The first cluster moves to other ports. Its files end without seeds, so its nodes need their address books to find each other. */
    private void startElsewhereAndMove() throws IOException {
        String former = "127.0.0.1:7441,127.0.0.1:7442,127.0.0.1:7443";
        configurePrimary(7441, "");
        start("n1", "n2", "n3");
        await("init --server " + former, answer -> true);
        engines.createAndWriteConflicts(former);
        configurePrimary(7431, "seeds: [" + PRIMARY + "]\n");
        startNodes();
        await("status" + A, answer -> true);
        configurePrimary(7431, "");
    }

    private static void writeFiles() throws IOException {
        Files.writeString(ROOT.resolve("archive.key"), "0123456789abcdef".repeat(4) + "\n");
        configure("s1", 7434, "archiveKey: archive.key\n");
        configure("r1", 7435, "");
        Files.writeString(ROOT.resolve("large.txt"), "large enough to be coded. ".repeat(4000));
        Files.writeString(ROOT.resolve("topology.yaml"), """
                nodes: {n1: east/rack-a, n2: east/rack-b, n3: west/rack-a}
                shards:
                  accounts: {voters: [n1, n2], witnesses: [n3]}
                routes:
                  users: {ranges: [{to: "m", shard: accounts}, {from: "m", shard: orders}]}
                """);
        byte[] file = new byte[40_000];
        new Random(1).nextBytes(file);
        Files.write(ROOT.resolve("file.bin"), file);
        for (String round : List.of("first", "second", "new")) {
            Files.write(
                    ROOT.resolve(round + ".txt"),
                    IntStream.range(0, 20).mapToObj(i -> round + " " + i).toList());
        }
    }

    /** Sealed segments and an open one, with a checkpoint, and without its first segment. */
    static void writeSegmentedLog() throws IOException {
        try (SegmentedLog log = openSegmentedLog()) {
            for (int i = 1; i <= 100; i++) {
                Bytes payload = Bytes.utf8("entry " + i + " " + "x".repeat(i));
                log.append(LogRecord.sessionless(EntryKind.USER, payload), 1 + i / 40, i * 1000L, Durability.SYNC);
            }
            log.checkpoint(new Lsn(60));
            log.truncateBefore(new Lsn(50));
        }
    }

    private static SegmentedLog openSegmentedLog() throws IOException {
        return SegmentedLog.open(
                Directory.onDisk(Files.createDirectories(ROOT.resolve("segments"))),
                new LogIdentity(new ClusterId(new UUID(1, 2)), new ShardId("journal"), Generation.FIRST),
                new LogLimits(4096, Duration.ofDays(1), Duration.ofSeconds(1)));
    }

    /** The first round of writes is in the checkpoints, the second only in the Raft logs. */
    private void fill() throws IOException {
        await("init --voters 1" + B, answer -> true);
        run("shards create orders" + A);
        run("shards create events --application log" + A);
        run("topology apply @/topology.yaml --yes" + A);
        run("shards create secrets --application log --replicas 1" + B);
        run("standby create orders --replicas 1" + B);
        run("standby attach orders " + SECOND + A);
        run("slots create events billing" + A);
        run("slots create events paused --max-bytes 1000000" + A);
        writeRound("first");
        startArchives("1s");
        run("raid put orders first.bin @/file.bin --redundancy raid5:2+1 --chunk 4KiB" + A);
        run("raid snapshot orders state --redundancy raid1:2 --chunk 4KiB" + A);
        run("slots pause events paused" + A);
        ship("first");
        for (String archive : List.of("plain", "encrypted" + KEY)) {
            await("archive list @/archives/" + archive, answer -> answer.findValuesAsString("kind").contains("state"));
        }
        run("archive stop orders --yes" + A);
        run("archive stop secrets --yes" + B);
        startArchives("24h"); // so that both end with log that follows a state
        Stream.of("meta", "orders", "events", "accounts").forEach(shard -> run("snapshot take " + shard + A));
        Stream.of("meta", "orders", "secrets").forEach(shard -> run("snapshot take " + shard + B));
        writeRound("second");
        run("raid put orders second.bin @/file.bin --redundancy raid5:2+1 --chunk 8KiB" + A);
        run("nodes zone n3 west/rack-b" + A);
        JsonNode tenth = run("log tail events" + A).path("entries").path(9);
        run("slots confirm events billing " + tenth.path("lsn") + A);
        ship("second");
    }

    private static void startArchives(String stateEvery) {
        run("archive start orders @/archives/plain --flush 1s --compress lz4 --state-every " + stateEvery + A);
        run("archive start secrets @/archives/encrypted --flush 1s --compress zstd --state-every " + stateEvery + B);
    }

    private static void writeRound(String round) {
        try (QuorateClient client = QuorateClient.of(PRIMARY.split(","))) {
            KvClient kv = KvClient.of(client.shard(new ShardId("orders")));
            for (int i = 0; i < 15; i++) {
                kv.put(Bytes.utf8(round + "-" + i), Bytes.utf8("value " + i));
            }
            kv.put(Bytes.utf8("overwritten"), Bytes.utf8(round));
            kv.put(Bytes.utf8(round + "-empty"), Bytes.EMPTY);
            kv.put(Bytes.wrap(new byte[] {0, -1, (byte) round.length()}), Bytes.wrap(new byte[] {-2, 0, -128}));
            kv.delete(Bytes.utf8("first-" + round.length()));
            kv.compareAndSet(Bytes.utf8(round + "-0"), Optional.of(Bytes.utf8("value 0")), Optional.of(Bytes.utf8("swapped")));
            kv.compareAndSet(Bytes.utf8(round + "-1"), Optional.empty(), Optional.of(Bytes.utf8("not swapped")));
        }
        run("kv put users alice-" + round + " 1" + A);
        run("log append events --input @/" + round + ".txt" + A);
    }

    /** Writes a last entry to both shards, and waits until the standby and the archives have it. */
    private static void ship(String round) {
        awaitConfirmed("orders" + A, run("kv put orders shipped " + round + A).path("lsn"));
        awaitConfirmed("secrets" + B, run("log append secrets --input @/" + round + ".txt" + B).path("lastLsn"));
    }

    private static void awaitConfirmed(String shard, JsonNode lsn) {
        await("standby list " + shard, answer -> answer.findValues("confirmed").stream()
                .allMatch(confirmed -> confirmed.asLong() >= lsn.asLong()));
    }

    private void recordReads() {
        section("Every replica opens");
        poll("status" + A, "-");
        poll("status" + B, "-");
        section("The metadata has the nodes, shards, members and routes");
        check("nodes list" + A);
        check("shards list" + A, "state", "descriptor", "versions");
        check("shards list" + B, "state", "descriptor", "versions");
        check("topology show" + A, "nodes", "shards", "routes");
        section("The kv shards have every key, value and version");
        check("kv scan orders" + A);
        check("kv scan accounts" + A);
        check("kv get users alice-second" + A);
        section("The log shards have every entry");
        check("log tail events" + A, "lsn", "entry");
        check("log tail secrets" + B, "lsn", "entry");
        section("The slots keep their positions");
        check("slots list events" + A, "name", "condition", "confirmed", "maxBytes");
        check("standby list orders" + A, "name", "condition", "target");
        check("log tail events --slot billing" + A, "lsn", "entry");
        section("The standby has the state of its primary");
        poll("kv scan orders" + EVENTUAL + B);
        section("The striped files are whole");
        check("raid status orders" + A, "files");
        check("raid scrub orders" + A);
        for (String name : List.of("first.bin", "second.bin")) {
            check("raid get orders " + name + " --save @/" + name + A, "bytes");
            sameFiles("@/file.bin @/" + name);
        }
        section("The segmented log has every entry");
        check("wal verify @/segments");
        check("wal inspect @/segments");
        check("wal dump @/segments");
    }

    /** Reads the copies of the archives, since the running nodes add to the originals. */
    private void recordRestores() {
        section("The plain archive restores to its end and to an earlier entry");
        check("archive list @/copies/plain");
        check("archive verify @/copies/plain");
        check("restore latest --archive @/copies/plain --nodes n1" + A, "lsn");
        check("kv scan latest" + A);
        check("restore earlier --archive @/copies/plain --nodes n2 --to-lsn 20" + A, "lsn");
        check("kv scan earlier" + A);
        section("The encrypted archive restores");
        check("archive list @/copies/encrypted" + KEY);
        check("archive verify @/copies/encrypted" + KEY);
        check("restore decrypted --archive @/copies/encrypted --replicas 1" + KEY + B, "lsn");
        check("log tail decrypted" + B, "lsn", "entry");
        section("The striped snapshot restores");
        check("restore snapshot --snapshot orders:state --nodes n3" + A, "lsn");
        check("kv scan snapshot" + A);
    }

    private void recordWrites() throws IOException {
        section("The segmented log takes a new entry");
        checks.add("+ @/segments");
        try (SegmentedLog log = openSegmentedLog()) {
            log.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("new")), 9, 200_000, Durability.SYNC);
        }
        check("wal dump @/segments --from 100");
        check("wal verify @/segments", "intact", "entries");
        section("Every replica takes new writes");
        check("kv put orders new 1 --concern all" + A, "-");
        check("kv get orders new" + A, "key", "value");
        check("kv put users alice-new 1" + A, "-");
        check("kv get accounts alice-new" + A, "key", "value");
        check("log append events --input @/new.txt" + A, "-");
        check("log tail events --slot billing" + A, "entry");
        check("log append secrets --input @/new.txt" + B, "-");
        check("raid put orders new.bin @/file.bin --redundancy raid5:2+1" + A, "-");
        check("snapshot take orders" + A, "-");
        check("snapshot take events" + A, "-");
        section("The standby and the archives receive the new writes");
        poll("kv get orders new" + EVENTUAL + B, "key", "value");
        for (String archive : List.of("plain", "encrypted" + KEY)) {
            checks.add("~ archive list @/archives/" + archive);
            checks.add("{\"end\":{\"above\":" + run("archive list @/copies/" + archive).path("end") + "}}");
        }
        check("archive verify @/archives/plain", "whole");
        check("archive verify @/archives/encrypted" + KEY, "whole");
        section("The standby takes writes after a promotion");
        check("standby promote orders --yes" + B, "-");
        check("kv put orders promoted 1" + B, "-");
        check("kv get orders promoted" + B, "key", "value");
    }

    void section(String title) {
        checks.add("# " + title);
    }

    /** Records a command that is run once, with the named fields of its answer: all of them if none is named, none for "-". */
    JsonNode check(String command, String... fields) {
        JsonNode answer = only(Set.of(fields), run(command));
        checks.add("$ " + command);
        checks.add(answer.toString());
        return answer;
    }

    /** Records a command that is repeated until it gives this answer. */
    void poll(String command, String... fields) {
        checks.add("~ " + command);
        checks.add(only(Set.of(fields), await(command, answer -> true)).toString());
    }

    /** Repeats a command until this build's answer matches the given one, and records that as a check. */
    void require(String command, String answer) {
        JsonNode expected = JSON.readTree(answer);
        await(command, actual -> JsonMatch.differences(expected, actual).isEmpty());
        expect("~ " + command, answer);
    }

    /** Records a command that must end with this exit status. */
    void checkExit(int status, String command) {
        Reply reply = attempt(command);
        if (reply.status() != status) {
            throw new IllegalStateException(command + " ended as " + reply + ", not with " + status);
        }
        checks.add("! " + command);
        checks.add(String.valueOf(status));
    }

    /** Adds a check whose answer is not the one that this run would record. */
    void expect(String line, String answer) {
        checks.add(line);
        checks.add(answer);
    }

    /** Records the digest of a log; the line is what {@link LogDigest} takes. */
    void digest(String line) {
        checks.add("% " + line);
        checks.add(LogDigest.of(line));
    }

    /** Records the answer to a line that {@link DataProbe} takes. */
    void checkProbe(String line) {
        checks.add("& " + line);
        checks.add(probe(line).toString());
    }

    static JsonNode probe(String line) {
        return DataProbe.of(line.replace("@", ROOT.toString()));
    }

    void sameFiles(String files) {
        checks.add("= " + files);
    }

    /** Removes the other fields, and the objects and arrays in which nothing is left. */
    private static JsonNode only(Set<String> fields, JsonNode node) {
        if (fields.isEmpty()) {
            return node;
        }
        if (node instanceof ObjectNode object) {
            object.properties().removeIf(field -> !fields.contains(field.getKey())
                    && fields.stream().allMatch(name -> field.getValue().findValue(name) == null));
            object.properties().stream()
                    .filter(field -> !fields.contains(field.getKey()))
                    .forEach(field -> only(fields, field.getValue()));
        } else {
            node.forEach(element -> only(fields, element));
        }
        return node;
    }

    record Reply(int status, String out) {}

    static Reply attempt(String command) {
        StringWriter out = new StringWriter();
        String line = command + " --json" + (command.contains("--server") && !command.contains("--timeout") ? " --timeout 60s" : "");
        String[] arguments = line.replace("@", ROOT.toString()).split(" ");
        int status = Main.commandLineFor(arguments).setOut(new PrintWriter(out, true)).execute(arguments);
        System.err.println(command + ": " + out.toString().strip());
        return new Reply(status, out.toString());
    }

    static JsonNode run(String command) {
        Reply reply = attempt(command);
        if (reply.status() != 0) {
            throw new IllegalStateException(command + " exited with " + reply.status() + ": " + reply.out());
        }
        try {
            return JSON.readTree(reply.out());
        } catch (JacksonException e) {
            throw new IllegalStateException(command + " printed no JSON: " + reply.out(), e);
        }
    }

    static JsonNode await(String command, Predicate<JsonNode> done) {
        IllegalStateException last = null;
        for (int attempt = 0; attempt < 90; attempt++) {
            try {
                JsonNode answer = run(command);
                if (done.test(answer)) {
                    return answer;
                }
            } catch (IllegalStateException e) {
                last = e;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
        throw new IllegalStateException(command + " did not give the expected answer", last);
    }

    private void startNodes() throws IOException {
        start(NODES.toArray(String[]::new));
    }

    void start(String... nodes) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        for (String node : nodes) {
            String config = ROOT.resolve(node + ".yaml").toString();
            processes.put(node, new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath,
                            Main.class.getName(), "node", "--config", config, "--end-with-parent")
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start());
        }
    }

    /** Kills them, since an orderly stop may write a checkpoint and leave nothing to replay. */
    void killNodes() {
        kill(processes.keySet().toArray(String[]::new));
    }

    void kill(String... nodes) {
        Stream.of(nodes).map(processes::get).forEach(Process::destroyForcibly);
        Stream.of(nodes).map(processes::remove).forEach(process -> process.onExit().join());
    }

    /** Kills a node and deletes its files. */
    void destroy(String node) throws IOException {
        kill(node);
        delete(ROOT.resolve(node));
        delete(ROOT.resolve(node + ".yaml"));
    }

    private static void pack(Path zip) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve("archives"))) {
            for (Path file : files.toList()) {
                Files.copy(file, ROOT.resolve("copies").resolve(ROOT.resolve("archives").relativize(file)));
            }
        }
        try (Stream<Path> files = Files.walk(ROOT);
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
            // LOG is RocksDB's diagnostic output, which describes the machine and is never read.
            for (Path file : files.skip(1).filter(path -> !path.endsWith("LOG")).sorted().toList()) {
                boolean directory = Files.isDirectory(file);
                out.putNextEntry(new ZipEntry(ROOT.relativize(file) + (directory ? "/" : "")));
                if (!directory) {
                    Files.copy(file, out);
                }
            }
        }
    }
}
