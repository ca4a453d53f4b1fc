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
import java.util.OptionalLong;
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
 * written to the log. On a busy shard, the position is an index slightly ahead of all replicas. In the background, they read only the range of
 * keys after the bookmark, unless the state is an application's own. Blocking; one thread runs it.
 */
final class StateComparison {
    private static final long POLL_MILLIS = 50;
    private static final long SLOW_POLL_MILLIS = 500;
    private static final int POLLS_PER_ATTEMPT = 20;
    private static final int MAX_MISSED_POLLS = 3;

    /** A node that stalls while it reads gets nearly the minute after which it would release its snapshot. */
    private static final int MAX_SCAN_TIMEOUTS = 10;

    private static final long REPAIR_MILLIS = 3000;

    /** After this, replicas that lag are left out. After twice as long, the comparison is given up. */
    private static final long ALIGN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final UUID id = UUID.randomUUID();
    private final CompareCalls calls;
    private final ComparedReplica replica;
    private final boolean throttled;
    private final boolean ownState;
    private final CountDownLatch closed;
    private final Map<Peer, ScanState> active = new HashMap<>();
    private final Map<Peer, Integer> missed = new HashMap<>();
    private final Map<PeerId, String> builds = new HashMap<>();
    private final List<Replica> results = new ArrayList<>();
    private volatile String progress = "waiting for the replicas to reach one position";
    private boolean scanning;

    /** The budget of the range; empty if the whole state is compared. */
    private OptionalLong rangeBytes = OptionalLong.empty();

    private Bytes from = Bytes.EMPTY;
    private Optional<Bytes> next = Optional.empty();

    /** Returns a comparison of the whole state at full speed. */
    static StateComparison ofWholeState(CompareCalls calls, ComparedReplica replica, CountDownLatch closed) {
        return new StateComparison(calls, replica, false, closed);
    }

    /** Returns a throttled comparison of the range after the replica's bookmark, which it moves on. */
    static StateComparison ofNextRange(
            CompareCalls calls, ComparedReplica replica, long rangeBytes, CountDownLatch closed) {
        StateComparison comparison = new StateComparison(calls, replica, true, closed);
        if (!comparison.ownState) {
            comparison.rangeBytes = OptionalLong.of(rangeBytes);
            comparison.from = replica.bookmark.read();
        }
        return comparison;
    }

    private StateComparison(CompareCalls calls, ComparedReplica replica, boolean throttled, CountDownLatch closed) {
        this.closed = closed;
        this.calls = calls;
        this.replica = replica;
        this.throttled = throttled;
        this.ownState = replica.pins.keepsOwnState();
    }

    String progress() {
        return progress;
    }

    boolean beganAtFirstKey() {
        return from.isEmpty();
    }

    /** Returns true if a range was compared, and the state goes on after it. */
    boolean hasNextRange() {
        return next.isPresent();
    }

    ShardVerification run() throws InterruptedException {
        return run(replica.multiMaster.isPresent());
    }

    /** @param confirm true if a difference must show twice, because gossip replicas repair some differences by themselves */
    private ShardVerification run(boolean confirm) throws InterruptedException {
        List<Peer> members = replica.shard.status().peers();
        List<Peer> holders =
                members.stream().filter(peer -> peer.role().holdsData()).toList();
        results.clear();
        active.clear();
        holders.forEach(peer -> active.put(peer, ScanState.failed("")));
        int needed = Math.min(2, holders.size());
        learnBuilds(holders);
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
            pause(REPAIR_MILLIS);
            return run(false);
        }
        finish(holders, digests);
        moveBookmark();
        active.forEach((peer, state) -> {
            MultiMasterGroup.Fingerprint own = state.digest().orElseThrow();
            Result result = Verdicts.resultOf(peer.id(), members, digests, builds);
            String detail = result == Result.NOT_COMPARED
                    ? "its digest differs only from those of other builds, which may hash the same state differently; it runs "
                            + Optional.ofNullable(builds.get(peer.id()))
                                    .map(build -> "the build with " + build)
                                    .orElse("an unknown build")
                            + ". Repeat this when all replicas run the same build"
                    : "";
            results.add(new Replica(peer.id().node().value(), result, own.applied(), own.keys(), own.sha256(), detail));
        });
        return new ShardVerification(replica.name().value(), results);
    }

    /** Quorate hashes keys and values itself, in the same way under any build. */
    private void learnBuilds(List<Peer> holders) {
        Map<PeerId, CompletableFuture<Optional<String>>> asked = new HashMap<>();
        for (Peer peer : holders) {
            asked.put(
                    peer.id(),
                    ownState
                            ? calls.call(peer.id(), peer.address(), Kind.BUILD, new Encoder().uuid(replica.group))
                                    .handle((build, failure) ->
                                            Optional.ofNullable(build).map(Bytes::utf8))
                            : CompletableFuture.completedFuture(Optional.of("")));
        }
        asked.forEach((peer, answer) -> answer.join().ifPresent(build -> builds.put(peer, build)));
    }

    /** Leaves only replicas that have pinned the same position. */
    private void align() throws InterruptedException {
        long began = System.nanoTime();
        long lead = 0;
        pin(ownState ? Long.MAX_VALUE : -1);
        while (aligned().size() < active.size() && isInTime(began)) {
            long before = furthest();
            pause(throttled && !ownState ? SLOW_POLL_MILLIS : POLL_MILLIS);
            ask(Kind.POLL, body());
            // Each attempt may cost an own state a digest, so the first one already allows for the rate of writes.
            long target = furthest() + lead + (ownState ? 2 * (furthest() - before) : 0);
            pin(target);
            long overshoot = furthest() - target;
            for (int i = 0; anyLacks(ScanState::position) && isWorthWaiting(i, target, began); i++) {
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

    private boolean isInTime(long beganNanos) {
        return System.nanoTime() - beganNanos < (aligned().size() > 1 ? 1 : 2) * ALIGN_NANOS;
    }

    /** An own state that has passed the target pins nothing. Once one has reached it, the others will, and get all the time there is. */
    private boolean isWorthWaiting(int polls, long target, long beganNanos) {
        if (!ownState) {
            return polls < POLLS_PER_ATTEMPT;
        }
        boolean passed =
                active.values().stream().anyMatch(state -> state.position().isEmpty() && state.index() > target);
        return aligned().isEmpty()
                ? !passed && polls < POLLS_PER_ATTEMPT
                : (!passed || polls == 0) && isInTime(beganNanos);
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
        if (rangeBytes.isEmpty()) {
            ask(Kind.SCAN, body().flag(throttled));
        } else {
            ask(Kind.SCAN_RANGE, body().bytes(from).number(rangeBytes.getAsLong()));
        }
        scanning = true;
        for (long millis = POLL_MILLIS;
                anyLacks(ScanState::digest);
                millis = Math.min(SLOW_POLL_MILLIS, millis * 5 / 4)) {
            progress = active.keySet().stream()
                    .map(peer ->
                            peer.id().node() + " has read " + (active.get(peer).readBytes() >> 20) + " MiB")
                    .sorted()
                    .collect(Collectors.joining(", "));
            pause(millis);
            ask(Kind.POLL, body());
        }
        scanning = false;
    }

    /** Replicas that differ may end their ranges at different keys. The lowest one leaves no key out. */
    private void moveBookmark() {
        if (throttled && !active.isEmpty()) {
            next = active.values().stream()
                    .flatMap(state -> state.next().stream())
                    .min(Comparator.naturalOrder());
            replica.bookmark.write(next.orElse(Bytes.EMPTY));
        }
    }

    private void finish(List<Peer> holders, Map<PeerId, String> digests) throws InterruptedException {
        for (Peer peer : holders) {
            Map<PeerId, String> comparable = Verdicts.comparableWith(peer.id(), digests, builds);
            Encoder body = body().list(
                            List.copyOf(comparable.keySet()),
                            (out, other) -> out.text(other.toString()).text(comparable.get(other)));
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

    private void pin(long index) throws InterruptedException {
        ask(Kind.PIN, peer -> {
            Encoder body = body().text(replica.name().value()).number(index);
            return ownState && builds.containsKey(peer.id())
                    ? calls.call(
                            peer.id(),
                            peer.address(),
                            Kind.PIN_OWN,
                            body.text(builds.get(peer.id())).flag(throttled))
                    : calls.call(peer.id(), peer.address(), Kind.PIN, body);
        });
    }

    private Encoder body() {
        return new Encoder().uuid(replica.group).uuid(id);
    }

    private void ask(Kind kind, Encoder body) throws InterruptedException {
        ask(kind, peer -> calls.call(peer.id(), peer.address(), kind, body));
    }

    private void ask(Kind kind, Function<Peer, CompletableFuture<Bytes>> call) throws InterruptedException {
        Map<Peer, CompletableFuture<ScanState>> asked = new HashMap<>();
        active.keySet().forEach(peer -> asked.put(peer, call.apply(peer).thenApply(ScanState::decode)));
        for (Peer peer : asked.keySet()) {
            try {
                ScanState state = asked.get(peer).get();
                missed.remove(peer);
                active.put(peer, state);
                if (!state.problem().isEmpty()) {
                    drop(peer, state.isDiverged() ? Result.DIFFERENT : Result.NOT_COMPARED, state.problem());
                }
            } catch (ExecutionException e) {
                int allowed = scanning && CompareCalls.isTimeout(e) ? MAX_SCAN_TIMEOUTS : MAX_MISSED_POLLS;
                if (kind != Kind.POLL || missed.merge(peer, 1, Integer::sum) >= allowed) {
                    drop(
                            peer,
                            CompareCalls.isUnsupported(e)
                                    ? "its node serves no shards"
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
