package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.authority.ClusterFacts;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.recovery.MetadataRepair;
import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.statemachine.cluster.recovery.NodeKnowledge;
import io.quorate.statemachine.cluster.recovery.RecoveryIntent;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ReplicaRecovery;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.SurvivingReplica;
import io.quorate.wal.stripe.chunk.NodeChunks;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves the {@link RecoveryProtocol}. Every node does, because the need for it cannot be foreseen. */
public final class RecoveryOperations implements NodeModule {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Longer than the longest pause between two attempts to exchange addresses with a node that is down. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    @FunctionalInterface
    private interface Handler {
        void run(JsonNode arguments, ObjectNode answer) throws IOException;
    }

    private final NodeChunks chunks;
    private ModuleContext node;
    private ReplicaRecovery replicas;
    private long settledAtNanos;

    /** The run that declared itself last since this node started; guarded by this. */
    private Optional<String> latestRun = Optional.empty();

    public RecoveryOperations(NodeChunks chunks) {
        this.chunks = chunks;
    }

    @Override
    public void start(ModuleContext context) {
        node = context;
        replicas = new ReplicaRecovery(node.shards());
        boolean restarted = node.shards().addresses().peers().size() > 1
                || !node.shards().all().isEmpty();
        settledAtNanos = System.nanoTime() + (restarted ? SETTLING.toNanos() : 0);
        node.serveRead(RecoveryProtocol.INVENTORY, arguments -> run(this::inventory, arguments));
        Map.<String, Handler>of(
                        RecoveryProtocol.DECLARE,
                        (arguments, answer) -> declare(arguments),
                        RecoveryProtocol.SEAL,
                        this::seal,
                        RecoveryProtocol.SET_ASIDE,
                        this::setAside,
                        RecoveryProtocol.BEGIN,
                        (arguments, answer) -> begin(arguments),
                        RecoveryProtocol.ADOPT,
                        (arguments, answer) -> metadata().adopt(arguments),
                        RecoveryProtocol.REMOVE,
                        (arguments, answer) -> metadata()
                                .remove(
                                        RecoveryProtocol.peerIds(arguments.path("lost")),
                                        RecoveryProtocol.list(arguments.path("nodes"), DescriptorJson::readPeer)),
                        RecoveryProtocol.FINISH,
                        (arguments, answer) -> finish(arguments))
                .forEach((name, handler) -> node.serveChange(name, arguments -> run(handler, arguments)));
    }

    @Override
    public void stop() {
        // It has no thread, and the node withdraws the operations.
    }

    private JsonNode run(Handler handler, JsonNode arguments) {
        String self = node.self().toString();
        if (!arguments.path("peer").asText(self).equals(self)) {
            throw new AdminException(
                    AdminProtocol.EARLIER_LIFE,
                    "the node at " + node.address() + " is " + self + ", not "
                            + arguments.path("peer").asText());
        }
        try {
            ObjectNode answer = DescriptorJson.object();
            handler.run(arguments, answer);
            return answer;
        } catch (AdminException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new AdminException("FAILED", "node " + node.self().node() + ": " + NodeProblems.describe(e), e);
        }
    }

    private MetadataRepair metadata() {
        return new MetadataRepair(node.requireLedMetadata());
    }

    private RecoveryIntent intent() throws IOException {
        return RecoveryIntent.read(JSON.readTree(replicas.file().plan()));
    }

    private void inventory(JsonNode arguments, ObjectNode answer) throws IOException {
        List<String> lost = RecoveryProtocol.list(arguments.path("lost"), JsonNode::asText);
        Set<PeerId> fenced = fenced();
        List<SurvivingReplica> all = replicas.replicas();
        NodeKnowledge knowledge = knowledge(all);
        Set<Peer> suspects = Stream.concat(
                        knowledge.contacts().stream(), all.stream().flatMap(replica -> replica.members().stream()))
                .filter(peer -> lost.contains(peer.id().node().value()) && !fenced.contains(peer.id()))
                .collect(Collectors.toSet());
        boolean hasMetadata = all.stream()
                .anyMatch(replica -> replica.shard().shard().equals(MetadataShard.ID) && replica.holdsData());
        NodeInventory.Records records = hasMetadata
                ? replicas.preview(
                        MetadataShard.ID,
                        state -> new NodeInventory.Records(
                                documents(state, NodeRecord.PREFIX, NodeRecord::read),
                                documents(state, ShardRecord.PREFIX, ShardRecord::read)))
                : NodeInventory.Records.NONE;
        answer.setAll(new NodeInventory(
                        all,
                        replicas.rosters(),
                        records,
                        fenced,
                        replicas.reachable(suspects),
                        intent(),
                        Optional.of(knowledge))
                .write());
    }

    /** A node that joined after a recovery knows of it only from the facts. */
    private Set<PeerId> fenced() {
        Set<PeerId> fenced = new HashSet<>(replicas.file().lost());
        fenced.addAll(node.shards().authority().facts().lost());
        return fenced;
    }

    private NodeKnowledge knowledge(List<SurvivingReplica> all) {
        ShardHost host = node.shards();
        List<SkipRecord> skips = all.stream()
                .map(SurvivingReplica::shard)
                .flatMap(shard -> host.entryMarks(shard.groupId()).stream().map(mark -> SkipRecord.of(shard, mark)))
                .toList();
        return new NodeKnowledge(
                host.addresses().peers(),
                host.addresses().removed(),
                host.authority().facts(),
                skips,
                Duration.ofNanos(Math.max(0, settledAtNanos - System.nanoTime())));
    }

    private static <T> List<T> documents(StateView state, String prefix, Function<ObjectNode, T> reader) {
        return MetadataShard.listIn(state, prefix).stream().map(reader).toList();
    }

    /** Callers visit the survivors in one order, so of two conflicting recoveries at most one is accepted everywhere. */
    private synchronized void declare(JsonNode arguments) throws IOException {
        Set<PeerId> lost = RecoveryProtocol.peerIds(arguments.path("lost"));
        RecoveryIntent wanted = RecoveryIntent.read(arguments.path("intent"));
        RecoveryIntent stored = intent();
        if (lost.contains(node.self())
                || wanted.survivors().stream().map(Peer::id).anyMatch(fenced()::contains)) {
            throw new AdminException(
                    "REFUSED",
                    "node " + node.self().node() + " refuses a recovery in which a node is both lost and a survivor");
        }
        for (ShardDescriptor next : wanted.shards()) {
            if (stored.sourceOf(next).isPresent() && !stored.sourceOf(next).equals(wanted.sourceOf(next))) {
                throw new AdminException(
                        "REFUSED",
                        "another recovery of shard " + next.shard()
                                + " has begun; repeat the command to continue that one");
            }
        }
        replicas.file().write(lost, wanted.write().toString());
        node.shards().authority().learn(ClusterFacts.ofLost(lost));
        latestRun = Optional.of(arguments.path("run").asText());
    }

    private synchronized void finish(JsonNode arguments) throws IOException {
        if (intent().equals(RecoveryIntent.read(arguments.path("intent")))) {
            replicas.finish(intent().shards());
        }
    }

    private ShardDescriptor declared(JsonNode arguments, Predicate<PeerId> source) throws IOException {
        ShardDescriptor next = DescriptorJson.readDescriptor(arguments.path("next"));
        if (intent().sourceOf(next).filter(source).isEmpty()) {
            throw new AdminException(
                    "REFUSED",
                    "node " + node.self().node() + " has no such part in a recovery of shard " + next.shard());
        }
        // An overtaken run could set aside the chunks of a generation that has begun.
        // The metadata has no chunks, and is resumed before the declaration.
        if (!next.shard().equals(MetadataShard.ID)
                && !latestRun.equals(Optional.of(arguments.path("run").asText()))) {
            throw new AdminException(
                    "REFUSED",
                    "node " + node.self().node()
                            + " has restarted, or another run has taken over the recovery; repeat the command");
        }
        return next;
    }

    private ShardDescriptor toBootstrap(JsonNode arguments) throws IOException {
        return declared(arguments, node.self()::equals)
                .withPeers(List.of(new Peer(node.self(), node.address(), Role.VOTER)));
    }

    private synchronized void begin(JsonNode arguments) throws IOException {
        ShardDescriptor next = toBootstrap(arguments);
        if (intent().beginsEmpty(next)) {
            replicas.beginEmpty(next);
        } else {
            replicas.begin(next);
        }
    }

    private synchronized void seal(JsonNode arguments, ObjectNode answer) throws IOException {
        replicas.seal(toBootstrap(arguments), RecoveryProtocol.list(arguments.path("others"), JsonNode::asText))
                .ifPresent(state -> answer.put("lsn", state.last().value())
                        .put("index", state.index())
                        .put("unused", state.unusedEntries()));
    }

    private synchronized void setAside(JsonNode arguments, ObjectNode answer) throws IOException {
        ShardDescriptor next = declared(arguments, source -> true);
        if (arguments.path("merged").asBoolean(true)) {
            JsonNode index = arguments.path("index");
            replicas.noteMerged(next, index.isNumber() ? OptionalLong.of(index.asLong()) : OptionalLong.empty());
        }
        answer.put(
                "files",
                chunks.setAsideAfter(
                        next.chunkGroupId(), new Lsn(arguments.path("lsn").asLong(-1)), next.groupId()));
    }
}
