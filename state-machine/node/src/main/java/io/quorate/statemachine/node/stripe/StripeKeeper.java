package io.quorate.statemachine.node.stripe;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.NodeId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.resource.BackgroundRead;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.store.Rebuild;
import io.quorate.wal.stripe.store.StripedStore;
import io.quorate.wal.stripe.store.Survey;
import io.quorate.wal.stripe.store.Turns;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the striped objects of the shards that this node leads, so that no person has to: moves cold log to stripes, rebuilds what
 * nodes have lost, reads every chunk about once a day, and removes what nobody needs. Slowly, since others need disks and network, too.
 *
 * <p>Two threads: one that does what cannot wait, and one that checks. The first starts others while it moves log.
 */
public final class StripeKeeper {
    private static final Logger log = LoggerFactory.getLogger(StripeKeeper.class);
    /** A node that has not answered for so long is taken for lost; before, it may come back with all it had. */
    private static final Duration GONE = Duration.ofMinutes(10);

    /** Between surveys, while this node leads something. */
    private static final Duration MOST_PAUSE = Duration.ofMinutes(8);

    private static final Duration SCRUB = Duration.ofDays(1);

    /** Of one rebuild or scrub, so that other shards have their turn; it goes on where it was. */
    private static final Duration TURN = Duration.ofMinutes(5);

    /** Of moving log, so that a rebuild does not wait for long. */
    private static final Duration TIERING_TURN = Duration.ofSeconds(30);

    /** After log could not be moved. */
    private static final Duration REST = Duration.ofMinutes(1);

    private static final UUID NODE = new UUID(0, 0);

    private final ChunkNodes nodes;
    private final Supplier<Collection<ManagedShard>> shards;
    private final Supplier<Collection<ManagedShard>> active;
    private final Runnable sweep;
    private final Consumer<PossibleLoss> losses;

    private volatile Consumer<ScrubOps.Outcome> scrubOutcomes = outcome -> {};

    /** The groups whose rebuild is not to wait for its turn. */
    private final Set<UUID> urgent = ConcurrentHashMap.newKeySet();

    private final LongSupplier clockNanos;
    private final ThreadOwner threads;
    /** Since when nodes do not answer. Used by the worker alone. */
    private final Map<NodeId, Long> silentSince = new HashMap<>();

    private long lastSurveyNanos;
    /** Whether a turn ended before all log was moved. Used by the worker alone. */
    private boolean moreLog;

    private final Rhythm rebuilds = new Rhythm(Duration.ZERO, Duration.ofMinutes(1));
    private final Rhythm collections = new Rhythm(Duration.ofMinutes(10), Duration.ofMinutes(10));
    private final Rhythm fullPasses = new Rhythm(Duration.ZERO, Duration.ofMinutes(1));
    private final Rhythm sweeps = new Rhythm(Duration.ofMinutes(10), Duration.ofMinutes(10));
    /** By group. */
    private final Map<UUID, Long> restsUntil = new HashMap<>();

    private final Map<MetricRegistry, Kept> kept = new ConcurrentHashMap<>();
    /** Used by the scrubber alone. */
    private final Rhythm scrubs = new Rhythm(Duration.ofHours(1), SCRUB);

    /**
     * @param shards that are served here
     * @param active includes those of them that have objects
     * @param sweep removes chunks of shards that are no more, if that is for this node to do
     * @param losses takes the files that damage has destroyed
     */
    public StripeKeeper(
            ChunkNodes nodes,
            Supplier<Collection<ManagedShard>> shards,
            Supplier<Collection<ManagedShard>> active,
            Runnable sweep,
            Consumer<PossibleLoss> losses,
            ThreadOwner threads) {
        this(nodes, shards, active, sweep, losses, System::nanoTime, threads);
    }

    public StripeKeeper(
            ChunkNodes nodes,
            Supplier<Collection<ManagedShard>> shards,
            Supplier<Collection<ManagedShard>> active,
            Runnable sweep,
            Consumer<PossibleLoss> losses,
            LongSupplier clockNanos,
            ThreadOwner threads) {
        this.threads = threads;
        this.losses = losses;
        this.active = active;
        this.clockNanos = clockNanos;
        this.lastSurveyNanos = clockNanos.getAsLong();
        this.sweep = sweep;
        this.nodes = nodes;
        this.shards = shards;
    }

    /** Sets who is told what each scrub has left. */
    public void reportScrubsTo(Consumer<ScrubOps.Outcome> listener) {
        scrubOutcomes = listener;
    }

    /** Has a shard surveyed and rebuilt at the next check, instead of up to a minute later. */
    public void rebuildSoon(ManagedShard shard) {
        urgent.add(shard.descriptor().groupId());
    }

    /** Returns how many parts of its striped objects a shard's leader found missing at its last survey. */
    public static long missingParts(ManagedShard shard) {
        return StripeMetrics.missing(shard);
    }

    private interface Work {
        void on(ManagedShard shard, StripedStore store) throws IOException;
    }

    private void forEachLed(Collection<ManagedShard> among, Work work) {
        for (ManagedShard shard : among) {
            // objects are the primary's: a standby has none
            if (shard.status().leads() && !shard.shipping().standing().standby()) {
                tryOn(shard, work);
            }
        }
    }

    /** What fails is tried again, and keeps nothing else from being done. */
    private void tryOn(ManagedShard shard, Work work) {
        try {
            work.on(shard, new StripedStore(new ShardObjects(shard), nodes));
        } catch (IOException e) {
            log.warn(
                    "[{}] striped objects cannot be looked after now: {}",
                    shard.descriptor().shard(),
                    e.getMessage());
        } catch (RuntimeException e) {
            log.error(
                    "[{}] the look after striped objects failed",
                    shard.descriptor().shard(),
                    e);
        }
    }

    /** What is done again and again with each shard, a while after it was seen here first. */
    private final class Rhythm {
        private final long firstNanos;
        private final long everyNanos;
        private final Map<UUID, Long> next = new HashMap<>();

        Rhythm(Duration first, Duration every) {
            this.firstNanos = first.toNanos();
            this.everyNanos = every.toNanos();
        }

        boolean isDue(ManagedShard shard) {
            return isDue(shard.descriptor().groupId());
        }

        boolean isDue(UUID group) {
            long now = clockNanos.getAsLong();
            boolean due = now - next.computeIfAbsent(group, unseen -> now + firstNanos) >= 0;
            if (due) {
                next.put(group, now + everyNanos);
            }
            return due;
        }
    }

    /** Of a shard as it is open now, and ends with it. */
    private record Kept(StripeMetrics metrics, Turns turns) {}

    private Kept kept(ManagedShard shard) {
        return kept.computeIfAbsent(
                shard.metrics(),
                opened -> new Kept(
                        new StripeMetrics(shard),
                        new Turns(
                                new ShardObjects(
                                        shard, new DestroyedFiles(losses), outcome -> scrubOutcomes.accept(outcome)),
                                nodes,
                                BackgroundRead.STRIPE_SCRUB.bytesPerSecond())));
    }

    /** Rebuilds, collects and moves log, where that is due; again and again while there is more log to move than one turn allows. */
    public void keep() {
        do {
            moreLog = false;
            takeTurns();
        } while (moreLog);
    }

    private void takeTurns() {
        boolean all = fullPasses.isDue(NODE);
        if (all) {
            kept.keySet()
                    .retainAll(shards.get().stream().map(ManagedShard::metrics).collect(Collectors.toSet()));
        }
        forEachLed((all ? shards : active).get(), (shard, store) -> {
            boolean hasObjects = !shard.objects().equals(Listing.EMPTY);
            boolean isUrgent = urgent.remove(shard.descriptor().groupId());
            if (hasObjects && (rebuilds.isDue(shard) || isUrgent)) {
                tryOn(shard, this::rebuild);
            }
            if (collections.isDue(shard)) { // also where there are none any more
                store.collect();
            }
            if (hasObjects && !isResting(shard)) {
                tryOn(shard, this::tier);
            }
        });
        if (sweeps.isDue(NODE)) {
            sweep.run();
        }
    }

    /** Whether moving log failed a moment ago. */
    private boolean isResting(ManagedShard shard) {
        Long until = restsUntil.get(shard.descriptor().groupId());
        return until != null && clockNanos.getAsLong() - until < 0;
    }

    private void tier(ManagedShard shard, StripedStore store) throws IOException {
        restsUntil.put(shard.descriptor().groupId(), clockNanos.getAsLong() + REST.toNanos());
        moreLog |= new LogTiering(shard, store, BackgroundRead.LOG_TIERING.bytesPerSecond(), threads)
                .run(endOfTurn(shard, TIERING_TURN));
        restsUntil.remove(shard.descriptor().groupId());
    }

    private void rebuild(ManagedShard shard, StripedStore store) throws IOException {
        Survey survey = store.survey();
        Kept own = kept(shard);
        own.metrics.surveyed(survey);
        Rebuild.Plan plan =
                new Rebuild.Plan(gone(survey), Set.of(), BackgroundRead.STRIPE_REBUILD.bytesPerSecond(), true);
        Rebuild.Report report = own.turns.rebuild(survey, plan, endOfTurn(shard, TURN));
        own.metrics.rebuilt(report);
        if (report.seats() > 0) {
            log.info(
                    "[{}] chunks were rebuilt in {} places, {} bytes",
                    shard.descriptor().shard(),
                    report.seats(),
                    report.bytes());
        }
        report.left().forEach(line -> log.warn("[{}] {}", shard.descriptor().shard(), line));
        if (report.seats() > 0) { // not all of them were missing, where a node is emptied
            own.metrics.surveyed(store.survey());
        }
    }

    /** Nodes that no shard's survey has heard of for long; what was noted before a pause says nothing. */
    private Set<NodeId> gone(Survey survey) {
        long now = clockNanos.getAsLong();
        if (now - lastSurveyNanos > MOST_PAUSE.toNanos()) {
            silentSince.clear();
        }
        lastSurveyNanos = now;
        silentSince.keySet().removeAll(survey.held().keySet());
        survey.silent().keySet().forEach(node -> silentSince.putIfAbsent(node, now));
        return survey.silent().keySet().stream()
                .filter(node -> now - silentSince.get(node) >= GONE.toNanos())
                .collect(Collectors.toSet());
    }

    /** Gives each scrub a turn that is due or under way. */
    public void check() {
        forEachLed(active.get(), (shard, store) -> {
            if (!shard.objects().equals(Listing.EMPTY)) {
                scrub(shard, kept(shard));
            }
        });
    }

    private void scrub(ManagedShard shard, Kept own) throws IOException {
        if (own.turns.isScrubUnderWay() || scrubs.isDue(shard)) {
            own.turns.scrub(endOfTurn(shard, TURN), report -> {
                own.metrics.scrubbed(report);
                report.findings()
                        .forEach(line -> log.warn("[{}] {}", shard.descriptor().shard(), line));
            });
        }
    }

    /** Ends what takes long once it is somebody else's, or has had its turn. */
    private BooleanSupplier endOfTurn(ManagedShard shard, Duration turn) {
        long end = clockNanos.getAsLong() + turn.toNanos();
        return () -> threads.isStopped() || !shard.status().leads() || clockNanos.getAsLong() - end > 0;
    }
}
