package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.MembershipException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's part in the repair of its replicas. Thread-safe; all methods but {@link #reasons} and {@link #tick} may block. */
public final class DamagedReplicas {
    private static final Logger log = LoggerFactory.getLogger(DamagedReplicas.class);
    private static final int TICKS_PER_ATTEMPT = 30;
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

    private final HostResources host;
    private final ShardLives lives;
    private final DamageRecords damage;
    private final ReplicaChecks checks;
    private final Supplier<ClusterFacts> facts;

    // Only tick uses these.
    private CompletableFuture<Void> copying = CompletableFuture.completedFuture(null);
    private long ticks;

    DamagedReplicas(HostResources host, ShardLives lives, ReplicaChecks checks, Supplier<ClusterFacts> facts) {
        this.host = host;
        this.lives = lives;
        this.damage = lives.damage();
        this.checks = checks;
        this.facts = facts;
    }

    /** Returns why each shard needs a repair on this node, by name. */
    public Map<String, String> reasons() {
        Map<String, String> reasons = damage.reasons();
        if (damage.hasOrphans()) {
            facts.get().shards().forEach((shard, fact) -> {
                if (fact.stage() == ShardFact.Stage.ACTIVE
                        && damage.isOrphan(
                                ShardDescriptor.groupId(host.directory().cluster(), shard, fact.generation()))) {
                    reasons.putIfAbsent(shard.value(), SetAsideReplica.DAMAGED + ShardLives.NO_FILE);
                }
            });
        }
        return reasons;
    }

    /** Called about once a second. */
    void tick() {
        checks.tick();
        if (ticks++ % TICKS_PER_ATTEMPT == 0
                && copying.isDone()
                && !damage.closedGroups().isEmpty()) {
            copying = CompletableFuture.runAsync(
                    () -> lives.table().descriptors().forEach(this::keepCopy),
                    host.executors().background());
        }
    }

    private void keepCopy(ShardDescriptor shard) {
        try {
            lives.keepCopy(shard);
        } catch (IOException | RuntimeException e) {
            log.warn("[{}/{}] cannot be set aside yet: {}", host.self(), shard.shard(), e.toString());
        }
    }

    /** Returns the ids under which damaged replicas of a shard were set aside. */
    public List<String> copiesOf(ShardDescriptor shard) {
        return lives.copies().ofDamageIn(shard);
    }

    /** Checks one replica or all of them at full speed. {@link #reasons} has the result. */
    public void scrub(Optional<ShardId> shard, Consumer<String> progress) {
        checks.scrubNow(shard, progress);
    }

    /** Returns true if this node has no replica of the shard that a repair could keep. */
    public boolean needsRefill(ShardDescriptor shard) {
        lives.adopt(shard);
        return !lives.served().contains(shard.groupId())
                || lives.table().stateOf(shard).reasonToRefill().isPresent();
    }

    /** Records that the shard needs a repair until {@link #end}, whatever happens to this process. */
    public void begin(ShardId shard) throws IOException {
        damage.noteRepair(shard);
    }

    /**
     * Takes a member's replica off this node, which then needs a {@link VoteFloor} to join again.
     *
     * @param warrant without one, the replica is set aside
     */
    public void clear(ShardDescriptor shard, Optional<Warrant> warrant) throws IOException {
        lives.clear(shard, warrant);
    }

    /** Sets a damaged replica aside that the cluster no longer expects here. */
    public void retire(ShardId shard) throws IOException {
        lives.retireDamaged(shard);
    }

    /** Ends a repair. */
    public void end(ShardId shard) throws IOException {
        lives.endRepair(shard);
    }

    public boolean hasLostVotes(ShardDescriptor shard) {
        return lives.hasLostVotes(shard);
    }

    /** Replaces lost promises durably, and does nothing if none are lost. */
    public void readmit(ShardDescriptor shard, VoteFloor floor) throws IOException {
        lives.readmit(shard, floor);
    }

    /** On a shard's leader: completes with the floor for a peer, or with nothing while that peer is a member. */
    public CompletableFuture<Optional<VoteFloor>> floorFor(UUID group, PeerId peer) {
        Supplier<MembershipException> deposed =
                () -> new MembershipException(MembershipException.Fate.PASSING, "this node does not lead the shard");
        Optional<ShardReplica> served = lives.served().find(group).map(ServedReplicas.Served::shard);
        if (served.isEmpty()) {
            return CompletableFuture.failedFuture(deposed.get());
        }
        ShardReplica replica = served.get();
        LogStatus before = replica.status();
        long configuration = replica.group().configurationNumber();
        if (before.peers().stream().map(Peer::id).anyMatch(peer::equals)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // The removal changes nothing, but fails unless these members are committed. The read barrier rules out a
        // deposed leader.
        return replica.membership()
                .remove(peer, Set.copyOf(before.peers()), CONFIRM_TIMEOUT)
                .thenCompose(settled -> replica.confirmedIndex())
                .thenCompose(index -> replica.status().leads()
                                && replica.group().epoch() == before.epoch()
                                && replica.group().configurationNumber() == configuration
                        ? CompletableFuture.completedFuture(
                                Optional.of(new VoteFloor(before.self(), before.epoch(), index, configuration)))
                        : CompletableFuture.failedFuture(deposed.get()));
    }

    /** Returns true if this node keeps a replica of the shard closed because it is damaged. */
    public boolean isQuarantined(ShardId shard) {
        return lives.table().filesOf(shard).stream()
                .anyMatch(file -> file.isStored()
                        && lives.table().stateOf(file.descriptor()).has(ReplicaState.Mark.QUARANTINED));
    }
}
