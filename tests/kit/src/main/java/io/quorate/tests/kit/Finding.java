package io.quorate.tests.kit;

import io.quorate.topology.api.Stable;

/** The rule that was broken. */
@Stable
public enum Finding {
    /** The same entries gave another result or state on the same machine, or at another time: a clock, randomness, a static field. */
    NOT_DETERMINISTIC,
    /** The same entries gave another result or state in another JVM: also locale, time zone, hash codes, order of immutable maps. */
    DIFFERS_BETWEEN_JVMS,
    /** A new instance over the stored state goes on differently: something was kept in a field. */
    STATE_OUTSIDE_TRANSACTION,
    /** The transaction was used after the call that it was given to, or by another thread. */
    TRANSACTION_KEPT,
    /** The apply function threw, which stops a replica; a malformed command is to be refused. */
    APPLY_FAILED,
    /** A query was answered differently, or it failed otherwise than by IllegalArgumentException. */
    QUERY_DIFFERS,
    /** After a crash the position is not that of the data. */
    POSITION_NOT_WITH_DATA,
    /** An entry that was delivered again changed the state. */
    NOT_IDEMPOTENT,
    /** An entry was applied though those before it are missing. */
    GAP_NOT_REFUSED,
    /** Another entry was taken at an LSN that was applied. */
    DIVERGENCE_NOT_REFUSED,
    /** Results do not correspond to the entries applied. */
    WRONG_RESULTS,
    /** The state store does not do what its contract says. */
    STORE_CONTRACT,
    /** A merge function threw or returned null, which leaves the values as siblings. */
    MERGE_FAILED,
    /** Merging a value with itself gave another value. */
    MERGE_NOT_IDEMPOTENT,
    /** A merge depends on the order of its arguments. */
    MERGE_NOT_COMMUTATIVE,
    /** A merge of three values depends on which two are merged first. */
    MERGE_NOT_ASSOCIATIVE,
    /** An own state could not be saved or opened, or what was opened is not the state at the time of the save. */
    SAVE_DIFFERS,
    /** An entry changed an own state although it was refused or reported no effect. */
    REFUSAL_CHANGED_STATE,
    /** A view of an own state does not show the state at the time when it was opened. */
    VIEW_DIFFERS,
    /** Two builds share no apply version, or at one that they share they give other results, states, digests, timers or answers. */
    BUILDS_DIFFER,
    /** A build cannot open the other's save of an apply version that both have, or continues differently from it. */
    SAVE_NOT_PORTABLE,
    /** The state after a raise of the apply version depends on which build made the save, or on when the state was opened. */
    RAISE_DIFFERS,
    /** A trim threw, did not end, or dropped data of keys that the shard keeps. */
    TRIM_FAILED,
    /** Validating a command, or naming its keys, failed otherwise than by IllegalArgumentException. */
    VALIDATE_FAILED,
    /** A query, a hint, the check of a command or a save changed what later entries do. Only some replicas run those. */
    READ_CHANGED_STATE,
    /** The keys that a command names are not those by which a trim keeps its rows, or by which a split assigns its timer. */
    ROUTING_KEYS_WRONG,
    /** A timer keeps setting itself for a time that has passed, so a leader would fill the log with it. */
    TIMER_LOOP,
    /** A timer changes rows that a split gives to the half which does not fire it, as one that sweeps the whole shard does. */
    LONE_SWEEPER,
    /** A query that never calls {@code owns} sees the other half's rows in both halves of a split, until they are trimmed. */
    ROWS_SEEN_TWICE,
    /** The application uses something that works only with a declaration, such as the wall clock without {@code usesWallClock}. */
    DECLARATION_MISSING,
    /** A migration threw, or did not end. */
    MIGRATION_FAILED,
    /** A handler of tables uses a routing key that its request does not name, so a split would have it refused or miss rows. */
    KEY_NOT_NAMED
}
