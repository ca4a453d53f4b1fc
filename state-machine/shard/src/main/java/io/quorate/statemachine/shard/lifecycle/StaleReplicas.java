package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.Ruling;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.MembershipException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the replicas that must never serve again off this node, in the background, and keeps their writes. Thread-safe. */
final class StaleReplicas {
    private static final Logger log = LoggerFactory.getLogger(StaleReplicas.class);
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(10);

    /** Rounds between two checks while the facts stay the same; a ruling also depends on the replica. */
    private static final int ROUNDS_PER_CHECK = 3;

    private final HostResources host;
    private final ShardLives lives;
    private final Consumer<MultiMasterReplica> onHandedOver;
    private final NodeAuthority authority;
    private final Set<ManagedShard> leaving = ConcurrentHashMap.newKeySet();
    private final Map<ManagedShard, String> failures = new ConcurrentHashMap<>();

    /** Only the caller of {@link #check} uses this and the next field. */
    private ClusterFacts checked = ClusterFacts.NONE;

    private long rounds;

    /** Guarded by this. */
    private boolean closed;

    StaleReplicas(
            HostResources host, ShardLives lives, NodeAuthority authority, Consumer<MultiMasterReplica> onHandedOver) {
        this.host = host;
        this.lives = lives;
        this.onHandedOver = onHandedOver;
        this.authority = authority;
    }

    static boolean mustGo(Ruling ruling) {
        return ruling == Ruling.SET_ASIDE || ruling == Ruling.HAND_OVER;
    }

    /** Begins what is due, and repeats what has failed. */
    void check() {
        if (checked == authority.facts() && ++rounds % ROUNDS_PER_CHECK != 0) {
            return;
        }
        ClusterFacts facts = authority.facts();
        Collection<ManagedShard> replicas =
                checked == facts ? lives.served().active() : lives.served().replicas();
        checked = facts;
        failures.keySet().removeIf(replica -> !isServed(replica));
        Executor background = host.executors().background();
        for (ManagedShard replica : replicas) {
            Ruling ruling = authority.rule(replica);
            if (ruling != Ruling.SERVE) {
                lives.served().wake(replica.descriptor().shard());
            }
            if (mustGo(ruling) && leaving.add(replica)) {
                CompletableFuture.completedFuture(replica)
                        .thenComposeAsync(
                                stale -> ruling == Ruling.HAND_OVER
                                        ? handOver((MultiMasterReplica) stale)
                                        : CompletableFuture.completedFuture(false),
                                background)
                        .thenAcceptAsync(handedOver -> end(replica, ruling, handedOver), background)
                        .whenComplete((done, failure) -> {
                            if (failure != null) {
                                failed(replica, Completions.cause(failure));
                            }
                            leaving.remove(replica);
                        });
            }
        }
    }

    /** Completes with true once a member has all the replica's writes, and with false if none will ever take them. */
    private CompletableFuture<Boolean> handOver(MultiMasterReplica replica) {
        ReplicaRoster members = authority.membersOf(replica.descriptor().shard());
        if (members.joined().size()
                < authority
                        .facts()
                        .of(replica.descriptor().shard())
                        .map(fact -> fact.current().size())
                        .orElse(1)) {
            return CompletableFuture.failedFuture(new IOException("the address of a member is not known yet"));
        }
        return replica.group()
                .retire(members, HAND_OVER_TIMEOUT)
                .thenRun(() -> onHandedOver.accept(replica))
                .thenApply(done -> true)
                .exceptionallyCompose(failure -> Completions.cause(failure) instanceof MembershipException refusal
                                && refusal.fate() == MembershipException.Fate.REFUSED
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }

    private synchronized void end(ManagedShard replica, Ruling ruling, boolean handedOver) {
        if (closed) {
            return;
        }
        try {
            lives.removeStale(
                    replica,
                    () -> authority.rule(replica) == ruling,
                    handedOver ? Optional.of(Warrant.handedOver()) : Optional.empty(),
                    ruling.describe(replica.descriptor(), host.self().node()));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private boolean isServed(ManagedShard replica) {
        return lives.served().serves(replica);
    }

    private void failed(ManagedShard replica, Throwable cause) {
        String why = String.valueOf(cause.getMessage());
        if (isServed(replica) && !why.equals(failures.put(replica, why))) {
            log.warn(
                    "[{}/{}] no longer serves, but cannot be taken off this node yet: {}",
                    host.self(),
                    replica.descriptor().shard(),
                    why);
        }
    }

    Optional<String> failureOf(ManagedShard replica) {
        return Optional.ofNullable(failures.get(replica));
    }

    synchronized void close() {
        closed = true;
    }
}
