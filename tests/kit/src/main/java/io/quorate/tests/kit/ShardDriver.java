package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.OwnedKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an application as a shard of one replica, for unit tests. It uses the state machine of a real replica, but no port, no background
 * thread and no real clock. Each call has taken effect when it returns, and the same calls always give the same LSNs and times.
 *
 * <pre>{@code
 * try (ShardDriver locks = ShardDriver.of(Locks::new)) {
 *     locks.apply("acquire printer ann 10");
 *     locks.restart();
 *     locks.advanceTime(Duration.ofSeconds(10));
 *     assertEquals("free", locks.query("printer"));
 * }
 * }</pre>
 *
 * <p>If the application throws at an entry, the call throws an exception that names the entry and has the application's as its cause. The
 * shard is then halted, as a replica would be, until {@link #restart(Supplier)} brings a build that can apply the entry.
 *
 * <p>After a split, the methods for time, checkpoints, restarts and upgrades act on all shards that came from this one. Those for the
 * requests and keys of a single shard throw; use {@link #route} or the drivers of the halves.
 *
 * <p>Close the driver: an own state has files in a temporary directory. Not thread-safe.
 */
@Stable
public final class ShardDriver implements AutoCloseable {
    /** The cluster time and the wall-clock time at which a new shard begins. */
    public static final Instant START = Instant.parse("2025-01-01T00:00:00Z");

    /** Ends a trim that never finishes, and timers that set each other without letting time pass. */
    static final int MOST_STEPS = 100_000;

    private static final Logger log = LoggerFactory.getLogger(ShardDriver.class);

    private final DrivenLeader leader;
    private final UnnamedKeys unnamedKeys;
    private final List<ShardDriver> halves = new ArrayList<>();
    private Supplier<? extends Application> build;
    private Optional<Throwable> halt = Optional.empty();
    private boolean split;
    private boolean defersTrims;
    private boolean closed;

    private ShardDriver(Supplier<? extends Application> build, DrivenReplica replica, UnnamedKeys unnamedKeys) {
        this.build = build;
        this.leader = new DrivenLeader(replica, START.toEpochMilli());
        this.unnamedKeys = unnamedKeys;
        unnamedKeys.watch(replica.namer());
        replica.reportFailuresTo(
                failure -> log.warn("[{}] a handler has failed", replica.site().shard(), failure));
    }

    /**
     * Opens an empty shard in memory, at the application's newest apply version. The shard has the application's name.
     *
     * @param application makes an instance, as a process does when it starts
     */
    public static ShardDriver of(Supplier<? extends Application> application) {
        return on(new MemoryStateStores(), Path.of("driver"), application);
    }

    /** Opens an empty shard in memory at an apply version that the application has, for a test of {@link #upgrade}. */
    public static ShardDriver of(Supplier<? extends Application> application, int applyVersion) {
        return open(new MemoryStateStores(), Path.of("driver"), application, Optional.of(applyVersion));
    }

    /** Opens an empty shard on a state store such as RocksDB, below an empty directory. The caller closes the factory after the driver. */
    public static ShardDriver on(
            StateStoreFactory stores, Path directory, Supplier<? extends Application> application) {
        return open(stores, directory, application, Optional.empty());
    }

    private static ShardDriver open(
            StateStoreFactory stores,
            Path directory,
            Supplier<? extends Application> build,
            Optional<Integer> version) {
        Application first = Objects.requireNonNull(build.get(), "the supplier returned null");
        int applyVersion = version.orElse(first.version());
        DrivenLeader.checkVersion(first, first.oldestVersion(), applyVersion);
        DrivenReplica.Site site =
                new DrivenReplica.Site(new ShardId(first.name()), stores, directory, UnaryOperator.identity());
        ShardDriver driver =
                new ShardDriver(build, new DrivenReplica(site, first, applyVersion, false), new UnnamedKeys());
        try {
            driver.leader.finishMigration();
            return driver;
        } catch (RuntimeException | Error e) {
            driver.close();
            throw e;
        }
    }

    /**
     * Appends a command as a client does. Whatever {@link Application#validate} throws rejects the command, as on a node.
     *
     * @return {@link Committed}, also for a refusal by {@code apply}; or {@link Rejected} if the command is invalid or names a key of
     *     another shard
     */
    public AppendOutcome append(Bytes command) {
        return append(LogRecord.sessionless(EntryKind.USER, command));
    }

    /** Appends a command with an idempotency key. A repeat gets the first outcome, and is not applied again. */
    public AppendOutcome append(Bytes command, IdempotencyKey key) {
        return append(LogRecord.sessionless(EntryKind.USER, command).keyedBy(key));
    }

    AppendOutcome append(LogRecord sent) {
        checkServing();
        return leader.submit(sent, record -> halting(() -> DrivenCursorKey.append(leader, record)));
    }

    /**
     * Appends a command, and returns the application's result, which may be a refusal.
     *
     * @throws IllegalArgumentException if the command was rejected; {@link #append(Bytes)} returns that as an outcome
     */
    public ApplyResult apply(Bytes command) {
        AppendOutcome outcome = append(command);
        if (outcome instanceof Rejected rejected) {
            throw new IllegalArgumentException("command " + GuardedApplication.describe(command) + " was rejected as "
                    + rejected.reason() + ": " + rejected.message());
        }
        return ((Committed) outcome).result();
    }

    /** Does the same for a command in UTF-8. */
    public ApplyResult apply(String command) {
        return apply(Bytes.utf8(command));
    }

    /**
     * Answers a query from the present state. What the application throws is passed on, and the shard goes on serving. A node's client
     * would get an {@code IllegalArgumentException} that names its class and message.
     *
     * @throws io.quorate.wal.log.ReadUnavailableException if the query names a key of another shard
     */
    public Bytes query(Bytes query) {
        checkServing();
        return Objects.requireNonNull(leader.replica().query(query), "the application answered null");
    }

    /** Does the same for a query and an answer in UTF-8. */
    public String query(String query) {
        return query(Bytes.utf8(query)).utf8();
    }

    /** Asks this shard or, if it was split, all shards that came from it, as {@code Router.queryAll} does. */
    public Map<ShardId, Bytes> queryAll(Bytes query) {
        Map<ShardId, Bytes> answers = new LinkedHashMap<>();
        serving().forEach(driver -> answers.put(driver.shard(), driver.query(query)));
        return Collections.unmodifiableMap(answers);
    }

    /** Returns a route to this shard that follows its splits, as a {@code Router} does: {@code TableClient.of(SCHEMA, driver.route())}. */
    public ShardSet route() {
        return new DrivenRoute(this);
    }

    /** Returns the same route for a caller that a node has authenticated under this name. Other calls to the driver are anonymous. */
    public ShardSet routeAs(String caller) {

        return new DrivenRoute(this, Optional.of(caller));
    }

    /**
     * Describes the requests to an application of tables, in this shard or its halves, that have used a routing key which they do not name.
     * They work in one shard, and a split would break them. The first is also logged, and up to 100 are kept.
     */
    public List<String> unnamedKeys() {
        return unnamedKeys.all();
    }

    /**
     * Delivers the messages that handlers of tables have sent, and those that follow from them, as nodes do by themselves. Call it on the
     * driver that was opened first: it reaches this shard or, if it was split, all shards that came from it.
     *
     * @return what keeps messages from being delivered, such as a receiver's older version; empty if none is left
     */
    public List<String> deliverMessages() {
        return new DrivenRoute(this).deliverMessages();
    }

    boolean isHalted() {
        return halt.isPresent();
    }

    Stream<ShardDriver> serving() {
        return split ? halves.stream().flatMap(ShardDriver::serving) : Stream.of(this);
    }

    /** Returns the same shards, after checking that each of them can take a step. */
    private List<ShardDriver> running() {
        serving().forEach(ShardDriver::checkServing);
        return serving().toList();
    }

    DrivenLeader leader() {
        return leader;
    }

    /** Returns the cluster time, which the next entry gets as its timestamp. Only the methods that advance it change it. After a split, it is the latest of the halves. */
    public Instant now() {
        return Instant.ofEpochMilli(
                serving().mapToLong(shard -> shard.leader.nowMillis()).max().orElseThrow());
    }

    /**
     * Lets time pass. Each timer fires at its due time, including those that other timers set on the way. A duration of zero fires the
     * timers that are due already, which {@link #append(Bytes)} never does.
     *
     * @return the timers that fired, in order
     * @throws IllegalStateException if timers keep setting timers that are due at once
     */
    public List<FiredTimer> advanceTime(Duration duration) {
        return running().stream()
                .flatMap(shard -> DriverTime.advance(shard, duration).stream())
                .sorted(Comparator.comparingLong(FiredTimer::timestampMillis))
                .toList();
    }

    /** Lets time pass without firing timers, as a busy leader may. The next command then comes before a timer that is overdue. */
    public void advanceTimeWithoutTimers(Duration duration) {
        running().forEach(shard -> shard.leader.moveTimeTo(DriverTime.after(shard, duration)));
    }

    /** Moves only the wall clock, as an outage or a correction of the leader's clock does. The duration may be negative. */
    public void moveWallClock(Duration duration) {
        running().forEach(shard -> shard.leader.moveWallClock(duration.toMillis()));
    }

    /** Returns the pending timers in the order in which they are due. One whose command names a key of another shard never fires. */
    public List<PendingTimer> timers() {
        return running().stream()
                .flatMap(shard -> shard.leader.ownTimers().stream())
                .sorted(Comparator.comparingLong(PendingTimer::dueMillis))
                .toList();
    }

    /**
     * Returns a copy of the application's keys and values.
     *
     * @throws IllegalStateException if the application keeps its own state
     */
    public NavigableMap<Bytes, Bytes> state() {
        checkServing();
        if (leader.replica().hasOwnState()) {
            throw new IllegalStateException("the application keeps its own state; read that with queries");
        }
        return Collections.unmodifiableNavigableMap(leader.replica().rows());
    }

    /** Writes a checkpoint, from which the next {@link #crash} starts. An own state is saved for it. */
    public void checkpoint() {
        running().forEach(shard -> shard.leader.replica().checkpoint(true));
    }

    /** Writes a checkpoint, and opens it with a new instance of the application. What the old one kept only in fields is lost. */
    public void restart() {
        serving().forEach(shard -> shard.restart(shard.build));
    }

    /** Restarts with another build of the application, as a deploy does. A halted shard writes no checkpoint, and tries its entry again. */
    public void restart(Supplier<? extends Application> newBuild) {
        Objects.requireNonNull(newBuild, "newBuild");
        serving().filter(shard -> !shard.isHalted()).forEach(ShardDriver::checkpoint);
        serving().forEach(shard -> shard.build = newBuild);
        crash();
    }

    /** Opens the last checkpoint with a new instance of the application, and applies the later entries again. */
    public void crash() {
        serving().forEach(shard -> {
            shard.checkOpen();
            shard.halt = Optional.empty();
            shard.run(() -> shard.leader.recover(unnamedKeys.watch(shard.build.get())));
        });
    }

    /** Returns the apply version that is in force. After a split, it is the lowest of the halves. */
    public int applyVersion() {
        return Collections.min(
                running().stream().map(shard -> shard.leader.applyVersion()).toList());
    }

    /** Raises the apply version to one that the build has, or refuses to, as {@code quorate shards upgrade} does, and migrates to the end. */
    public void upgrade(int applyVersion) {
        beginUpgrade(applyVersion);
        running().forEach(shard -> shard.run(shard.leader::finishMigration));
    }

    /** Only raises the apply version, so that a test can put commands, crashes and splits between the calls of {@link #migrateStep}. */
    public void beginUpgrade(int applyVersion) {
        running().forEach(shard -> shard.leader.checkRaise(shard.applyVersion(), applyVersion));
        running().forEach(shard -> shard.run(() -> shard.leader.commitOwn(DrivenLeader.raise(applyVersion))));
    }

    /** Takes one step of an unfinished {@linkplain Application#migrate migration}, and returns true if more are due. */
    public boolean migrateStep() {
        boolean more = false;
        for (ShardDriver shard : running()) {
            more |= shard.halting(shard.leader::migrateStep);
        }
        return more;
    }

    /** Returns the name by which routes know this shard. */
    public ShardId shard() {
        return leader.replica().site().shard();
    }

    /** Returns false if a split or a trim has given the key to another shard. */
    public boolean owns(Bytes key) {
        checkServing();
        return leader.replica().machine().ownedKeys().owns(key);
    }

    /** Splits the shard by ranges into {@code NAME-a} and {@code NAME-b}. The boundary is the first key of the second half. */
    public List<ShardDriver> splitAt(String boundary) {
        return split(DriverSplits.at(shard(), boundary));
    }

    /** Splits the shard by the hashes of its keys into {@code NAME-a} and {@code NAME-b}. */
    public List<ShardDriver> split() {
        return split(DriverSplits.byHash(shard(), leader.replica().machine().ownedKeys()));
    }

    /**
     * Splits the shard, as {@code quorate shards split} does. Each half gets a copy of the state and its share of the timers, and is
     * trimmed to the end if the application can trim, but see {@link #deferTrims}. The halves have their own clocks from then on. This driver takes no more requests, and
     * closing it closes them.
     *
     * @param division sends every key to one of two new shards
     * @return the halves, in the order of {@link Route#shards}
     */
    public List<ShardDriver> split(Route division) {
        checkServing();
        DriverSplits.check(shard(), division);
        List<ShardDriver> made =
                division.shards().stream().map(name -> openHalf(name, division)).toList();
        split = true;
        leader.wakeWatches();
        return made;
    }

    private ShardDriver openHalf(ShardId name, Route division) {
        ShardDriver half = new ShardDriver(
                build,
                new DrivenReplica(leader.replica().site().of(name), build.get(), applyVersion(), true),
                unnamedKeys);
        halves.add(half);
        leader.copyTo(half.leader);
        half.leader.commitOwn(half.leader.promotion(division));
        half.defersTrims = defersTrims;
        if (!defersTrims) {
            half.finishTrim();
        }
        return half;
    }

    /** Makes the halves of later splits keep all rows until {@link #finishTrim}, as those on a node do for a while. */
    public void deferTrims() {
        serving().forEach(shard -> shard.defersTrims = true);
    }

    /** Runs the deferred trim of this half or, if this shard was split, of all shards that came from it. */
    public void finishTrim() {
        running().forEach(DriverTrims::finish);
    }

    /**
     * Drops the data of the keys that a route sends to other shards, as {@code quorate shards trim} does, and returns at the end.
     *
     * @param route knows this shard as {@link #shard}
     * @throws IllegalStateException if the application has no trim at the apply version in force, or if its trim does not end
     */
    public void trim(Route route) {
        DriverTrims.assign(this, KeysCommand.Operation.ASSIGN, route);
    }

    /** Takes the keys of a route, as {@code quorate shards claim} does. Returns false, and changes nothing, if it has data of others. */
    public boolean claim(Route route) {
        DriverTrims.assign(this, KeysCommand.Operation.CLAIM, route);
        OwnedKeys keys = leader.replica().machine().ownedKeys();
        return keys.missingRule(shard(), List.of(route)).isEmpty();
    }

    void run(Runnable step) {
        halting(() -> {
            step.run();
            return this;
        });
    }

    /** A batch that has failed may be half applied, so the state machine must not be used after it. */
    <T> T halting(Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException | Error e) {
            halt = Optional.of(e);
            throw e;
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the driver of shard " + shard() + " is closed");
        }
        if (split) {
            throw new IllegalStateException(
                    "shard " + shard() + " was split; use route() or the drivers of its halves");
        }
    }

    void checkServing() {
        checkOpen();
        halt.ifPresent(cause -> {
            throw new IllegalStateException(
                    "shard " + shard() + " is halted until it restarts: " + cause.getMessage(), cause);
        });
    }

    /** Closes the shard and its halves, and deletes the files of an own state. A second call does nothing. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            halves.forEach(ShardDriver::close);
            leader.close();
        }
    }
}
