package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.MigrationStage;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.AgreedVersions;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How far {@link Application#migrate} has come. A migration is due unless the state records its end for the apply version in force. A raise
 * therefore writes nothing: one below feature level 11 stays readable for earlier releases, and its migration begins with that level.
 *
 * <p>A step is an entry of kind {@link EntryKind#KEYS}, so that readers of every release pass over it, as they do over a step of a trim.
 *
 * <pre>
 * payload of a step                            u8 0xff, u8 version 1
 * row "migration1" of {@link Keyspace#SYSTEM}  u8 version 1, i32 apply version, u8 stage, then the application's position
 * </pre>
 *
 * <p>An instance is owned by the thread that applies.
 */
public final class StoredMigration {
    private static final int VERSION = 1;
    private static final Bytes KEY = Bytes.utf8("migration1");

    public static final LogRecord STEP = LogRecord.sessionless(
            EntryKind.KEYS, new Encoder().u8(0xff).u8(VERSION).toBytes());

    private record Row(int applyVersion, MigrationStage stage, Bytes position) {
        static final Row ABSENT = new Row(0, MigrationStage.DONE, Bytes.EMPTY);

        Bytes encode() {
            return new Encoder()
                    .u8(VERSION)
                    .i32(applyVersion)
                    .u8(stage.ordinal())
                    .raw(position)
                    .toBytes();
        }

        static Row decode(Bytes row) {
            return Decoder.decode(
                    "the row of a migration",
                    row,
                    in -> new Row(in.version(VERSION).i32(), in.constant(MigrationStage.values()), in.rest()));
        }
    }

    private final Application application;
    private final OptionalInt since;
    private final AgreedVersions versions;
    private Row row;
    private StateBatch batch;
    private StateTransaction rows;

    StoredMigration(StateStore store, SystemState system, Application application) {
        this.application = application;
        this.since = application.migratesSinceVersion();
        this.versions = system.versions();
        this.row = store.view(Keyspace.SYSTEM)
                .get(KEY)
                .filter(stored -> !system.followed().isCopying())
                .map(Row::decode)
                .orElse(Row.ABSENT);
    }

    public static boolean isStep(LogRecord record) {
        return record.kind() == EntryKind.KEYS && record.payload().equals(STEP.payload());
    }

    /** Starts a batch, whose transaction covers the application's rows and the timers. */
    void begin(StateBatch following, StateTransaction transaction) {
        batch = following;
        rows = transaction;
    }

    MigrationStage stage() {
        if (row.applyVersion() == applyVersion()) {
            return row.stage() == MigrationStage.RUNNING && !canMigrate() ? MigrationStage.NEEDS_BUILD : row.stage();
        }
        if (!canMigrate()) {
            return MigrationStage.DONE;
        }
        return hasLevel() ? MigrationStage.RUNNING : MigrationStage.NEEDS_LEVEL;
    }

    /** Applies a {@link #STEP}. The leader logs one only if it can migrate, so a replica that cannot must halt. */
    ApplyResult apply(LogEntry entry) {
        if (!hasLevel()) {
            return ApplyResult.refusal("a migration needs feature level " + VersionSupport.MIGRATIONS);
        }
        if (hasEnded()) {
            return ApplyResult.OK;
        }
        if (!canMigrate()) {
            throw new UnsupportedVersionException("entry " + entry.lsn() + " migrates the data, but this build of '"
                    + application.name() + "' has no migration at apply version " + applyVersion()
                    + "; start it with a build that has");
        }
        Bytes from = row.applyVersion() == applyVersion() ? row.position() : Bytes.EMPTY;
        Optional<Bytes> rest;
        try {
            rest = application.migrate(entry, from, rows).map(Bytes::compact);
        } catch (Exception | Error e) { // of the application, which may not declare a checked one
            throw new ApplyFailedException(application.name(), entry, e);
        }
        store(rest.isPresent() ? MigrationStage.RUNNING : MigrationStage.DONE, rest.orElse(Bytes.EMPTY));
        return ApplyResult.OK;
    }

    /** Leaves the remaining data as it is until the next raise. */
    void stop() {
        if (hasLevel() && !hasEnded()) {
            store(MigrationStage.SKIPPED, Bytes.EMPTY);
        }
    }

    private void store(MigrationStage stage, Bytes position) {
        row = new Row(applyVersion(), stage, position);
        batch.put(Keyspace.SYSTEM, KEY, row.encode());
    }

    private boolean hasEnded() {
        return row.applyVersion() == applyVersion() && row.stage() != MigrationStage.RUNNING;
    }

    /** No data is older than version 1. */
    private boolean canMigrate() {
        return since.isPresent() && Math.max(2, since.getAsInt()) <= applyVersion();
    }

    private boolean hasLevel() {
        return versions.current().featureLevel() >= VersionSupport.MIGRATIONS;
    }

    private int applyVersion() {
        return versions.current().applyVersion();
    }
}
