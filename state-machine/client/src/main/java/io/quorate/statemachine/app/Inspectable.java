package io.quorate.statemachine.app;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** What an {@link Application} that knows the meaning of its rows, as one of tables does, can tell its node and the test kit. */
public interface Inspectable {
    /**
     * The pending events of one outbox.
     *
     * @param more true if the count has stopped at its limit
     * @param oldestMillis a wall-clock time by which the oldest was emitted; empty if there is none, or if that is unknown
     * @param setAside the events that wait for an operator
     * @param fullPercent how much of its limit the outbox has used
     */
    record Backlog(
            String outbox, long events, boolean more, Optional<Long> oldestMillis, long setAside, int fullPercent) {
        public Optional<Long> ageSeconds(long nowMillis) {
            return oldestMillis.map(millis -> Math.max(0, nowMillis - millis) / 1000);
        }
    }

    /**
     * The messages that a shard has yet to deliver, and those that its handlers have refused.
     *
     * @param inUse true if the shard declares messages, or has ever sent or received one
     * @param oldestMillis the wall-clock time at which the oldest pending one was sent
     * @param refused below feature level 13, counted only up to 10,000
     */
    record MessageCounts(boolean inUse, long pending, Optional<Long> oldestMillis, long refused) {
        public long ageSeconds(long nowMillis) {
            return Math.max(0, nowMillis - oldestMillis.orElse(nowMillis)) / 1000;
        }
    }

    /**
     * What waits for an operator in a state: a backlog for each outbox, the unique indexes that duplicates keep unready, and messages.
     *
     * @param badRow describes a stored row that this build cannot find, read or upgrade
     * @param partial true if a further call would check more rows of the same state
     */
    record Report(
            List<Backlog> backlogs,
            List<String> blockedIndexes,
            MessageCounts messages,
            Optional<String> badRow,
            boolean partial) {}

    /** Returns true if a row holds only the words of a refusal, which may differ between builds. No write may depend on its value. */
    default boolean isWording(Bytes key) {
        return false;
    }

    /** Returns a function from a key and its value to the bytes that all replicas of an application must agree on. */
    static BinaryOperator<Bytes> comparedValues(Application application) {
        return application instanceof Inspectable inspectable
                ? (key, value) -> inspectable.isWording(key) ? Bytes.EMPTY : value
                : (key, value) -> value;
    }

    /** Returns true if an application gets the names of its callers, in its records and before its queries. */
    static boolean knowsCallers(Application application) {
        return application instanceof Inspectable;
    }

    /** Returns what the leader validates and logs in place of a client's command. It must be deterministic, and give the sender no further right. */
    default Bytes commandToLog(Bytes command, LogVersions versions) {
        return command;
    }

    /** Returns a client's command with the payload of {@link #commandToLog}. */
    static LogRecord recordToLog(Application application, LogRecord sent, LogVersions versions) {
        Bytes command = application instanceof Inspectable tables
                ? tables.commandToLog(sent.payload(), versions)
                : sent.payload();
        return command.equals(sent.payload()) ? sent : sent.withPayload(command);
    }

    /** Is called in place of {@code apply} for an entry that an operator has skipped, from feature level 13 on. It runs no handler. */
    default void skipped(LogEntry entry, StateTransaction transaction) {}

    /** Tells queries the distance between the revision and the LSN of the shard's next entry, which changes when the shard goes back. */
    default void useRenumbering(LongSupplier distance) {}

    /** From now on, reports each call of a handler. */
    default void reportRequestsTo(RequestObserver observer) {}

    /** Returns the name of a command or query that the application declares; empty for any other bytes. */
    default Optional<String> nameForMetrics(Bytes request) {
        return Optional.empty();
    }

    /** Returns the code in the text of a refusal, if it has one. It must not throw. */
    default Optional<String> codeOfRefusal(Bytes refusal) {
        return Optional.empty();
    }

    /** Reads a bounded part of the state, under the rules of {@link Application#query}. */
    Report inspect(StateView view);

    /** Returns a code if the answer to a query is a refusal, and nothing else of its text. */
    default Optional<String> refusalOfQuery(Bytes query, Bytes answer) {
        return Optional.empty();
    }

    /** Says why this build cannot work with a state at all. A replica asks when it opens the state, and then halts. It must read little. */
    default Optional<String> incompatibility(StateView view) {
        return Optional.empty();
    }

    /**
     * Says why a shard must not go from one apply version to a later one yet, in a sentence for each cause. The leader asks before it logs that.
     *
     * @param timers passes the id and the command of each pending timer to its argument
     */
    default List<String> upgradeObjections(
            int from, int to, StateView view, Consumer<BiConsumer<Bytes, Bytes>> timers) {
        return List.of();
    }

    /**
     * From now on, describes each request that uses a routing key which it has not named, and would so be refused or misread after a split.
     * The listener runs on the request's thread, and no result depends on it.
     */
    void reportUnnamedKeysTo(Consumer<String> listener);
}
