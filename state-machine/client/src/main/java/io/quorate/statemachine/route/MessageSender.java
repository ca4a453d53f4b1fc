package io.quorate.statemachine.route;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.OwnedKeys;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** An application whose state holds commands for other shards of its route, as one of tables does. Its leader, or the test kit, runs a courier. */
public interface MessageSender {
    /** How a courier reaches the shards. No method blocks, and the host takes another step after a future has completed. Any thread may call those that return one. */
    interface Network {
        /**
         * Returns the {@linkplain MessageSender#decodeKeys encoded keys} of each shard that the sender can reach; empty while that is unknown.
         *
         * @param routed true if the state has been one of several shards, so that it must not take all keys for its own while it has no route
         */
        Optional<Map<ShardId, Bytes>> receivers(boolean routed);

        /** Says that a receiver has not taken a message, so that the host reads the route again. */
        void refreshReceivers();

        /** Asks the sender's state. Its synchronous standbys have all that the answer shows. */
        CompletableFuture<QueryResult> read(Bytes query);

        CompletableFuture<AppendOutcome> append(ShardId shard, Bytes command);

        /** Asks a shard linearizably. */
        CompletableFuture<QueryResult> query(ShardId shard, Bytes query);

        /** Returns true if the sender has feature level 13, from which shards count and keep their messages. */
        boolean counts();

        long wallClockMillis();

        /** Returns the id of the first timeline of a shard's log; empty if the shard is below feature level 13. */
        CompletableFuture<Optional<UUID>> logOf(ShardId shard);

        /** Returns the last entry that all standbys of a shard have; empty if it has none. */
        CompletableFuture<Optional<Lsn>> confirmedByStandbys(ShardId shard);

        /** Returns how large each of the sender's two journals may be, so that they fit on the nodes of its members. */
        default long journalLimitBytes() {
            return Long.MAX_VALUE;
        }

        /** Makes a possible loss known to the operator. A repeat changes nothing. */
        CompletableFuture<Void> reportLoss(UUID id, String description);
    }

    /** Delivers the messages of one shard. Any number of couriers may run for it, and each may be dropped at any time. Not thread-safe. */
    interface Courier {
        /** The shortest pause after a failure. A shorter one means that work is left. */
        long RETRY_MILLIS = 100;

        /**
         * Does what is due.
         *
         * @param applied the last entry of the sender's state
         * @return the pause until the next step, unless an entry is applied or a future completes first
         */
        long step(long nowMillis, Lsn applied);

        /** Returns true if the shard is known to have sent a message at some time. */
        boolean hasSent();

        /** Returns how many messages it has delivered and deleted. */
        long delivered();

        /** Describes what keeps messages from each receiver that does not take them. */
        List<String> obstacles();

        /** Names the requests that have sent most of the pending messages, or whose handlers are slow. */
        List<String> causes();

        /** Returns the names of the requests of which the shard keeps refused messages, the most frequent first. */
        List<String> refusedRequests();
    }

    Courier courier(ShardId sender, Network network);

    /** Returns the id of the possible loss that reports a loss of messages. */
    static String lossId(UUID loss) {
        return "messages-"
                + HexFormat.of().toHexDigits(loss.getMostSignificantBits()).substring(4);
    }

    /** One shard's undelivered messages, as its host reads them for an operator. Each method blocks. */
    interface UndeliveredQueue {
        /** Returns true if the shard declares messages, or has ever sent or received one. */
        boolean isInUse();

        /** Returns true if it has sent messages, and has never had several receivers. */
        boolean hasSentOnlyToItself();

        /** Returns the command that erases the routing keys of the last messages from the shard's counts, if these have any. */
        Optional<Bytes> erasureOfRoutingKeys();

        /** Returns true if an export may put the query to a snapshot, because it reads one bounded page and runs no handler. */
        boolean isExportQuery(Bytes query);

        /** Returns the command that holds the shard's incoming messages for some time, or releases them if that is 0. */
        Bytes holdCommand(UUID id, long millis);

        /** Returns the messages in the order of their positions, and reads them page by page. */
        Iterator<Pending> pending();

        /** A message in its sender's queue. */
        record Pending(Bytes position, Bytes routingKey, Supplier<String> json) {}
    }

    /** @param query asks the shard's state */
    UndeliveredQueue queue(UnaryOperator<Bytes> query);

    /** Returns true if the shard keeps delivered messages, in case it or a peer goes back. The function may block. */
    boolean hasJournals(UnaryOperator<Bytes> query);

    /** Deletes those messages, with as many commands as that takes. The function may block. */
    void discardJournals(UnaryOperator<Bytes> commit);

    /**
     * Returns the test for the keys of a receiver. Their encoding may be logged and stored.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static Predicate<Bytes> decodeKeys(Bytes encoded) {
        try {
            return OwnedKeys.decode(encoded)::owns;
        } catch (CorruptFormatException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns true if two receivers share keys, as a shard does with its halves. Both encodings must be well formed. */
    static boolean overlap(Bytes keys, Bytes others) {
        return keys.equals(others) || OwnedKeys.decode(keys).overlaps(OwnedKeys.decode(others));
    }
}
