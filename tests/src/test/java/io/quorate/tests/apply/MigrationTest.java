package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.MigrationStage;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.statemachine.store.replica.StoredMigration;
import io.quorate.tests.kit.Stamps;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.KeysCommand.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The steps that follow a raise of the apply version, on replicas that the test drives. */
class MigrationTest extends KvReplicas {
    private static final int LEVEL = VersionSupport.MIGRATIONS;
    private static final Bytes ROW = Bytes.utf8("migration1");

    private Replica stamps(String... keys) {
        build = () -> new Stamps(3);
        Replica replica = primary();
        List.of(keys).forEach(key -> write(replica, key));
        return replica;
    }

    /** Returns a replica at version 2 that has migrated the first two of five rows. */
    private Replica begun() {
        Replica replica = stamps("a", "b", "c", "x", "y");
        raise(replica, LEVEL, 2);
        replica.commit(StoredMigration.STEP);
        return replica;
    }

    private static void write(Replica replica, String key) {
        replica.commit(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(key)));
    }

    private static void raise(Replica replica, int level, int version) {
        replica.commit(LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(level, version).encode()));
    }

    /** Also logs steps after the end, as a leader may. */
    private static void finish(Replica replica) {
        assertThat(replica.machine.migration()).isEqualTo(MigrationStage.RUNNING);
        for (int step = 0; step < 5; step++) {
            replica.restart().commit(StoredMigration.STEP);
        }
        assertThat(replica.machine.migration()).isEqualTo(MigrationStage.DONE);
    }

    private static String rows(Replica replica) {
        return new Stamps(1)
                .query(Bytes.EMPTY, replica.store.view(Keyspace.USER))
                .utf8();
    }

    private static List<String> systemKeys(Replica replica) {
        List<String> keys = new ArrayList<>();
        replica.store.view(Keyspace.SYSTEM).scan(Bytes.EMPTY, Optional.empty(), (key, row) -> keys.add(key.utf8()));
        return keys;
    }

    @Test
    void eachRowIsMigratedOnceAcrossRestartsAndWritesAndEquallyOnAStandby() {
        Replica primary = begun();
        Replica standby = primary.copy();
        assertThat(rows(primary)).isEqualTo("a=12 b=12 c=1 x=1 y=1");

        write(primary, "b");
        finish(primary);
        primary.shipTo(standby);

        assertThat(List.of(rows(primary), rows(standby))).containsOnly("a=12 b=2 c=12 x=12 y=12");
        assertThat(standby.machine.migration()).isEqualTo(MigrationStage.DONE);
    }

    @Test
    void aPromotedCopyContinuesWhereItsPrimaryHadCome() {
        Replica promoted = begun().copy().promoted(NOON);

        finish(promoted);

        assertThat(rows(promoted)).isEqualTo("a=12 b=12 c=12 x=12 y=12");
    }

    @Test
    void bothHalvesContinueBetweenTheStepsOfTheirTrims() {
        Replica whole = begun();
        Replica low = whole.half(AT_M, LOW);
        Replica high = whole.half(AT_M, HIGH);

        for (Replica half : List.of(low, high)) {
            half.change(Operation.DROP);
            for (int step = 0; step < 3; step++) {
                half.commit(StoredMigration.STEP);
                half.restart().change(Operation.CONTINUE);
            }
            assertThat(half.machine.migration()).isEqualTo(MigrationStage.DONE);
        }

        assertThat(rows(low)).isEqualTo("a=12 b=12 c=12");
        assertThat(rows(high)).isEqualTo("x=12 y=12");
    }

    @Test
    void aFurtherRaiseBeginsAgainButARepeatedOneDoesNot() {
        Replica replica = begun();
        raise(replica, LEVEL, 2);
        replica.commit(StoredMigration.STEP);
        assertThat(rows(replica)).isEqualTo("a=12 b=12 c=12 x=12 y=1");

        raise(replica, LEVEL, 3);
        finish(replica);

        assertThat(rows(replica)).isEqualTo("a=123 b=123 c=123 x=123 y=13");
    }

    @Test
    void aRaiseAtLevelTenStoresNothingNewAndMigratesOnceTheLevelAllows() {
        Replica replica = stamps("a");
        assertThat(replica.machine.migration()).isEqualTo(MigrationStage.DONE);
        raise(replica, VersionSupport.OWNERSHIP, 2);

        assertThat(((Committed) replica.commit(StoredMigration.STEP)).result().refused())
                .isTrue();
        assertThat(replica.restart().machine.migration()).isEqualTo(MigrationStage.NEEDS_LEVEL);
        assertThat(systemKeys(replica)).doesNotContain(ROW.utf8());

        raise(replica, LEVEL, 2);
        finish(replica);

        assertThat(rows(replica)).isEqualTo("a=12");
    }

    @Test
    void aBuildWithoutTheMigrationHaltsInsteadOfKeepingWhatOthersChange() {
        Replica replica = begun();
        build = () -> new Stamps(3) {
            @Override
            public OptionalInt migratesSinceVersion() {
                return OptionalInt.of(3);
            }
        };

        assertThat(replica.restart().machine.migration()).isEqualTo(MigrationStage.NEEDS_BUILD);
        assertThatThrownBy(() -> replica.commit(StoredMigration.STEP))
                .isInstanceOf(UnsupportedVersionException.class)
                .hasMessageContaining("no migration at apply version 2");
    }

    @Test
    void aStepThatFailsChangesNothingAndSkippingItStopsTheMigrationUntilTheNextRaise() {
        Replica primary = begun();
        Replica standby = primary.copy();
        build = () -> new Stamps(3) {
            @Override
            public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction state) {
                super.migrate(entry, from, state);
                throw new IllegalStateException("planted");
            }
        };

        assertThatThrownBy(() -> primary.restart().commit(StoredMigration.STEP))
                .isInstanceOf(ApplyFailedException.class);
        primary.skipped.add(primary.restart().last().next());
        primary.commit(StoredMigration.STEP);
        primary.commit(StoredMigration.STEP);
        primary.shipTo(standby);

        for (Replica replica : List.of(primary, standby)) {
            assertThat(rows(replica)).isEqualTo("a=12 b=12 c=1 x=1 y=1");
            assertThat(replica.restart().machine.migration()).isEqualTo(MigrationStage.SKIPPED);
        }
        build = () -> new Stamps(3);
        raise(primary.restart(), LEVEL, 3);
        finish(primary);
        assertThat(rows(primary)).isEqualTo("a=123 b=123 c=13 x=13 y=13");
    }

    @Test
    void listenersHearOfNoStep() {
        Replica replica = begun();
        List<LogEntry> heard = new ArrayList<>();
        replica.machine.reportTo((entry, result) -> heard.add(entry));

        replica.commit(StoredMigration.STEP);
        write(replica, "z");

        assertThat(heard).extracting(entry -> entry.payload().utf8()).containsExactly("z");
    }

    @Test
    void theStepAndTheRowStayAsTheyWereWritten() {
        Replica replica = begun();
        String running = hex(replica.store.view(Keyspace.SYSTEM).get(ROW).orElseThrow());
        finish(replica);

        assertThat(StoredMigration.STEP.kind()).isEqualTo(EntryKind.KEYS);
        assertThat(hex(StoredMigration.STEP.payload())).isEqualTo("ff01");
        assertThat(running).isEqualTo("01000000020063");
        assertThat(hex(replica.store.view(Keyspace.SYSTEM).get(ROW).orElseThrow()))
                .isEqualTo("010000000201");
        assertThat(MigrationStage.SKIPPED.ordinal()).isEqualTo(2);
        assertThatThrownBy(() -> KeysCommand.decode(StoredMigration.STEP.payload()))
                .as("an operator's change of keys cannot log a step")
                .isInstanceOf(CorruptFormatException.class);
    }
}
