package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.shard.period.Bookmark;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.apply.Confirmations;
import io.quorate.statemachine.store.apply.StatePins;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.FairPool;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.engine.Work;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReplicaProblem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One opening of a replica with data, and what comparisons have found about it. Thread-safe. */
final class ComparedReplica {
    private static final Logger log = LoggerFactory.getLogger(ComparedReplica.class);

    /** This is longer than two rounds of {@link OutcomeExchange}. It passes only if the leader is gone. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(5);

    final ManagedShard shard;
    final UUID group;
    final ReplicaHealth health;
    final StatePins pins;
    final ComparisonSchedule schedule;

    /** The key at which the next background comparison begins. */
    final Bookmark bookmark;

    /** Present for a shard without a leader. */
    final Optional<MultiMasterGroup> multiMaster;

    /** Runs the scans of an own state, which call the application. */
    final Executor ownScans;

    /** Gives the part of a key's value that replicas must agree on. It is set before the first comparison. */
    volatile BinaryOperator<Bytes> comparedValues = (key, value) -> value;

    private final ReplicaComparisons.Host host;

    /** An empty file that exists while the states differ and no majority tells which is right. */
    private final Path disputeFile;

    private final AtomicBoolean settingAside = new AtomicBoolean();
    private volatile Optional<String> stopped = Optional.empty();
    private volatile boolean disputed;
    private volatile Optional<OutcomeCheck> outcomes = Optional.empty();

    /** The replicas have agreed on all keys below this one since the last dispute. */
    private volatile Bytes agreedBelow = Bytes.EMPTY;

    private volatile Optional<ReplicaProblem> logWarning = Optional.empty();

    ComparedReplica(
            ManagedShard shard,
            ReplicaHealth health,
            StatePins pins,
            Optional<MultiMasterGroup> multiMaster,
            ReplicaComparisons.Host host,
            Periods periods) {
        this.schedule = new ComparisonSchedule(periods, System.nanoTime());
        this.shard = shard;
        this.group = shard.descriptor().groupId();
        this.health = health;
        this.pins = pins;
        this.multiMaster = multiMaster;
        this.host = host;
        this.ownScans = FairPool.lane(host.background(), Work.of("a digest", name(), Work.Pace.STEADY), 1);
        this.disputeFile = ReplicaComparisons.disputeFile(host.directory(), group);
        this.bookmark = new Bookmark(ReplicaComparisons.bookmarkFile(host.directory(), group));
        this.disputed = Files.exists(disputeFile);

        showWarning();
    }

    /** Sets what compares this replica's outcomes with the acknowledged ones. */
    void checkOutcomesWith(OutcomeCheck check) {
        outcomes = Optional.of(check);
    }

    /** A replica whose outcomes are about to be found wrong must not help to outvote the one that answered. Blocks for a few seconds at most. */
    void requireConfirmed(long lsn) {
        if (outcomes.isPresent() && !Confirmations.await(outcomes.get(), lsn, CONFIRMATION_TIMEOUT)) {
            throw new IllegalStateException("its outcomes are not the acknowledged ones");
        }
    }

    ShardId name() {
        return shard.descriptor().shard();
    }

    boolean isServed() {
        return host.shards().find(name()).orElse(null) == shard;
    }

    boolean isStopped() {
        return stopped.isPresent();
    }

    boolean isDisputed() {
        return disputed;
    }

    /** Refuses writes at once, and has the replica set aside. Does not block. */
    void stop(String finding) {
        if (stopped.isEmpty()) {
            String reason =
                    SetAsideReplica.DIFFERS + finding + ". To rebuild it, run 'quorate peers remove " + name() + " "
                            + host.self().node() + "' and then 'quorate peers add " + name() + " "
                            + host.addresses().addressOf(host.self(), "HOST:PORT") + "'";
            stopped = Optional.of(reason);
            health.refuse(new ReplicaProblem(ReplicaProblem.Kind.DIVERGED, reason));
            log.error("[{}/{}] {}", host.self(), name(), reason);
        }
        setAsideIfStopped();
    }

    /** Called regularly, because an attempt can fail on a full disk. */
    void setAsideIfStopped() {
        if (isStopped() && settingAside.compareAndSet(false, true)) {
            host.background().execute(() -> {
                try {
                    if (isServed()) {
                        host.setAside().run(shard.descriptor(), stopped.orElseThrow());
                    }
                } catch (IOException | RuntimeException e) {
                    log.warn("[{}/{}] cannot be set aside yet: {}", host.self(), name(), e.toString());
                } finally {
                    settingAside.set(false);
                }
            });
        }
    }

    void dispute() throws IOException {
        agreedBelow = Bytes.EMPTY;
        setDisputed(true);
    }

    /**
     * Notes that the replicas agree on a range of keys. A dispute ends only when such ranges have covered the whole state since.
     *
     * @param end empty if the range reaches the end of the state
     */
    void agreed(Bytes from, Optional<Bytes> end) throws IOException {
        if (from.compareTo(agreedBelow) > 0) {
            return;
        }
        if (end.isEmpty()) {
            setDisputed(false);
        } else if (end.get().compareTo(agreedBelow) > 0) {
            agreedBelow = end.get();
        }
    }

    private void setDisputed(boolean now) throws IOException {
        if (now == disputed) {
            return;
        }
        disputed = now;
        showWarning();
        if (now) {
            log.error("[{}/{}] {}", host.self(), name(), disputeText());
            DurableFiles.writeAtomically(disputeFile, ByteBuffer.allocate(0));
        } else {
            Files.deleteIfExists(disputeFile);
        }
    }

    void warnOfLog(Optional<ReplicaProblem> warning) {
        if (!warning.equals(logWarning)) {
            warning.ifPresent(its -> log.warn("[{}/{}] {}", host.self(), name(), its.text()));
            logWarning = warning;
            showWarning();
        }
    }

    private synchronized void showWarning() {
        health.notice(
                disputed ? Optional.of(new ReplicaProblem(ReplicaProblem.Kind.DISPUTED, disputeText())) : logWarning);
    }

    private String disputeText() {
        return ReplicaComparisons.DISPUTED + " and no majority agrees; run 'quorate verify " + name() + "'";
    }
}
