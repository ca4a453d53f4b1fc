package io.quorate.tests.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The driver and the kit run an application's migration, and the kit catches its typical bugs. */
class MigrationChecksTest {
    private static ApplicationCheck check(Supplier<? extends Application> build) {
        return ApplicationCheck.of(build, random -> Bytes.utf8("k" + random.nextInt(30)))
                .queries(random -> Bytes.EMPTY)
                .histories(6, 40)
                .seed(1)
                .otherJvms(0);
    }

    private static void assertFinds(ApplicationCheck check, Finding finding, String message) {
        assertThatThrownBy(check::check)
                .isInstanceOfSatisfying(
                        CheckFailedError.class,
                        error -> assertThat(error.finding())
                                .as(error.getMessage())
                                .isEqualTo(finding))
                .hasMessageContaining(message);
    }

    @Test
    void theDriverPutsCrashesAndASplitBetweenTheSteps() {
        try (ShardDriver whole = ShardDriver.of(() -> new Stamps(3), 1)) {
            List.of("a", "b", "c", "x", "y", "z").forEach(whole::apply);
            whole.beginUpgrade(2);
            assertThat(whole.migrateStep()).isTrue();
            whole.crash();
            assertThat(whole.query("")).isEqualTo("a=12 b=12 c=1 x=1 y=1 z=1");

            List<ShardDriver> halves = whole.splitAt("m");
            assertThat(halves.get(0).migrateStep()).isFalse();
            halves.get(1).upgrade(3);

            assertThat(halves).extracting(half -> half.query("")).containsExactly("a=12 b=12 c=12", "x=13 y=13 z=13");
        }
    }

    @Test
    void theDriverEndsAMigrationThatNeverFinishes() {
        try (ShardDriver driver = ShardDriver.of(() -> new Stamps(2), 1)) {
            driver.apply("hold");

            assertThatThrownBy(() -> driver.upgrade(2)).hasMessageContaining("the migration has not ended");
        }
    }

    @Test
    void aCorrectMigrationPassesAlsoInAnUpgrade() {
        assertThat(check(() -> new Stamps(3)).upgradeFrom(() -> new Stamps(2)).check())
                .isNotNull();
    }

    @Test
    void aPositionInAFieldIsCaughtByACrashBetweenTheSteps() {
        Supplier<Application> build = () -> new Stamps(2) {
            private Bytes position = Bytes.EMPTY;

            @Override
            public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction state) {
                Optional<Bytes> rest = super.migrate(entry, position, state);
                position = rest.orElse(Bytes.EMPTY);
                return rest;
            }
        };

        assertFinds(check(build), Finding.STATE_OUTSIDE_TRANSACTION, "started over the stored state");
    }

    @Test
    void aMigrationThatThrowsOrNeverEndsIsCaught() {
        for (boolean fails : List.of(true, false)) {
            Supplier<Application> build = () -> new Stamps(2) {
                @Override
                public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction state) {
                    if (fails) {
                        throw new IllegalStateException("planted");
                    }
                    return Optional.of(from);
                }
            };

            assertFinds(check(build), Finding.MIGRATION_FAILED, fails ? "migrate threw" : "migrate has not ended");
        }
    }

    @Test
    void aBuildThatDropsTheMigrationOfASharedVersionIsCaught() {
        Supplier<Application> build = () -> new Stamps(3) {
            @Override
            public OptionalInt migratesSinceVersion() {
                return OptionalInt.of(3);
            }
        };

        assertFinds(check(build).upgradeFrom(() -> new Stamps(2)), Finding.BUILDS_DIFFER, "migratesSinceVersion()");
    }

    @Test
    void aMigrationWithoutItsDeclarationIsCaught() {
        Application stamps = new Stamps(2);
        Supplier<Application> build = () -> new Application() {
            @Override
            public String name() {
                return Stamps.NAME;
            }

            @Override
            public ApplyResult apply(LogEntry entry, StateTransaction state) {
                return stamps.apply(entry, state);
            }

            @Override
            public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction state) {
                return stamps.migrate(entry, from, state);
            }

            @Override
            public Bytes query(Bytes query, StateView view) {
                return stamps.query(query, view);
            }
        };

        assertFinds(check(build), Finding.DECLARATION_MISSING, "lacks migratesSinceVersion");
    }

    /** Its state counts the steps, of which a migration has three. */
    private static final class Steps implements StatefulApplication, MemoryState {
        private int count;

        @Override
        public String name() {
            return "steps";
        }

        @Override
        public int version() {
            return 2;
        }

        @Override
        public int oldestVersion() {
            return 1;
        }

        @Override
        public OptionalInt migratesSinceVersion() {
            return OptionalInt.of(2);
        }

        @Override
        public OwnState open(ShardId shard, Path directory) {
            return new Steps();
        }

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            return ApplyResult.OK;
        }

        @Override
        public Optional<Bytes> migrate(LogEntry entry, Bytes from, ApplyContext context) {
            count++;
            return Optional.of(Bytes.utf8(from.utf8() + "x")).filter(next -> next.length() < 3);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(Integer.toString(count));
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeInt(count);
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            count = in.readInt();
        }
    }

    @Test
    void anOwnStateIsMigratedTooAndSoIsANewShard() {
        try (ShardDriver old = ShardDriver.of(Steps::new, 1);
                ShardDriver fresh = ShardDriver.of(Steps::new)) {
            old.beginUpgrade(2);
            old.migrateStep();
            old.restart();
            assertThat(old.query("")).isEqualTo("1");
            old.upgrade(2);

            assertThat(List.of(old.query(""), fresh.query(""))).containsOnly("3");
        }
        check(Steps::new).check();
    }
}
