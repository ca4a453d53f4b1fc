package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.authority.ShardFact;
import io.quorate.statemachine.shard.health.DiskGuard;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.MembershipException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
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
    static final String NO_FILE = "its file in the directory 'shards' is damaged or gone";
    private static final Logger log = LoggerFactory.getLogger(DamagedReplicas.class);
    private static final int TICKS_PER_ATTEMPT = 30;
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

    private final ShardHost host;
    private final ShardLives lives;
    private final DamageRecords damage;
    private final SetAsideDirectory kept;
    private final ReplicaScrub scrub;
    private final DeferredChecks deferred;

    /** The closed groups that have had a copy since the start; guarded by {@link #lives}. */
    private final Set<UUID> copied = new HashSet<>();

    private volatile boolean closed;

    // Only tick uses these.
    private CompletableFuture<Void> copying = CompletableFuture.completedFuture(null);
    private long ticks;

    DamagedReplicas(ShardHost host, DiskGuard disk) {
        this.host = host;
        this.lives = host.lives();
        this.damage = lives.damage();
        this.kept = new SetAsideDirectory(host.settings().dataDirectory());
        this.scrub = new ReplicaScrub(host, disk);
        this.deferred = new DeferredChecks(host, disk, scrub);
    }

    DeferredChecks deferred() {
        return deferred;
    }

    /** Returns why each shard needs a repair on this node, by name. */
    public Map<String, String> reasons() {
        Map<String, String> reasons = damage.reasons();
        if (damage.hasOrphans()) {
            host.authority().facts().shards().forEach((shard, fact) -> {
                if (fact.stage() == ShardFact.Stage.ACTIVE
                        && damage.isOrphan(
                                ShardDescriptor.groupId(host.settings().cluster(), shard, fact.generation()))) {
                    reasons.putIfAbsent(shard.value(), SetAsideReplica.DAMAGED + NO_FILE);
                }
            });
        }
        return reasons;
    }

    /** Called about once a second. */
    void tick() {
        scrub.tick();
        deferred.tick();
        if (ticks++ % TICKS_PER_ATTEMPT == 0
                && copying.isDone()
                && !damage.closedGroups().isEmpty()) {
            copying = CompletableFuture.runAsync(
                    () -> lives.descriptors().forEach(this::keepCopy),
                    host.executors().background());
        }
    }

    private void keepCopy(ShardDescriptor shard) {
        synchronized (lives) {
            if (closed || !damage.isClosed(shard)) {
                return;
            }
            try {
                Optional<String> leaving = damage.leaving(shard);
                if (leaving.isPresent()) {
                    lives.setAside(shard, leaving.get());
                } else if (!copied.contains(shard.groupId())
                        && copiesOf(shard).stream().allMatch(kept::isDetached)) {
                    lives.copyDamaged(shard);
                }
                copied.add(shard.groupId());
            } catch (IOException | RuntimeException e) {
                log.warn("[{}/{}] cannot be set aside yet: {}", host.settings().self(), shard.shard(), e.toString());
            }
        }
    }

    /** Makes sure that a closed replica is set aside as it is now. */
    void requireCopy(ShardDescriptor shard) throws IOException {
        synchronized (lives) {
            checkOpen();
            if (lives.copyOf(shard).isEmpty()) {
                lives.copyDamaged(shard);
            }
        }
    }

    /** Opens a closed replica whose files were rebuilt. Its copies no longer stand for it. */
    void reopenRebuilt(ShardDescriptor shard) throws IOException {
        synchronized (lives) {
            copiesOf(shard).forEach(kept::detach);
            copied.remove(shard.groupId());
            lives.reopenRebuilt(shard);
        }
    }

    /** Returns the ids under which damaged replicas of a shard were set aside. */
    public List<String> copiesOf(ShardDescriptor shard) {
        return kept.list().stream()
                .filter(copy -> copy.stemsFromDamageIn(shard))
                .map(SetAsideReplica::id)
                .toList();
    }

    /** Checks one replica or all of them at full speed. {@link #reasons} has the result. */
    public void scrub(Optional<ShardId> shard, Consumer<String> progress) {
        scrub.runNow(shard, progress);
    }

    /** Returns true if this node has no replica of the shard that a repair could keep. */
    public boolean needsRefill(ShardDescriptor shard) {
        lives.adopt(shard);
        return !lives.served().contains(shard.groupId())
                || damage.reasonToRefill(shard).isPresent();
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
        synchronized (lives) {
            checkOpen();
            for (ShardFile file : lives.lives(shard.shard())) {
                ShardDescriptor stored = file.descriptor();
                if (stored.generation().compareTo(shard.generation()) > 0) {
                    throw new IOException("shard " + shard.shard() + " has a later generation by now");
                }
                if (warrant.isEmpty() || !stored.generation().equals(shard.generation())) {
                    lives.setAside(stored, damage.reasonToRefill(stored).orElse("a repair has replaced it"));
                } else {
                    lives.remove(file, warrant.get());
                }
            }
            if (!shard.consensus().isMultiMaster()) {
                lives.note(new ShardFile(shard, ShardFile.State.REMOVED, false, Optional.of(PastVotes.LOST)));
            }
        }
    }

    /** @deprecated it always keeps a copy, because a deletion needs a {@link Warrant} */
    @Deprecated
    public void clear(ShardDescriptor shard, boolean keepCopy) throws IOException {
        clear(shard, Optional.empty());
    }

    /** Sets a damaged replica aside that the cluster no longer expects here. */
    public void retire(ShardId shard) throws IOException {
        synchronized (lives) {
            checkOpen();
            for (ShardFile file : lives.lives(shard)) {
                Optional<String> reason = damage.reasonToRefill(file.descriptor());
                if (reason.isPresent()) {
                    lives.setAside(file.descriptor(), reason.get());
                }
            }
            damage.dropUnreadable(shard);
            end(shard);
        }
    }

    /** Ends a repair. */
    public void end(ShardId shard) throws IOException {
        synchronized (lives) {
            checkOpen();
            damage.endRepair(shard);
            dropSharedRemains();
        }
    }

    /** Deletes the remains of a shared log once no replica is left that they could belong to. Each copy has links to them. */
    void dropSharedRemains() throws IOException {
        synchronized (lives) {
            if (damage.closedGroups().isEmpty() && !damage.hasUnreadable()) {
                for (String engine : host.engines()) {
                    DurableFiles.deleteTree(host.directory().damagedEngine(engine));
                }
            }
        }
    }

    public boolean hasLostVotes(ShardDescriptor shard) {
        return lives.lives(shard.shard()).stream()
                .anyMatch(file -> file.descriptor().generation().equals(shard.generation()) && file.hasLostVotes());
    }

    /** Replaces lost promises durably, and does nothing if none are lost. */
    public void readmit(ShardDescriptor shard, VoteFloor floor) throws IOException {
        synchronized (lives) {
            checkOpen();
            if (!hasLostVotes(shard)) {
                return;
            }
            ShardFile file = lives.file(shard.groupId());
            if (file.isStored()) {
                lives.setAside(file.descriptor(), "it had lost its votes");
            }
            lives.finishRemoval(lives.file(shard.groupId()));
            Optional<PastVotes> votes = Optional.empty();
            if (lives.engine(shard) instanceof PortEngine) {
                votes = Optional.of(
                        new PastVotes(floor.epoch(), floor.leader().toString(), floor.epoch(), floor.index()));
            } else {
                lives.engine(shard).abstain(shard.groupId(), floor.configuration());
            }
            lives.note(new ShardFile(shard, ShardFile.State.REMOVED, false, votes));
        }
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

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the node is stopping");
        }
    }

    /** Waits for a copy that is being made. */
    void close() {
        closed = true;
        scrub.close();
        deferred.close();
        if (!damage.reasons().isEmpty()) {
            synchronized (lives) {
                copied.clear();
            }
        }
    }
}
