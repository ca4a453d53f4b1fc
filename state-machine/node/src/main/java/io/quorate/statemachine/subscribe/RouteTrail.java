package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Reads the logs of a route's shards as one audit trail, with a {@link LogFollower} and a thread for each. At most one page of a shard waits.
 *
 * <p>The halves of a split begin with entries of their parent. So each timeline is read from only one shard: from the parent while that
 * exists, and otherwise from the first half that answers.
 */
public final class RouteTrail {
    private static final Duration ROUTE_PERIOD = Duration.ofSeconds(1);
    private static final long POLL_MILLIS = 100;

    /** Gets the trail. Only the thread of {@link #run} calls {@link #take} and {@link #pause}; the other calls come from any thread. */
    public interface Listener {
        void take(ShardDescriptor shard, TrailEntry entry);

        /** No further entry is ready for the moment. */
        void pause();

        /** The shard's entries before this one are deleted. */
        void beginsAt(ShardId shard, Lsn first);

        /** The shard is read no further. */
        void failed(ShardId shard, RuntimeException failure);

        /** Returns what hears of a shard's outages while it is followed. */
        LogFollower.Observer observer(ShardId shard);
    }

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Function<ShardDescriptor, LoggedEntries> sources;
    private final Executor threads;
    private final Listener listener;
    private final boolean follows;

    // The monitor guards these.
    private final TrailMerge merge = new TrailMerge();
    private final Map<ShardId, ShardDescriptor> shards = new HashMap<>();
    private final Set<ShardId> running = new HashSet<>();
    private final Map<UUID, ShardId> readersOfTimelines = new HashMap<>();
    private final Map<ShardId, RuntimeException> failures = new TreeMap<>();
    private List<ShardId> routed = List.of();
    private List<ShardDescriptor> splitShards = List.of();

    /** @param threads runs each task at once; the caller interrupts them after {@link #run} */
    public RouteTrail(
            ClusterAdmin admin,
            Function<ShardDescriptor, LoggedEntries> sources,
            Executor threads,
            Listener listener,
            boolean follows) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.sources = sources;
        this.threads = threads;
        this.listener = listener;
        this.follows = follows;
    }

    /**
     * What became of the shards.
     *
     * @param anyRead false if every shard has failed
     */
    public record Result(Map<ShardId, RuntimeException> failures, boolean anyRead) {}

    /** Delivers the trail up to its end or, if it follows, for as long as any shard can be followed. */
    public Result run(String route) throws InterruptedException {
        readRoute(route);
        if (follows) {
            threads.execute(() -> watchRoute(route));
        }
        while (true) {
            Optional<TrailMerge.Next> next = poll();
            if (next.isPresent()) {
                listener.take(descriptorOf(next.get().shard()), next.get().entry());
                continue;
            }
            listener.pause();
            synchronized (this) {
                if (running.isEmpty() && merge.isEmpty()) {
                    return new Result(
                            new TreeMap<>(failures), !failures.keySet().containsAll(shards.keySet()));
                }
                if (!merge.isReady(System.nanoTime())) {
                    wait(POLL_MILLIS);
                }
            }
        }
    }

    private synchronized Optional<TrailMerge.Next> poll() {
        Optional<TrailMerge.Next> next = merge.poll(System.nanoTime());
        next.filter(it -> !merge.hasWaiting(it.shard())).ifPresent(_ -> notifyAll());
        return next;
    }

    private synchronized ShardDescriptor descriptorOf(ShardId shard) {
        return shards.get(shard);
    }

    private void readRoute(String route) {
        List<ShardId> named = RouteShards.ofRoute(calls, route).orElse(List.of());
        synchronized (this) {
            if (named.equals(routed)) {
                return;
            }
        }
        List<ShardRecord> records = calls.shards(calls.deadline());
        synchronized (this) {
            routed = named;
            splitShards = records.stream()
                    .filter(ShardRecord::split)
                    .map(ShardRecord::descriptor)
                    .toList();
            for (ShardId shard : named) {
                records.stream()
                        .map(ShardRecord::descriptor)
                        .filter(it -> it.shard().equals(shard))
                        .findAny()
                        .ifPresentOrElse(this::start, () -> fail(shard, isMissing(route, shard)));
            }
        }
    }

    private static AdminException isMissing(String route, ShardId shard) {
        return new AdminException(
                AdminError.UNKNOWN_SHARD, "route " + route + " names shard " + shard + ", which does not exist");
    }

    private void watchRoute(String route) {
        LogFollower.Observer observer = listener.observer(ShardId.METADATA);
        while (true) {
            try {
                Attempts.rest(ROUTE_PERIOD, "the next reading of route " + route);
                readRoute(route);
                observer.readSucceeded(Lsn.ZERO);
            } catch (AdminException e) {
                if (Thread.currentThread().isInterrupted() || e.kind() == AdminError.INTERRUPTED) {
                    return;
                }
                observer.readFailed(Lsn.ZERO, e);
            }
        }
    }

    private synchronized void start(ShardDescriptor shard) {
        if (shards.putIfAbsent(shard.shard(), shard) == null) {
            running.add(shard.shard());
            merge.open(shard.shard(), System.nanoTime());
            threads.execute(new Feed(shard));
        }
    }

    private synchronized void fail(ShardId shard, RuntimeException failure) {
        if (!Thread.currentThread().isInterrupted() && failures.putIfAbsent(shard, failure) == null) {
            listener.failed(shard, failure);
        }
    }

    /** Starts to read the shard's ancestors, and returns the position after which no other shard's reader has its entries. */
    private synchronized Lsn claim(ShardDescriptor shard, List<LogLife> history) {
        List<LogLife> timelines = new ArrayList<>(history);
        while (timelines.stream().anyMatch(it -> isOf(it, shard)) && !isOf(timelines.getLast(), shard)) {
            timelines.removeLast(); // A shard that was split may know those of its successors.
        }
        int first = 0;
        for (int i = 0; i < timelines.size() - 1; i++) {
            LogLife timeline = timelines.get(i);
            splitShards.stream().filter(it -> isOf(timeline, it)).forEach(ancestor -> {
                readersOfTimelines.putIfAbsent(timeline.group(), ancestor.shard());
                start(ancestor);
            });
            if (!readersOfTimelines
                    .getOrDefault(timeline.group(), shard.shard())
                    .equals(shard.shard())) {
                first = i + 1;
            }
        }
        timelines.stream().skip(first).forEach(it -> readersOfTimelines.putIfAbsent(it.group(), shard.shard()));
        return first == 0 ? Lsn.ZERO : timelines.get(first).after();
    }

    private static boolean isOf(LogLife timeline, ShardDescriptor shard) {
        return timeline.group().equals(shard.groupId()) || timeline.group().equals(shard.chunkGroupId());
    }

    private synchronized boolean wasSplit(ShardId shard) {
        return splitShards.stream().anyMatch(it -> it.shard().equals(shard));
    }

    /** Waits until the shard's last page is taken. */
    private synchronized void offer(ShardId shard, List<TrailEntry> page, boolean atEnd) {
        try {
            while (!page.isEmpty() && merge.hasWaiting(shard)) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException(AdminError.INTERRUPTED, "interrupted while reading shard " + shard, e);
        }
        merge.add(shard, page, atEnd, System.nanoTime());
        notifyAll();
    }

    private synchronized void end(ShardId shard) {
        running.remove(shard);
        offer(shard, List.of(), true);
    }

    /** Reads one shard. It finds its start in its first read, so that the follower repeats that through an outage too. */
    private final class Feed implements Runnable, LogSource<TrailEntry>, LogFollower.Reader<TrailEntry> {
        private final ShardDescriptor shard;
        private final LoggedEntries source;
        private boolean begun;
        private boolean atEnd;
        /** Whether the log had ended for certain when the last read began. */
        private boolean sealed;

        Feed(ShardDescriptor shard) {
            this.shard = shard;
            this.source = sources.apply(shard);
        }

        @Override
        public void run() {
            try (source) {
                LogFollower<TrailEntry> follower = new LogFollower<>(admin, shard, Optional.empty(), this);
                if (follows) {
                    follower.follow(this, listener.observer(shard.shard()));
                } else {
                    follower.catchUp(this, false);
                }
            } catch (RuntimeException e) {
                fail(shard.shard(), e);
            } finally {
                end(shard.shard());
            }
        }

        @Override
        public Page<TrailEntry> after(Lsn position) {
            sealed = wasSplit(shard.shard());
            Lsn after = begun ? position : begin();
            Page<TrailEntry> page = source.after(after);
            begun = true;
            atEnd = page.end().equals(after);
            return page;
        }

        private Lsn begin() {
            List<LogLife> history = admin.typed()
                    .leader(shard.shard())
                    .history()
                    .map(bytes -> LogHistory.decode(bytes).lives())
                    .orElse(List.of());
            Lsn own = claim(shard, history).next();
            Lsn first = source.firstKept(own);
            if (!first.equals(own)) {
                listener.beginsAt(shard.shard(), first);
            }
            return new Lsn(first.value() - 1);
        }

        @Override
        public Lsn take(List<TrailEntry> entries, Lsn end) {
            offer(shard.shard(), entries, atEnd);
            return end;
        }

        @Override
        public boolean isDone() {
            return sealed && atEnd;
        }
    }
}
