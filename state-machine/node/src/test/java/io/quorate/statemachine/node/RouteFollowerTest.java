package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.node.RouteFollower.Layout;
import io.quorate.statemachine.node.RouteFollower.Replica;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order in which a node's replicas of a shard and its halves apply their entries is up to each test. The split is after entry 3. */
class RouteFollowerTest implements RouteFollower.Host {
    private static final ShardId OLD = new ShardId("old");
    private static final ShardId LOW = new ShardId("low");
    private static final ShardId HIGH = new ShardId("high");
    private static final Optional<Lsn> FORK = Optional.of(new Lsn(3));
    private static final Replica SEALED = new Replica(Optional.of(Lsn.ZERO), FORK);
    private static final Replica PROMOTED = new Replica(FORK, Optional.empty());

    private final RouteFollower follower = new RouteFollower(this);
    private final ReplicaFeed feed = new ReplicaFeed();
    private final Map<ShardId, Replica> replicas = new HashMap<>();
    private final Map<ShardId, List<ReplicaFeed.Sink>> sinks = new HashMap<>();
    private final Map<ShardId, ListenerQueue> started = new LinkedHashMap<>();
    private final List<String> heard = new ArrayList<>();
    private Layout layout;
    private long nowMillis;

    @Override
    public Optional<Replica> replica(ShardId shard) {
        return Optional.ofNullable(replicas.get(shard));
    }

    @Override
    public List<ReplicaFeed.Sink> sinksOf(ShardId shard) {
        return sinks.computeIfAbsent(shard, absent -> new ArrayList<>());
    }

    @Override
    public void start(ShardId shard, ListenerQueue queue) {
        started.put(shard, queue);
        queue.deliverTo(new ShardListener.OfEntries() {
            @Override
            public void applied(LogEntry entry, ApplyResult result) {
                heard.add(shard + " " + entry.lsn());
            }

            @Override
            public void gap(Lsn resumesAfter) {
                heard.add(shard + " gap " + resumesAfter);
            }

            @Override
            public void leadershipGained(FencingToken token) {
                heard.add(shard + " leads");
            }

            @Override
            public void leadershipLost(FencingToken token) {
                heard.add(shard + " follows");
            }
        });
    }

    private void open(ShardId shard) {
        follower.opens(shard);
        replicas.put(shard, new Replica(Optional.empty(), Optional.empty()));
    }

    private void apply(ShardId shard, long after, long upTo) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        List<ReplicaFeed.Applied> entries = LongStream.rangeClosed(after + 1, upTo)
                .mapToObj(lsn -> new ReplicaFeed.Applied(new LogEntry(new Lsn(lsn), 1, 1, record), ApplyResult.OK))
                .toList();
        sinksOf(shard).forEach(sink -> sink.applied(feed, after, entries, upTo));
    }

    private void lead(ShardId shard) {
        sinksOf(shard).forEach(sink -> sink.leads(Optional.of(new FencingToken(new UUID(1, 1), 1, 1))));
    }

    private void read(Map<ShardId, ShardId> parents, ShardId... route) {
        layout = new Layout(follower.openings(), Set.of(route), parents);
    }

    private void readFinishedSplit() {
        read(Map.of(LOW, OLD, HIGH, OLD), LOW, HIGH);
    }

    /** Returns what the listeners hear until nothing changes any more. */
    private List<String> settle() {
        heard.clear();
        for (int round = 0; round < 4; round++) {
            follower.advance(layout, nowMillis);
            started.values()
                    .forEach(queue -> Stream.generate(queue::poll)
                            .takeWhile(Optional::isPresent)
                            .forEach(call -> call.get().run()));
        }
        return heard;
    }

    @BeforeEach
    void hearTheFirstEntryAndOpenTheHalves() {
        open(OLD);
        apply(OLD, 0, 1);
        read(Map.of(), OLD);
        assertThat(settle()).containsExactly("old 1");
        open(LOW);
        open(HIGH);
    }

    private void promoteAndWriteToLow() {
        replicas.put(LOW, PROMOTED);
        apply(LOW, 3, 4);
    }

    @Test
    void aHalfThatAppliesBeforeTheMetadataIsReadWaitsForItsParentAndLosesNothing() {
        promoteAndWriteToLow();
        assertThat(settle()).isEmpty();
        readFinishedSplit();
        assertThat(settle()).isEmpty();

        apply(OLD, 1, 3);

        assertThat(settle()).containsExactly("old 2", "old 3", "low 4");
        replicas.put(HIGH, PROMOTED);
        apply(HIGH, 3, 5);
        assertThat(settle()).containsExactly("high 4", "high 5");
        assertThat(sinksOf(OLD)).isEmpty();
    }

    @Test
    void aHalfWaitsForASlowListenerOfItsParentWithoutATimeout() {
        apply(OLD, 1, 3);
        promoteAndWriteToLow();
        readFinishedSplit();
        follower.advance(layout, 0);
        follower.advance(layout, 10 * RouteFollower.PARENT_TIMEOUT_MILLIS);

        assertThat(started).containsOnlyKeys(OLD);
        assertThat(settle()).containsExactly("old 2", "old 3", "low 4");
    }

    @Test
    void theEntriesThatAHalfInheritsBelowLevelTenAreNotRepeated() {
        lead(OLD);
        assertThat(settle()).containsExactly("old leads");
        read(Map.of(LOW, OLD, HIGH, OLD), OLD);
        apply(OLD, 1, 3);
        apply(LOW, 0, 3);
        replicas.put(OLD, SEALED);
        promoteAndWriteToLow();
        lead(LOW);

        assertThat(settle()).containsExactly("old follows", "old 2", "old 3", "low 4", "low leads");
    }

    @Test
    void aParentThatStandsStillBecomesAGap() {
        promoteAndWriteToLow();
        readFinishedSplit();
        assertThat(settle()).isEmpty();
        nowMillis += RouteFollower.PARENT_TIMEOUT_MILLIS - 1;
        apply(OLD, 1, 2);
        assertThat(settle()).containsExactly("old 2");
        nowMillis += RouteFollower.PARENT_TIMEOUT_MILLIS - 1;
        assertThat(settle()).isEmpty();

        nowMillis++;

        assertThat(settle()).containsExactly("low gap 3", "low 4");
        apply(OLD, 2, 3);
        assertThat(settle()).isEmpty();
    }

    @Test
    void aRemovedParentBecomesAGapAndAHalfKeepsAGapOfItsOwn() {
        replicas.remove(OLD);
        promoteAndWriteToLow();
        replicas.put(HIGH, PROMOTED);
        apply(HIGH, 8, 9);
        readFinishedSplit();

        assertThat(settle()).containsExactly("high gap 8", "high 9", "low gap 3", "low 4");
    }

    @Test
    void anAbortedSplitLeavesTheOldListenerEvenIfAHalfWasPromotedByHand() {
        read(Map.of(LOW, OLD, HIGH, OLD), OLD);
        apply(OLD, 1, 3);
        promoteAndWriteToLow();
        assertThat(settle()).containsExactly("old 2", "old 3");
        nowMillis += RouteFollower.PARENT_TIMEOUT_MILLIS;
        assertThat(settle()).isEmpty();

        read(Map.of(), OLD);
        apply(OLD, 3, 4);

        assertThat(settle()).containsExactly("old 4");
        assertThat(sinksOf(LOW)).isEmpty();
        assertThat(sinksOf(HIGH)).isEmpty();
    }

    @Test
    void aHalfThatIsSplitBeforeItsListenerHasBegunPassesOn() {
        ShardId quarter = new ShardId("eighth");
        open(quarter);
        promoteAndWriteToLow();
        replicas.put(quarter, new Replica(Optional.of(new Lsn(4)), Optional.empty()));
        apply(quarter, 4, 5);
        read(Map.of(LOW, OLD, HIGH, OLD, quarter, LOW), quarter, HIGH);
        apply(OLD, 1, 3);

        assertThat(settle()).containsExactly("old 2", "old 3", "low 4", "eighth 5");
    }

    @Test
    void aShardThatLeavesTheRouteAndReturnsGetsANewListener() {
        read(Map.of());
        follower.advance(layout, 0);
        read(Map.of(), OLD);
        settle();

        apply(OLD, 2, 3);

        assertThat(settle()).containsExactly("old gap 2", "old 3");
    }
}
