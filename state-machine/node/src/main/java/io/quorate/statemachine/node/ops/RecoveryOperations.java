package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.recovery.MetadataRepair;
import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.statemachine.cluster.recovery.NodeKnowledge;
import io.quorate.statemachine.cluster.recovery.RecoveryIntent;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ReplicaRecovery;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.SurvivingReplica;
import io.quorate.wal.stripe.chunk.NodeChunks;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves the {@link RecoveryProtocol}. Every node does, because the need for it cannot be foreseen. */
public final class RecoveryOperations implements NodeModule {
    @FunctionalInterface
    private interface Handler<Q, R> {
        R run(Q request) throws IOException;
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
        settledAtNanos = System.nanoTime()
                + (restarted ? node.shards().periods().recoverySettling().toNanos() : 0);
        serve(RecoveryProtocol.INVENTORY, this::inventory);
        serve(RecoveryProtocol.READ, request -> new RecoveryProtocol.Readable(replicas.describe(request.shard())));
        serve(
                RecoveryProtocol.COMBINE,
                request -> new RecoveryProtocol.Combined(
                        replicas.combine(request.shard(), request.others(), request.roster())));
        serve(RecoveryProtocol.DECLARE, this::declare);
        serve(RecoveryProtocol.SEAL, this::seal);
        serve(RecoveryProtocol.SET_ASIDE, this::setAside);
        serve(RecoveryProtocol.BEGIN, this::begin);
        serve(RecoveryProtocol.ADOPT, request -> {
            metadata().adopt(request);
            return EMPTY;
        });
        serve(RecoveryProtocol.REMOVE, request -> {
            metadata().remove(request.lost(), request.nodes());
            return EMPTY;
        });
        serve(RecoveryProtocol.FINISH, this::finish);
    }

    @Override
    public void stop() {
        // It has no thread, and the node withdraws the operations.
    }

    private <Q extends RecoveryProtocol.Addressed, R> void serve(
            AdminOperation<Q, R> operation, Handler<Q, R> handler) {
        node.serve(operation, request -> run(handler, request));
    }

    private <Q extends RecoveryProtocol.Addressed, R> R run(Handler<Q, R> handler, Q request) {
        PeerId self = node.self();
        PeerId meant = request.peer().orElse(self);
        if (!meant.equals(self)) {
            throw new AdminException(
                    AdminError.EARLIER_LIFE, "the node at " + node.address() + " is " + self + ", not " + meant);
        }
        try {
            return handler.run(request);
        } catch (AdminException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new AdminException(
                    AdminError.FAILED, "node " + node.self().node() + ": " + NodeProblems.describe(e), e);
        }
    }

    private MetadataRepair metadata() {
        return new MetadataRepair(node.requireLedMetadata());
    }

    private RecoveryIntent intent() throws IOException {
        return AdminJson.read(Json.parse(replicas.file().plan()), RecoveryIntent.class);
    }

    private NodeInventory inventory(RecoveryProtocol.Survey request) throws IOException {
        Set<PeerId> fenced = fenced();
        List<SurvivingReplica> all = replicas.replicas();
        NodeKnowledge knowledge = knowledge(all);
        Set<Peer> suspects = Stream.concat(
                        knowledge.contacts().stream(), all.stream().flatMap(replica -> replica.members().stream()))
                .filter(peer -> request.lost().contains(peer.id().node()) && !fenced.contains(peer.id()))
                .collect(Collectors.toSet());
        boolean hasMetadata = all.stream()
                .anyMatch(replica -> replica.shard().shard().equals(MetadataShard.ID) && replica.holdsData());
        NodeInventory.Records records = hasMetadata
                ? replicas.preview(
                        MetadataShard.ID,
                        state -> new NodeInventory.Records(
                                MetadataShard.listIn(state, NodeRecord.PREFIX, NodeRecord.class),
                                MetadataShard.listIn(state, ShardRecord.PREFIX, ShardRecord.class)))
                : NodeInventory.Records.NONE;
        return new NodeInventory(
                all,
                replicas.rosters(),
                records,
                fenced,
                replicas.reachable(suspects),
                intent(),
                knowledge,
                node.shards().damaged().reasons().keySet().stream()
                        .map(ShardId::new)
                        .collect(Collectors.toSet()));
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
                .flatMap(
                        shard -> host.entries().marks(shard.groupId()).stream().map(mark -> SkipRecord.of(shard, mark)))
                .toList();
        return new NodeKnowledge(
                host.addresses().peers(),
                host.addresses().removed(),
                host.authority().facts(),
                skips,
                Duration.ofNanos(Math.max(0, settledAtNanos - System.nanoTime())));
    }

    /** Callers visit the survivors in one order, so of two conflicting recoveries at most one is accepted everywhere. */
    private synchronized Empty declare(RecoveryProtocol.Declaration request) throws IOException {
        Set<PeerId> lost = request.lost();
        RecoveryIntent wanted = request.intent();
        RecoveryIntent stored = intent();
        if (lost.contains(node.self())
                || wanted.survivors().stream().map(Peer::id).anyMatch(fenced()::contains)) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "node " + node.self().node() + " refuses a recovery in which a node is both lost and a survivor");
        }
        for (ShardDescriptor next : wanted.shards()) {
            if (stored.sourceOf(next).isPresent() && !stored.sourceOf(next).equals(wanted.sourceOf(next))) {
                throw new AdminException(
                        AdminError.REFUSED,
                        "another recovery of shard " + next.shard()
                                + " has begun; repeat the command to continue that one");
            }
        }
        replicas.file().write(lost, AdminJson.write(wanted).toString());
        node.shards().authority().learn(ClusterFacts.ofLost(lost));
        latestRun = Optional.of(request.run());
        return EMPTY;
    }

    private synchronized Empty finish(RecoveryProtocol.Declaration request) throws IOException {
        if (intent().equals(request.intent())) {
            replicas.finish(intent().shards());
        }
        return EMPTY;
    }

    private ShardDescriptor declared(RecoveryProtocol.Step request, Predicate<PeerId> source) throws IOException {
        ShardDescriptor next = request.next();
        if (intent().sourceOf(next).filter(source).isEmpty()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "node " + node.self().node() + " has no such part in a recovery of shard " + next.shard());
        }
        // An overtaken run could set aside the chunks of a generation that has begun.
        // The metadata has no chunks, and is resumed before the declaration.
        if (!next.shard().equals(MetadataShard.ID) && !latestRun.equals(Optional.of(request.run()))) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "node " + node.self().node()
                            + " has restarted, or another run has taken over the recovery; repeat the command");
        }
        return next;
    }

    private ShardDescriptor toBootstrap(RecoveryProtocol.Step request) throws IOException {
        return declared(request, node.self()::equals)
                .withPeers(List.of(new Peer(node.self(), node.address(), Role.VOTER)));
    }

    private synchronized Empty begin(RecoveryProtocol.Step request) throws IOException {
        ShardDescriptor next = toBootstrap(request);
        if (intent().beginsEmpty(next)) {
            replicas.beginEmpty(next);
        } else {
            replicas.begin(next);
        }
        return EMPTY;
    }

    private synchronized RecoveryProtocol.Sealed seal(RecoveryProtocol.Step request) throws IOException {
        ShardDescriptor next = toBootstrap(request);
        var state = replicas.seal(next, request.others().orElse(List.of()), request.combined());
        return new RecoveryProtocol.Sealed(
                state.map(it -> it.last()),
                state.map(it -> it.index()),
                state.map(it -> it.unusedEntries()),
                state.flatMap(it -> replicas.mergedChain(next)));
    }

    private synchronized RecoveryProtocol.Files setAside(RecoveryProtocol.SetAside request) throws IOException {
        ShardDescriptor next = declared(request.step(), source -> true);
        if (request.chain().isPresent()) {
            replicas.noteMerged(next, request.chain().get());
        } else if (request.merged()) {
            replicas.noteMerged(next, request.index());
        }
        return new RecoveryProtocol.Files(
                chunks.setAsideAfter(next.chunkGroupId(), new Lsn(request.lsn()), next.groupId()));
    }
}
