package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a follower drop the entries that it has not applied yet from its heap. Ratis creates a transaction context for each entry that it
 * receives, and keeps it with the payload until the entry is applied, whatever the size of the log cache. A follower that applies slowly
 * or has halted would exhaust the heap, and the entries that a snapshot covers would never be released.
 *
 * <p>Quorate stores nothing in a follower's contexts, so their map is replaced by one that stays empty. Ratis then creates the context
 * again from the log, as it does after a restart. It keeps the contexts of a leader's own requests elsewhere.
 */
public final class FollowerTransactions {
    private static final Logger log = LoggerFactory.getLogger(FollowerTransactions.class);
    private static final PrivateMember MANAGER =
            PrivateMember.field("TransactionManager", "RaftServerImpl", "transactionManager");
    private static final PrivateMember CONTEXTS =
            PrivateMember.field("ConcurrentMap", "TransactionManager", "contexts");

    static final List<Requirement> REQUIRED = List.of(MANAGER, CONTEXTS);

    private static final class AlwaysEmpty<K, V> extends ConcurrentHashMap<K, V> {
        private static final long serialVersionUID = 1;

        @Override
        public V computeIfAbsent(K key, Function<? super K, ? extends V> create) {
            return create.apply(key);
        }
    }

    private FollowerTransactions() {}

    /** Must be called before the group starts. It only warns if an application's own server runs a Ratis without these fields. */
    public static void stopRetaining(RaftServer.Division division) {
        if (MANAGER.belongsTo(division) && CONTEXTS.missing().isEmpty()) {
            CONTEXTS.set(MANAGER.get(division), new AlwaysEmpty<>());
        } else {
            log.warn("this version of Ratis may keep all unapplied entries on the heap");
        }
    }
}
