package io.quorate.tests.simulation.replication;

import io.quorate.gossip.conflict.KeyQueries;
import io.quorate.gossip.conflict.KeyedState;
import io.quorate.gossip.conflict.MemoryKeyStore;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.VersionVector;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The keyed state of a replica, with the writes that it holds. */
final class ReplicaState {
    final MemoryKeyStore store;
    final KeyedState rules;
    VersionVector applied;

    private final ConflictPolicy policy;
    private VersionVector stable = VersionVector.EMPTY;

    ReplicaState(ConflictPolicy policy) {
        this(policy, new MemoryKeyStore(), VersionVector.EMPTY);
    }

    private ReplicaState(ConflictPolicy policy, MemoryKeyStore store, VersionVector applied) {
        this.policy = policy;
        this.store = store;
        this.applied = applied;
        this.rules = new KeyedState(policy, Optional.empty(), store);
    }

    /** Returns what a checkpoint of this state restores. It also keeps the frontier, which must hold wherever the checkpoint goes. */
    ReplicaState copy() {
        ReplicaState copy = new ReplicaState(policy, store.copy(), applied);
        copy.stable = stable;
        return copy;
    }

    /** @param mayBeLate its writer may have forgotten writes that it had reported */
    void apply(WriteBatch batch, boolean mayBeLate) {
        RuleViolation.check(
                batch.first() == applied.get(batch.origin()) + 1 && applied.covers(batch.seen()),
                GossipRule.ONCE_IN_CAUSAL_ORDER,
                () -> batch + " has seen " + batch.seen() + ", and comes after " + applied);
        RuleViolation.check(
                mayBeLate || batch.seen().with(batch.lastDot()).covers(stable),
                GossipRule.STABLE_IS_FINAL,
                () -> batch + " has seen only " + batch.seen() + " of the stable " + stable);
        for (int i = 0; i < batch.writes().size(); i++) {
            rules.apply(store, batch.dot(i), batch.seen(), batch.writes().get(i));
        }
        rules.finishBatch(store);
        applied = applied.with(batch.lastDot());
    }

    /** Collects tombstones, and returns whether there were any. */
    boolean collect(VersionVector frontier, long nowMillis) {
        stable = stable.join(frontier);
        return rules.collect(store, frontier, 10_000, nowMillis) > 0;
    }

    Optional<KeyState> get(Bytes key) {
        return ((MergeResult.Found)
                        new KeyQueries(policy, Optional.empty()).query(store, applied, new MergeQuery.Get(key)))
                .state();
    }

    boolean suspects(Bytes key) {
        return rules.suspects().unreported(store).stream()
                .anyMatch(suspect -> suspect.key().equals(key));
    }

    Map<Bytes, Bytes> liveRows() {
        Map<Bytes, Bytes> rows = new TreeMap<>();
        KeyQueries.visitLive(store, Bytes.EMPTY, (key, value) -> {
            rows.put(key, value);
            return true;
        });
        return rows;
    }
}
