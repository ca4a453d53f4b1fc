package io.quorate.tests.sequences;

import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeRead;
import io.quorate.wal.merge.VersionVector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** A node's address and disk, and the node while it runs. The thread of its sequence owns it. */
final class Machine {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final Bytes ALL_KEYS =
            KvQuery.prefix(Bytes.EMPTY).withLimit(KvQuery.MAX_LIMIT).encode();
    private static final Bytes ALL_GOSSIP_KEYS = new MergeRead(
                    VersionVector.EMPTY,
                    new MergeQuery.Scan(Bytes.EMPTY, Optional.empty(), MergeQuery.MAX_LIMIT, MergeQuery.View.ALL))
            .encode();

    /** The name in steps, such as {@code a1}. */
    final String label;
    /** The node's name, which tells the log lines of concurrent sequences apart. */
    final String name;

    final Path directory;
    /** The keys that its replicas had when they were last read. */
    final Set<String> holds = new HashSet<>();
    /** All keys that were ever seen on this disk. */
    final Set<String> everHeld = new HashSet<>();
    /** The keys whose last copy a fault destroyed on this disk. */
    final Set<String> destroyed = new HashSet<>();
    /** The section of that name in its configuration. */
    Optional<BootstrapPlan> bootstrap = Optional.empty();

    /** The newest version of {@link TableKeys} that its node has from its next start on. */
    int build = 1;

    /** The keys that its build refuses, because it was edited without a new version. They change only while the node is down. */
    Set<String> refusedKeys = Set.of();

    boolean hasImage;
    boolean moved;
    /** Whether a fault has changed its files since the cluster was last healthy. It limits further faults; the operator does not know it. */
    boolean damaged;
    /** Whether its last start was refused. */
    boolean refusesToStart;

    private String address = freeAddress();
    private final Set<String> formerAddresses = new HashSet<>();
    private Optional<QuorateServer> server = Optional.empty();
    private Optional<ChildProcess> process = Optional.empty();
    private Optional<AdminClient> admin = Optional.empty();
    private boolean frozen;
    private JsonNode status = MissingNode.getInstance();

    Machine(String label, String suffix, Path parent) {
        this.label = label;
        this.name = label + suffix;
        this.directory = parent.resolve(label);
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.pick(1).get(0);
    }

    String address() {
        return address;
    }

    /** Also returns true for an address that it has left, which a finding names if no node has heard of the move. */
    boolean hasHad(String other) {
        return address.equals(other) || formerAddresses.contains(other);
    }

    void changeAddress() {
        moved = true;
        formerAddresses.add(address);
        address = freeAddress();
    }

    boolean isUp() {
        return admin.isPresent() && !frozen;
    }

    boolean isFrozen() {
        return frozen;
    }

    boolean isProcess() {
        return process.isPresent();
    }

    boolean wasStarted() {
        return !status.isMissingNode();
    }

    /** Returns true if it was part of no cluster when it last answered. */
    boolean isBlank() {
        return !status.path("cluster").isString();
    }

    String cluster() {
        return status.path("cluster").asString();
    }

    String peer() {
        return status.path("peer").asString();
    }

    /** Starts or thaws the node. */
    void start() throws IOException {
        if (frozen) {
            process.orElseThrow().resume();
            frozen = false;
        } else {
            server = Optional.of(
                    NodeMain.start(name, address, directory, bootstrap, () -> new TableKeys(build, refusedKeys)));
            admin = Optional.of(new AdminClient(Optional.empty()));
        }
        refresh();
    }

    /** Only a process can be frozen: the threads of one JVM share locks. */
    void startAsProcess(Path logs) {
        JavaProcessSpec spec = JavaProcessSpec.of(name, NodeMain.class, logs.resolve(name + ".log"))
                .withJvmArgs(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"))
                .withArgs(List.of(name, address, directory.toString(), String.valueOf(build)));
        process = Optional.of(Disk.call(() -> ChildProcess.start(spec)));
        Disk.call(() -> process.get().awaitLine(NodeMain.STARTED, Duration.ofMinutes(3)));
        admin = Optional.of(new AdminClient(Optional.empty()));
    }

    void freeze() {
        process.orElseThrow().pause();
        frozen = true;
    }

    /** Stops without checkpoints, so that the next start replays the log as after a crash. */
    void stop() {
        server.flatMap(running -> running.node().host())
                .ifPresent(host -> host.shards().served().setCheckpointTimeoutOnClose(Optional.empty()));
        stopInOrder();
    }

    /** A node in this JVM writes its checkpoints. One in a process of its own is killed. */
    void stopInOrder() {
        admin.ifPresent(AdminClient::close);
        process.ifPresent(ChildProcess::kill);
        try {
            if (server.isPresent()) {
                server.get().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            admin = Optional.empty();
            process = Optional.empty();
            server = Optional.empty();
            frozen = false;
        }
    }

    /** Makes a stopped machine, whose disk is gone, one that was never started. */
    void forget() {
        status = MissingNode.getInstance();
        damaged = false;
        refusesToStart = false;
    }

    /** Restarts a node that asks for it, as {@code quorate node} does. */
    void refresh() {
        if (server.filter(running -> NodeModules.awaitsRestart(running.node())).isPresent()) {
            stop();
            Disk.call(() -> {
                start();
                return this;
            });
        }
        call("status", DescriptorJson.object()).ifPresent(answer -> status = answer);
    }

    /** Returns the node's answer, or nothing if it is down or refuses. */
    Optional<JsonNode> call(String operation, ObjectNode arguments) {
        try {
            return admin.filter(client -> !frozen).map(client -> client.call(address, operation, arguments, CALL));
        } catch (AdminException unanswered) {
            return Optional.empty();
        }
    }

    /** Returns the replica as of the last refresh, if the node is up. */
    Optional<SeenReplica> replica(String shard) {
        for (JsonNode replica : status.path("shards")) {
            if (isUp() && replica.path("shard").asString().equals(shard)) {
                return Optional.of(SeenReplica.of(replica));
            }
        }
        return Optional.empty();
    }

    boolean claimsWrites(String shard) {
        return replica(shard)
                .filter(replica -> replica.isGossip() || replica.leads() && !replica.standby())
                .isPresent();
    }

    /** Reads the keys of this node's own replica, if it has one that answers. */
    Optional<Set<String>> keys(String shard) {
        return queryAll(shard).map(WriteLedger::keysInBase64);
    }

    /** The same with their versions, for a {@code kv} shard that has a leader. */
    Optional<List<KvEntry>> entries(String shard) {
        return queryAll(shard)
                .map(answer -> KvResult.decode(Bytes.wrap(Base64.getDecoder().decode(answer))))
                .map(page -> ((KvResult.Page) page).entries());
    }

    private Optional<String> queryAll(String shard) {
        return replica(shard)
                .map(replica -> replica.isGossip() ? ALL_GOSSIP_KEYS : ALL_KEYS)
                .flatMap(query -> call(
                        "query",
                        DescriptorJson.object()
                                .put("shard", shard)
                                .put("timeoutMillis", CALL.toMillis())
                                .put("query", Base64.getEncoder().encodeToString(query.toArray()))))
                .map(answer -> answer.path("answer").asString());
    }

    /** Brings {@link #holds} up to date, if the node is up. */
    void noteKeys() {
        if (isUp()) {
            holds.clear();
            World.ALL_NAMES.forEach(shard -> keys(shard).ifPresent(holds::addAll));
            everHeld.addAll(holds);
        }
    }

    @Override
    public String toString() {
        return label;
    }
}
