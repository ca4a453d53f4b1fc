package io.quorate.failover.operations.handover;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.ship.NoteLink;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.node.lineage.LineagePort;
import io.quorate.statemachine.node.lineage.LineageStore;
import io.quorate.statemachine.node.lineage.core.Moment;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.node.ops.ModelLapses;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.Slot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A model cluster of one node, which runs the real {@link LineageKeeper}, and all that is lost together with it. */
final class ModelSite implements LineagePort {
    static final ShardId SHARD = new ShardId("s");

    /** The name of a second standby, or of one in its primary's cluster. */
    static final ShardId SECOND = new ShardId("t");

    static final List<ShardId> HALVES = List.of(new ShardId("s-a"), new ShardId("s-b"));
    static final String SPLIT_KEY = "m";

    /** A finding, of which the operator reads only the steps. */
    record Finding(ModelSite site, String subject, List<NextAction> actions) {}

    final ModelSites sites;
    final ModelCluster cluster;
    final LineageKeeper lineage = new LineageKeeper(new LineageStore(), this);
    final Map<ShardId, ModelReplica> replicas = new TreeMap<>();
    final List<PossibleLoss> losses = new ArrayList<>();

    /** The keys in saved files and in replicas that are set aside. */
    final Set<String> kept = new HashSet<>();

    final Set<ModelSite> cutOffFrom = new HashSet<>();
    boolean up = true;
    boolean lost;

    /** Whether it has come back empty, at the address of a lost site. */
    boolean isForeign;

    private long awakenings;

    /** Whether the periodic calls are still under way. */
    private boolean slow;

    ModelSite(ModelSites sites, ModelCluster cluster) {
        this.sites = sites;
        this.cluster = cluster;
        cluster.routes.put("r", new KeyRanges(List.of(new KeyRanges.Range("", "", SHARD))));
    }

    ModelReplica create(ShardId name, boolean standby) {
        cluster.create(name, standby);
        return replicas.computeIfAbsent(name, id -> new ModelReplica(this, id));
    }

    Optional<ModelReplica> find(ShardId name) {
        return Optional.ofNullable(replicas.get(name));
    }

    List<ModelReplica> all() {
        return List.copyOf(replicas.values());
    }

    boolean reaches(ModelSite other) {
        return up && other.up && !cutOffFrom.contains(other);
    }

    /** @param calls whether its periodic calls arrive now */
    void tick(boolean calls) {
        all().forEach(sites.arbiter::poll);
        slow = !calls;
        lineage.tick();
    }

    void start() {
        up = true;
        awakenings++;
        tick(true);
    }

    void remove(ModelReplica replica) {
        lineage.record(replica);
        replica.shard().state = ShardInfo.State.REMOVED;
        replicas.remove(replica.id);
        tick(false);
    }

    /** Returns what its status reports. */
    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        losses.forEach(loss -> findings.add(new Finding(this, loss.id(), ModelLapses.ofLoss(loss))));
        lineage.findings().stream()
                .filter(finding -> finding.severity() != ClusterFinding.Severity.NOTICE)
                .forEach(
                        finding -> findings.add(new Finding(this, finding.code().toString(), finding.actions())));
        all().stream().filter(replica -> !replica.shard().isSealed()).forEach(replica -> addLapses(replica, findings));
        return findings;
    }

    /** Follows {@code ProtectionLapses}. */
    private void addLapses(ModelReplica replica, List<Finding> findings) {
        Neighbors neighbors = replica.neighbors();
        if (replica.isFormerPrimary()) {
            findings.add(new Finding(this, "replaced", ModelLapses.ofFormerPrimary(neighbors)));
            return;
        }
        if (replica.isStandby() && (replica.waits || neighbors.isAttached()) && !sites.isFed(replica)) {
            findings.add(new Finding(this, "silent", ModelLapses.ofSilence(neighbors)));
        }
        if (replica.guard().equals(ShardGuard.IN_DOUBT)) {
            findings.add(new Finding(this, "doubt", ModelLapses.ofDoubt(replica.id)));
        }
        for (ModelShard.Slot slot : replica.shard().slots.values()) {
            if (slot.invalidated || slot.problem.isPresent()) {
                Slot.Condition condition = slot.invalidated ? Slot.Condition.INVALIDATED : Slot.Condition.ACTIVE;
                findings.add(new Finding(
                        this,
                        "slot",
                        ModelLapses.ofSlot(replica.id, replica.isStandby(), slot.command.slot(), condition)));
            }
        }
    }

    Connection connectionTo(String address) {
        return (shard, note) -> {
            ModelSite other = sites.at(address);
            return reaches(other)
                    ? other.lineage.notes().answer(shard, note)
                    : new Reply(NoteLink.Outcome.UNREACHABLE, Optional.empty(), "no answer");
        };
    }

    @Override
    public ClusterId cluster() {
        return cluster.id;
    }

    @Override
    public List<String> addresses() {
        return List.of(cluster.address);
    }

    @Override
    public boolean leadsMetadata() {
        return true;
    }

    @Override
    public OptionalLong generationOf(ShardId shard) {
        return shard.equals(ShardId.METADATA)
                ? OptionalLong.of(1)
                : find(shard).stream()
                        .mapToLong(replica -> replica.member().generation())
                        .findAny();
    }

    @Override
    public Optional<ShardView> replica(ShardId shard) {
        return Optional.ofNullable(replicas.get(shard));
    }

    @Override
    public List<ShardView> replicas() {
        return List.copyOf(replicas.values());
    }

    @Override
    public List<ShardView> guardedReplicas() {
        return replicas().stream()
                .filter(replica -> replica.member().guard().needsLease())
                .toList();
    }

    @Override
    public long removedUpTo(ShardId name) {
        return Optional.ofNullable(cluster.shards.get(name))
                .map(shard -> shard.descriptor.generation().created().value()
                        - (shard.state == ShardInfo.State.REMOVED ? 0 : 1))
                .orElse(0L);
    }

    @Override
    public Moment now() {
        return sites.now();
    }

    @Override
    public long awakenings() {
        return awakenings;
    }

    @Override
    public Optional<List<PossibleLoss>> openLosses() {
        return Optional.of(losses);
    }

    @Override
    public boolean record(PossibleLoss loss) {
        return losses.add(loss);
    }

    @Override
    public CompletableFuture<Boolean> demote(ShardDescriptor shard, LogHistory continuation) {
        sites.trace.add("  " + replicas.get(shard.shard()) + " is fenced");
        replicas.get(shard.shard()).demote(continuation);
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<Void> catchUp(ShardDescriptor shard) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Boolean> standDown(ShardDescriptor shard, Optional<ShardGuard> guard) {
        ModelReplica standby = replicas.get(shard.shard());
        sites.trace.add("  " + standby + " stands down");
        standby.waits = false;
        return CompletableFuture.completedFuture(
                guard.flatMap(any -> standby.shard().changeGuard(ShardGuard.ABSENT))
                        .isEmpty());
    }

    @Override
    public CompletableFuture<Void> call(String address, Consumer<Connection> conversation) {
        conversation.accept(connectionTo(address));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isCalling(String address) {
        return slow;
    }

    @Override
    public boolean flush() {
        return true;
    }

    @Override
    public void spread() {
        // The cluster has no other node.
    }

    @Override
    public CompletableFuture<Void> exchange(boolean all) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public String toString() {
        return cluster.address.substring(0, cluster.address.indexOf(':'));
    }
}
