package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.host.ShardVerification.Replica;
import io.quorate.statemachine.host.ShardVerification.Result;
import io.quorate.statemachine.shard.compare.CompareCalls.Kind;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Coordinates one comparison of a shard's states: all replicas pin the same position, read it, and learn each other's digests. Nothing is
 * written to the log. On a busy shard, the position is an index slightly ahead of all replicas. Blocking; one thread runs it.
 */
final class StateComparison {
    private static final long POLL_MILLIS = 50;
    private static final long SLOW_POLL_MILLIS = 500;
    private static final int POLLS_PER_ATTEMPT = 20;
    private static final int MAX_MISSED_POLLS = 3;
    private static final long REPAIR_MILLIS = 3000;

    /** After this, replicas that lag are left out. After twice as long, the comparison is given up. */
    private static final long ALIGN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final UUID id = UUID.randomUUID();
    private final CompareCalls calls;
    private final ComparedReplica replica;
    private final boolean throttled;
    private final CountDownLatch closed;
    private final Map<Peer, ScanState> active = new HashMap<>();
    private final Map<Peer, Integer> missed = new HashMap<>();
    private final List<Replica> results = new ArrayList<>();
    private volatile String progress = "waiting for the replicas to reach one position";

    StateComparison(CompareCalls calls, ComparedReplica replica, boolean throttled, CountDownLatch closed) {
        this.closed = closed;
        this.calls = calls;
        this.replica = replica;
        this.throttled = throttled;
    }

    String progress() {
        return progress;
    }

    ShardVerification run() throws InterruptedException {
        return run(replica.multiMaster.isPresent());
    }

    /** @param confirm true if a difference must show twice, because gossip replicas repair some differences by themselves */
    private ShardVerification run(boolean confirm) throws InterruptedException {
        List<Peer> members = replica.shard.status().peers();
        List<Peer> holders =
                members.stream().filter(peer -> peer.role().holdsData()).toList();
        holders.forEach(peer -> active.put(peer, ScanState.failed("")));
        int needed = Math.min(2, holders.size());
        align();
        if (active.size() >= needed) {
            scan();
        }
        if (active.size() < needed) {
            List.copyOf(active.keySet())
                    .forEach(peer -> drop(peer, "no other replica could be read at the same position"));
        }
        Map<PeerId, String> digests = new HashMap<>();
        active.forEach((peer, state) ->
                digests.put(peer.id(), state.digest().orElseThrow().sha256()));
        if (confirm && Set.copyOf(digests.values()).size() > 1) {
            results.clear();
            pause(REPAIR_MILLIS);
            return run(false);
        }
        finish(holders, digests);
        Optional<String> majority = Verdicts.majorityDigest(members, digests);
        active.forEach((peer, state) -> {
            MultiMasterGroup.Fingerprint own = state.digest().orElseThrow();
            Result result = majority.map(most -> most.equals(own.sha256()) ? Result.EQUAL : Result.DIFFERENT)
                    .orElse(Set.copyOf(digests.values()).size() == 1 ? Result.EQUAL : Result.DISPUTED);
            results.add(new Replica(peer.id().node().value(), result, own.applied(), own.keys(), own.sha256(), ""));
        });
        return new ShardVerification(replica.name().value(), results);
    }

    /** Leaves only replicas that have pinned the same position. */
    private void align() throws InterruptedException {
        long began = System.nanoTime();
        long lead = 0;
        ask(Kind.PIN, pinAt(-1));
        while (aligned().size() < active.size()
                && System.nanoTime() - began < (aligned().size() > 1 ? 1 : 2) * ALIGN_NANOS) {
            pause(throttled ? SLOW_POLL_MILLIS : POLL_MILLIS);
            ask(Kind.POLL, body());
            long target = furthest() + lead;
            ask(Kind.PIN, pinAt(target));
            long overshoot = furthest() - target;
            for (int i = 0; i < POLLS_PER_ATTEMPT && anyLacks(ScanState::position); i++) {
                pause(POLL_MILLIS);
                ask(Kind.POLL, body());
            }
            lead = furthest() < target ? 0 : lead + 2 * Math.max(0, overshoot) + 1;
        }
        List<Peer> aligned = aligned();
        for (Peer peer : List.copyOf(active.keySet())) {
            if (!aligned.contains(peer)) {
                drop(
                        peer,
                        replica.multiMaster.isPresent()
                                ? "it never had the same writes as the others; repeat this while the shard takes fewer writes"
                                : "it lags, and did not reach the others' position in time");
            }
        }
    }

    private long furthest() {
        return active.values().stream().mapToLong(ScanState::index).max().orElse(-1);
    }

    private boolean anyLacks(Function<ScanState, Optional<?>> part) {
        return active.values().stream().map(part).anyMatch(Optional::isEmpty);
    }

    private List<Peer> aligned() {
        return active.keySet().stream()
                .filter(peer -> active.get(peer).position().isPresent())
                .collect(Collectors.groupingBy(peer -> active.get(peer).position()))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    private void scan() throws InterruptedException {
        ask(Kind.SCAN, body().flag(throttled));
        while (anyLacks(ScanState::digest)) {
            progress = active.keySet().stream()
                    .map(peer ->
                            peer.id().node() + " has read " + (active.get(peer).readBytes() >> 20) + " MiB")
                    .sorted()
                    .collect(Collectors.joining(", "));
            pause(throttled ? SLOW_POLL_MILLIS : POLL_MILLIS);
            ask(Kind.POLL, body());
        }
    }

    private void finish(List<Peer> holders, Map<PeerId, String> digests) throws InterruptedException {
        Encoder body = body().list(List.copyOf(digests.keySet()), (out, peer) -> out.text(peer.toString())
                .text(digests.get(peer)));
        for (Peer peer : holders) {
            for (int i = 0; i < MAX_MISSED_POLLS; i++) {
                CompletableFuture<Bytes> told = calls.call(peer.id(), peer.address(), Kind.FINISH, body);
                if (!active.containsKey(peer)
                        || told.handle((answer, failure) -> failure == null).join()) {
                    break;
                }
                pause(SLOW_POLL_MILLIS);
            }
        }
    }

    private Encoder pinAt(long index) {
        return body().text(replica.name().value()).number(index);
    }

    private Encoder body() {
        return new Encoder().uuid(replica.group).uuid(id);
    }

    private void ask(Kind kind, Encoder body) throws InterruptedException {
        Map<Peer, CompletableFuture<ScanState>> asked = new HashMap<>();
        active.keySet()
                .forEach(peer -> asked.put(
                        peer, calls.call(peer.id(), peer.address(), kind, body).thenApply(ScanState::decode)));
        for (Peer peer : asked.keySet()) {
            try {
                ScanState state = asked.get(peer).get();
                missed.remove(peer);
                active.put(peer, state);
                if (!state.problem().isEmpty()) {
                    drop(peer, state.isDiverged() ? Result.DIFFERENT : Result.NOT_COMPARED, state.problem());
                }
            } catch (ExecutionException e) {
                if (kind != Kind.POLL || missed.merge(peer, 1, Integer::sum) >= MAX_MISSED_POLLS) {
                    drop(
                            peer,
                            CompareCalls.isUnsupported(e)
                                    ? "its node runs an older build, or serves no shards"
                                    : "its node does not answer: "
                                            + e.getCause().getMessage());
                }
            }
        }
    }

    private void drop(Peer peer, String why) {
        drop(peer, Result.NOT_COMPARED, why);
    }

    private void drop(Peer peer, Result result, String why) {
        active.remove(peer);
        results.add(new Replica(peer.id().node().value(), result, 0, 0, "", why));
    }

    private void pause(long millis) throws InterruptedException {
        if (closed.await(millis, TimeUnit.MILLISECONDS)) {
            throw new CancellationException("the node is stopping");
        }
    }
}
