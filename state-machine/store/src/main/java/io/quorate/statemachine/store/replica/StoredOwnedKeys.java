package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.AgreedVersions;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.OwnedKeys.Stage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * A shard's {@link OwnedKeys} in the row {@code keys1} of {@link Keyspace#SYSTEM}, so that every copy of the state has them. While the rows
 * of other shards are being dropped, {@code keys1/next} holds the key, or the position of {@link Application#trim}, at which that
 * continues. An instance is owned by the thread that
 * applies.
 */
public final class StoredOwnedKeys {
    private static final Bytes KEY = Bytes.utf8("keys1");
    private static final Bytes NEXT = Bytes.utf8("keys1/next");

    /** These limits decide what one entry drops, so they belong to feature level 10 and are not settings. */
    private static final int STEP_ROWS = 1024;

    private static final int STEP_BYTES = 4 << 20;

    private final Application application;
    private final AgreedVersions versions;
    private final boolean isKv;
    private OwnedKeys owned = OwnedKeys.ALL;
    private Bytes next = Bytes.EMPTY;
    private StateBatch batch;
    private StateTransaction rows;

    StoredOwnedKeys(StateStore store, SystemState system, Application application) {
        this.application = application;
        this.versions = system.versions();
        this.isKv = KvOwnership.appliesTo(application.name());
        if (!system.followed().isCopying()) {
            StateView stored = store.view(Keyspace.SYSTEM);
            row(stored).ifPresent(row -> {
                owned = OwnedKeys.decode(row);
                next = stored.get(NEXT).orElse(Bytes.EMPTY);
            });
        }
    }

    /** Returns the encoded keys of a state; empty if it owns all. */
    public static Optional<Bytes> row(StateView system) {
        return system.get(KEY);
    }

    /** Returns true if a build can drop the keys of other shards at an apply version. */
    public static boolean canTrim(Application application, int applyVersion) {
        OptionalInt since = application.trimsSinceVersion();
        return KvOwnership.appliesTo(application.name()) || since.isPresent() && since.getAsInt() <= applyVersion;
    }

    /** Starts a batch, whose transaction covers the application's rows and the timers. */
    void begin(StateBatch following, StateTransaction transaction) {
        batch = following;
        rows = transaction;
    }

    OwnedKeys owned() {
        return owned;
    }

    Optional<Rejected> objection(LogRecord record) {
        return isKv ? KvOwnership.objection(owned, record) : Optional.empty();
    }

    /** Follows the promotion of a half. That also stops an earlier drop, because this split may still be unfinished. */
    void placed(LogEntry entry) {
        if (entry.kind() == EntryKind.PROMOTE) {
            Inheritance.in(entry.payload()).keys().ifPresent(rule -> store(owned.narrowedBy(rule), Bytes.EMPTY));
        }
    }

    /** Applies an entry of kind {@link EntryKind#KEYS}. */
    ApplyResult apply(LogEntry entry) {
        KeysCommand command = KeysCommand.decode(entry.payload());

        if (command.operation() == KeysCommand.Operation.CLAIM) {
            OwnedKeys.Rule rule = command.rule().orElseThrow();
            if (isKv || versions.current().featureLevel() < VersionSupport.CLAIMS) {
                return ApplyResult.refusal(
                        "a claim needs feature level " + VersionSupport.CLAIMS + ", and an application other than kv");
            } else if (owned.rules().contains(rule)) {
                return ApplyResult.OK;
            } else if (owned.stage() != Stage.DROPPED) {
                return ApplyResult.refusal("an earlier change of the shard's keys is unfinished");
            }
            store(owned.narrowedBy(rule).at(Stage.CHECKING), Bytes.EMPTY);
        } else if (command.operation() == KeysCommand.Operation.ACCEPT_ALL) {
            store(OwnedKeys.ALL, Bytes.EMPTY);
        } else if (!isKv && command.rule().isPresent()) {
            // Such a shard hides and refuses no key, so the old rules say nothing about its data.
            store(new OwnedKeys(List.of(command.rule().get()), Stage.DROPPING), Bytes.EMPTY);
        } else if (command.rule()
                .filter(rule -> !owned.rules().equals(List.of(rule)))
                .isPresent()) {
            if (owned.stage() != Stage.DROPPED) {
                return ApplyResult.refusal("the shard still has keys of an earlier split, which must be dropped first");
            }
            store(new OwnedKeys(List.of(command.rule().orElseThrow()), Stage.DROPPING), Bytes.EMPTY);
        } else if (command.operation() != KeysCommand.Operation.CONTINUE && owned.stage() == Stage.KEPT) {
            store(owned.at(Stage.DROPPING), Bytes.EMPTY);
        }
        if (owned.stage() == Stage.DROPPING) {
            Optional<Bytes> rest = isKv ? new DropStep().run(next) : trim(entry, owned::owns);
            store(rest.isPresent() ? owned : owned.at(Stage.DROPPED), rest.orElse(Bytes.EMPTY));
        } else if (owned.stage() == Stage.CHECKING) {
            check(entry);
        }
        return ApplyResult.OK;
    }

    /** Takes a step of a trim that keeps everything, and so learns of which keys the shard has data. The claim already keeps new data out. */
    private void check(LogEntry entry) {
        OwnedKeys claimed = owned;
        OwnedKeys before = claimed.withoutClaim();
        boolean[] foreign = {false};
        Optional<Bytes> rest;
        owned = before; // A trim may also go by its transaction's owns.
        try {
            rest = trim(entry, key -> {
                foreign[0] |= before.owns(key) && !claimed.owns(key);
                return true;
            });
        } finally {
            owned = claimed;
        }
        if (foreign[0]) {
            store(before, Bytes.EMPTY);
        } else {
            store(rest.isPresent() ? claimed : claimed.at(Stage.DROPPED), rest.orElse(Bytes.EMPTY));
        }
    }

    /** The leader logs a step only if it can trim, so a replica that cannot must halt: it would keep what the others drop. */
    private Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps) {
        int version = versions.current().applyVersion();
        if (!canTrim(application, version)) {
            throw new UnsupportedVersionException(
                    "entry " + entry.lsn() + " drops the data of other shards, but this build of '" + application.name()
                            + "' has no trim at apply version " + version + "; start it with a build that has");
        }
        try {
            return application.trim(entry, keeps, next, rows).map(Bytes::compact);
        } catch (Exception | Error e) { // of the application, which may not declare a checked one
            throw new ApplyFailedException(application.name(), entry, e);
        }
    }

    /** Keeps the remaining rows until a drop is asked for again, and gives up a claim. */
    void stopDropping() {
        if (owned.stage() == Stage.DROPPING) {
            store(owned.at(Stage.KEPT), Bytes.EMPTY);
        } else if (owned.stage() == Stage.CHECKING) {
            store(owned.withoutClaim(), Bytes.EMPTY);
        }
    }

    private void store(OwnedKeys changed, Bytes continueAt) {
        owned = changed;
        next = continueAt;
        if (changed.isAll()) {
            batch.delete(Keyspace.SYSTEM, KEY);
        } else {
            batch.put(Keyspace.SYSTEM, KEY, changed.encode());
        }
        if (continueAt.isEmpty()) {
            batch.delete(Keyspace.SYSTEM, NEXT);
        } else {
            batch.put(Keyspace.SYSTEM, NEXT, continueAt);
        }
    }

    /** Reads a bounded number of rows, and deletes those of other shards. It jumps over the ranges that the shard owns. */
    private final class DropStep implements StateView.Visitor {
        private final boolean byRanges = owned.isByRanges();
        private int count;
        private long bytes;
        private Optional<Bytes> rest = Optional.empty();

        /** Returns the key at which the next step begins; empty at the end. */
        Optional<Bytes> run(Bytes from) {
            rest = Optional.of(from);
            while (rest.isPresent() && !isFull()) {
                Bytes first = rest.get();
                rest = Optional.empty();
                rows.scan(first, Optional.empty(), this);
            }
            return rest;
        }

        private boolean isFull() {
            return count >= STEP_ROWS || bytes >= STEP_BYTES;
        }

        @Override
        public boolean visit(Bytes key, Bytes value) {
            if (isFull()) {
                rest = Optional.of(key.compact());
                return false;
            }
            count++;
            bytes += key.length() + value.length();
            if (KvOwnership.otherOwner(owned, key).isPresent()) {
                rows.delete(key.compact());
                rows.timers().cancel(key);
            } else if (byRanges && owned.otherOwner(key).isEmpty()) {
                rest = owned.nextBoundary(key);
                return false;
            }
            return true;
        }
    }
}
