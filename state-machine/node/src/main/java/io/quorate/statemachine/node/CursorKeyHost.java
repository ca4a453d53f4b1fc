package io.quorate.statemachine.node;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.SealsCursors;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Is the host of {@link SealsCursors} on a node. It fetches the cluster's key as soon as a replica may need it, and logs it in each shard that
 * this node leads and whose commands need it. It looks only at replicas that are active, and one periodic duty does all the work.
 */
final class CursorKeyHost {
    private static final Logger log = LoggerFactory.getLogger(CursorKeyHost.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ClusterCursorKey key;
    private final Set<ManagedShard> due = new HashSet<>();

    /** The LSN at which each replica was last asked. A query is activity too, and must not keep a replica from becoming idle. */
    private final Map<ManagedShard, Long> askedAt = new WeakHashMap<>();

    CursorKeyHost(ClusterCursorKey key) {
        this.key = key;
    }

    /** Gives the key to a new instance of an application. */
    void supply(Application instance) {
        if (instance instanceof SealsCursors application) {
            application.useCursorKey(key);
        }
    }

    void poll(ModuleContext node) {
        due.addAll(node.shards().served().changed(this));
        due.removeIf(replica -> isSettled(node, replica));
    }

    private boolean isSettled(ModuleContext node, ManagedShard replica) {
        if (replica.ordering() != Ordering.TOTAL
                || !node.shards().served().serves(replica)
                || !(replica.hostedApplication().instance() instanceof SealsCursors application)
                || replica.hostedApplication().featureLevel() < VersionSupport.SAFE_DEFAULTS) {
            return true;
        }
        return key.confirm(true) && (!replica.hostedApplication().leads() || logKey(replica, application));
    }

    private boolean logKey(ManagedShard replica, SealsCursors application) {
        Optional<Bytes> query = application.queryForMissingKey();
        Long applied = replica.status().applied().value();
        if (query.isEmpty() || applied.equals(askedAt.get(replica))) {
            return true;
        }
        try {
            boolean done = replica.query(query.get(), ReadConsistency.EVENTUAL, TIMEOUT)
                            .get()
                            .value()
                            .isEmpty()
                    || append(replica, application).get() instanceof AppendOutcome.Committed;
            if (done) {
                askedAt.put(replica, applied);
            }
            return done;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            log.debug(
                    "[{}] the key for cursors is logged later",
                    replica.descriptor().shard(),
                    e);
            return false;
        }
    }

    private CompletableFuture<AppendOutcome> append(ManagedShard replica, SealsCursors application) {
        LogRecord record = LogRecord.sessionless(
                EntryKind.USER, application.commandToLogKey().orElseThrow());
        return replica.append(record, WriteConcern.MAJORITY, TIMEOUT);
    }
}
