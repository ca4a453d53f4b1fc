package io.quorate.statemachine.app;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * The user's side of a shard. The same instance serves one replica of one shard.
 *
 * <p>Contract of {@link #apply}: a function of the entry and of what the transaction shows, and of nothing else: no clock (use
 * {@link LogEntry#timestampMillis()}), no randomness (use {@link LogEntry#random()}), no field that survives the call, no
 * iteration order of a hash map in a result. The test kit checks this.
 */
@Stable
public interface Application {
    /** Name that shards ask for, for example {@code kv}: lower-case letters, digits and dashes. */
    String name();

    /**
     * Newest version of the apply function that this build has, from 1. Entries are applied by the version that the shard's log
     * agreed on, the same on every replica: {@link StateTransaction#applyVersion}.
     */
    default int version() {
        return 1;
    }

    /**
     * Returns the oldest version of the apply function that this build still has; by default {@link #version}. To change {@link #apply}
     * while the cluster serves, raise {@link #version} and leave this as it was, keep the old behaviour for the old version, restart the
     * nodes one by one, and run {@code quorate shards upgrade}.
     *
     * <p>A later build may raise this once {@code quorate status} lists nothing that needs the old version, in the clusters of standbys
     * too. Restoring a backup or a point of an archive from before the upgrade needs a build that has the old version. A replica that needs
     * a dropped version continues from another member's later checkpoint, or halts and keeps its data.
     */
    default int oldestVersion() {
        return version();
    }

    /**
     * Applies one entry. Called by one thread at a time, in LSN order.
     *
     * <p>Each entry takes effect once. The call for it comes again where its effect was lost or dropped: after a restart, and, to the same
     * instance, when an entry soon behind it fails.
     *
     * @return the answer; for {@link ApplyResult#refusal} the transaction's writes are dropped and the entry keeps its LSN
     * @throws RuntimeException for a bug or for broken data: this replica then stops at this LSN and says so; others go on
     */
    ApplyResult apply(LogEntry entry, StateTransaction transaction);

    /**
     * Names the keys that {@link #apply} will probably read for a command. A replica fetches those of a whole batch at once, so that apply does
     * not wait for the disk one key at a time.
     *
     * <p>This is only a hint: missing keys, needless keys and exceptions never change a result. The thread that applies calls it ahead of
     * {@link #apply}, with any bytes, and may skip it. It must be quick, and must have no effect.
     */
    default List<Bytes> keysToRead(Bytes command) {
        return List.of();
    }

    /**
     * Whether an entry with this result took effect. Subscriptions leave out entries that did not. It is not called for a refusal, which
     * never takes effect. Override it if {@link #apply} reports failures such as a failed condition in an ordinary result. It must be a
     * function of the result alone.
     */
    default boolean tookEffect(ApplyResult result) {
        return true;
    }

    /**
     * Whether {@link #apply} calls {@link ApplyContext#wallClockMillis}. A leader then logs its clock before a command whenever that has
     * moved against cluster time, which takes an LSN. Any thread may call this.
     */
    default boolean usesWallClock() {
        return false;
    }

    /**
     * Whether a command can only make the state smaller. A leader takes such commands while its disk is below the reserve. Any thread may
     * call this, with any bytes; an exception counts as false.
     */
    default boolean freesSpace(Bytes command) {
        return false;
    }

    /**
     * Checks a client's command on the leader, before it is logged. A rejected command takes no LSN, and its append ends with the reason
     * {@link io.quorate.wal.log.RejectReason#INVALID}. The shard's other writes wait for it, so it must be quick. It may be called concurrently.
     *
     * <p>It is not called in replay, on a standby or for a timer, and another build may have logged a command that this one rejects.
     * {@link #apply} must therefore still refuse a bad command.
     *
     * @param applyVersion the version that is in force on the leader
     * @throws IllegalArgumentException rejects the command; its message goes to the client. Any other exception is logged, and rejects it too
     */
    default void validate(Bytes command, int applyVersion) {}

    /**
     * Names every key that a command reads or writes, as clients give them to the route. After a split, the leader rejects a command with
     * {@link io.quorate.wal.log.RejectReason#WRONG_SHARD} unless its shard owns them all. Such a command takes no LSN, and the repeat of
     * one that was applied keeps its result. A timer with such a command stays pending, and {@code quorate status} warns of it.
     *
     * <p>Only the leader calls this, under the rules of {@link #validate}, so adding or changing it needs no new {@link #version}. A shard
     * owns every key until it is split, trimmed, or claims those of its route; clients check the route itself with {@code Router.atAll}.
     *
     * @return no keys for a command that any shard may take
     * @throws IllegalArgumentException rejects the command as {@link #validate} does
     */
    default List<Bytes> routingKeysOfCommand(Bytes command) {
        return List.of();
    }

    /**
     * Names every key that a query reads, as {@link #routingKeysOfCommand} does for a command. A replica refuses the query unless its shard
     * owns them all in the state that it would read. Many threads call this at once.
     *
     * @throws IllegalArgumentException if the query is malformed; its message goes to the client
     */
    default List<Bytes> routingKeysOfQuery(Bytes query) {
        return List.of();
    }

    /**
     * Returns the first apply version that has {@link #trim}, or empty if the shard cannot be split. A build that adds it to a
     * running application raises {@link #version}, and returns that number from then on.
     */
    default OptionalInt trimsSinceVersion() {
        return OptionalInt.empty();
    }

    /**
     * Drops data and timers that belong to other shards, after a split or on {@code quorate shards trim}. Each call applies an entry of the
     * log, under the contract of {@link #apply}. Writes wait for it, so a large state drops a part in each call. A trim may begin again at
     * any time, and with other keys. An own state implements {@code OwnState.trim} instead.
     *
     * @param entry gives the LSN, the time and randomness; its payload is not a command
     * @param keeps tells whether a key, as clients give it to the route, stays in this shard
     * @param from what the previous call returned; no bytes in the first call
     * @return where the next call continues, or empty at the end
     */
    default Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction transaction) {
        throw new UnsupportedOperationException("trimsSinceVersion is implemented, but trim is not");
    }

    /**
     * Returns the first apply version that has {@link #migrate}, or empty if a raise of the version leaves the stored data as it is. A build
     * that adds it to a running application raises {@link #version}, and returns that number from then on.
     */
    default OptionalInt migratesSinceVersion() {
        return OptionalInt.empty();
    }

    /**
     * Takes one step of the work that follows a raise of the apply version, such as filling a new index. The leader logs the steps even if the
     * shard is idle, and clients' commands are applied between them. Each call applies an entry of the log, under the contract of
     * {@link #apply}, so a large state does a part in each call.
     *
     * <p>The position is replicated with the state, and both halves of a split continue from it. A further raise begins again with no bytes,
     * even if the previous migration has not ended, so record in the state what is done. A new shard above version 1 gets the call too. The
     * shard needs feature level 11, and begins once it has that. An own state implements {@code OwnState.migrate} instead.
     *
     * @param entry gives the LSN, the time and randomness; its payload is not a command
     * @param from what the previous call returned; no bytes in the first call
     * @param transaction its {@link StateTransaction#applyVersion} is the version to migrate to, which may be several above the previous one
     * @return where the next call continues, or empty at the end
     */
    default Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
        throw new UnsupportedOperationException("migratesSinceVersion is implemented, but migrate is not");
    }

    /**
     * Answers a query; called by many threads at once.
     *
     * @param view the state at one LSN: entries that are applied meanwhile are not seen
     * @throws IllegalArgumentException if the query is malformed; its message goes to the client. Any other exception is logged, and the
     *     client gets its class and message. Only a failure of the store, which may be wrapped, makes the client ask another replica
     */
    Bytes query(Bytes query, StateView view);
}
