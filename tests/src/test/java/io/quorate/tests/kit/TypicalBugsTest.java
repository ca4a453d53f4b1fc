package io.quorate.tests.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.time.Instant;
import java.time.Month;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kit catches each typical bug on each of ten seeds and names its cause. All checks share their other JVMs, to save the starts. */
class TypicalBugsTest {
    /** The class of each bug, its finding, and its cause if it has one. */
    private static final String BUGS = """
            StoresTheClock, NOT_DETERMINISTIC, CLOCK
            StoresTodaysDate, NOT_DETERMINISTIC, CLOCK
            ComparesTheClock, NOT_DETERMINISTIC, CLOCK
            SetsATimerByTheClock, NOT_DETERMINISTIC, CLOCK
            HidesWhatTheClockHasExpired, QUERY_DIFFERS, CLOCK
            GivesTheTrimATimeBudget, NOT_DETERMINISTIC, CLOCK
            DrawsAnId, NOT_DETERMINISTIC, RANDOMNESS
            AddsJitterToATimer, NOT_DETERMINISTIC, RANDOMNESS
            ChangesCaseInTheDefaultLocale, DIFFERS_BETWEEN_JVMS, LOCALE
            FormatsAPriceInAQuery, DIFFERS_BETWEEN_JVMS, LOCALE
            KeepsAFormatterWithTheDefaultZone, DIFFERS_BETWEEN_JVMS, TIME_ZONE
            ShowsLocalTimeInAQuery, DIFFERS_BETWEEN_JVMS, TIME_ZONE
            CountsBytesInTheDefaultCharset, DIFFERS_BETWEEN_JVMS, CHARSET
            DecodesInTheDefaultCharsetInAQuery, DIFFERS_BETWEEN_JVMS, CHARSET
            EndsALineAsTheMachineDoes, DIFFERS_BETWEEN_JVMS, LINE_SEPARATOR
            ListsACopiedSet, DIFFERS_BETWEEN_JVMS, COLLECTION_ORDER
            ListsAHashSetOfEnums, DIFFERS_BETWEEN_JVMS, IDENTITY_HASH
            HashesAnArray, NOT_DETERMINISTIC, IDENTITY_HASH
            CountsInAStaticField, NOT_DETERMINISTIC, STATIC_FIELD
            CountsInAField, STATE_OUTSIDE_TRANSACTION,
            RemembersWhatItValidated, READ_CHANGED_STATE,
            RemembersWhatItHinted, READ_CHANGED_STATE,
            ThrowsWhenATimerFires, APPLY_FAILED,
            ThrowsAtTheOlderVersion, APPLY_FAILED,
            ReadsPastTheEndInValidate, VALIDATE_FAILED,
            ThrowsInTheTrim, TRIM_FAILED,
            TrimsWhatItShouldKeep, TRIM_FAILED,
            TrimsFromTheStartForEver, TRIM_FAILED,
            """;

    private static OtherJvms jvms;

    @BeforeAll
    static void start() {
        jvms = new OtherJvms();
    }

    @AfterAll
    static void stop() {
        jvms.close();
    }

    private static ApplicationCheck check(Supplier<? extends Application> application, long seed) {
        return ApplicationCheck.of(application, Rentals::command)
                .queries(Rentals::item)
                .histories(8, 25)
                .seed(seed);
    }

    private static CheckFailedError failure(ApplicationCheck check) {
        CheckFailedError error = catchThrowableOfType(CheckFailedError.class, () -> check.check(jvms));
        assertThat(error).as("the check's failure").isNotNull();
        return error;
    }

    private static Application make(String bug) {
        try {
            return (Application) ForkedJvm.make(TypicalBugs.class.getName() + "$" + bug);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = BUGS)
    void aBugIsCaughtWithItsCause(String bug, Finding finding, HiddenInput cause) {
        assertCaught(bug, 1000, finding, cause);
    }

    @Tag("integration")
    @ParameterizedTest
    @CsvSource(textBlock = BUGS)
    void aBugIsCaughtOnNineMoreSeeds(String bug, Finding finding, HiddenInput cause) {
        for (long seed = 2000; seed <= 10_000; seed += 1000) {
            assertCaught(bug, seed, finding, cause);
        }
    }

    private static void assertCaught(String bug, long seed, Finding finding, HiddenInput cause) {
        CheckFailedError error = failure(check(() -> make(bug), seed));

        assertThat(error.finding()).as(error.getMessage()).isEqualTo(finding);
        assertThat(error.hiddenInput()).as(error.getMessage()).isEqualTo(Optional.ofNullable(cause));
    }

    @Test
    void aFailureNamesTheLineThatReadsTheClock() {
        assertThat(failure(check(TypicalBugs.ComparesTheClock::new, 1)))
                .hasMessageContainingAll(
                        "refusal",
                        "with a clock in 2099",
                        "cause: the machine's clock, at io.quorate.tests.kit.TypicalBugs$ComparesTheClock.now(TypicalBugs.java:",
                        ".onlyHistory(");
    }

    @Test
    void withoutAnotherJvmTheCauseIsGuessedFromTheCalls() {
        CheckFailedError error = catchThrowableOfType(
                CheckFailedError.class,
                check(TypicalBugs.StoresTheClock::new, 1).otherJvms(0)::check);

        assertThat(error.finding()).isIn(Finding.NOT_DETERMINISTIC, Finding.QUERY_DIFFERS);
        assertThat(error.hiddenInput()).contains(HiddenInput.CLOCK);
    }

    @Test
    void withoutAnotherJvmTheRealClockOvertakesAHistory() {
        assertThatThrownBy(check(TypicalBugs.ComparesTheClock::new, 1).otherJvms(0)::check)
                .hasMessageContainingAll("NOT_DETERMINISTIC", "a moment later", "cause: the machine's clock");
    }

    /** Its timer sets itself again for the time that a function gives. */
    private static Supplier<Rentals> sweeping(LongUnaryOperator nextDue) {
        return () -> new Rentals() {
            @Override
            void giveBack(Bytes item, StateTransaction state) {
                long due = nextDue.applyAsLong(state.get(Bytes.EMPTY)
                        .map(row -> Long.parseLong(row.utf8()))
                        .orElse(0L));
                state.put(Bytes.EMPTY, Bytes.utf8(Long.toString(due)));
                state.timers().schedule(Bytes.EMPTY, due, Bytes.utf8("return all"));
            }

            @Override
            public OptionalInt trimsSinceVersion() {
                return OptionalInt.empty();
            }
        };
    }

    @Test
    void aTimerMayCatchUpButMustNotStayDue() {
        check(sweeping(due -> due + 1000), 1).otherJvms(0).check();

        assertThatThrownBy(check(sweeping(due -> 1000), 1).otherJvms(0)::check)
                .hasMessageContaining("TIMER_LOOP: the timer's command 'return all' is still due at 1000");
    }

    @Test
    void aRareDifferenceBetweenBuildsIsNotBlamedOnTheRaise() {
        Supplier<Rentals> old = () -> new Rentals() {
            @Override
            public int version() {
                return 1;
            }

            @Override
            String note(String name, LogEntry entry) {
                return entry.timestampMillis() % 3 == 0 ? "?" : name;
            }
        };
        for (long seed = 1000; seed <= 30_000; seed += 1000) {
            assertThat(failure(check(Rentals::new, seed).upgradeFrom(old)).finding())
                    .isEqualTo(Finding.BUILDS_DIFFER);
        }
    }

    /** Reads all that the bugs read, but only for a log and for look-ups. */
    static final class Logs extends Rentals {
        private static final Set<Month> SUMMER = new HashSet<>(List.of(Month.JULY, Month.AUGUST));
        private final List<String> log = new ArrayList<>();

        @Override
        String note(String name, LogEntry entry) {
            log.add(String.format("%s %s %d%n", Instant.now(), UUID.randomUUID(), System.nanoTime()));
            return name
                    + SUMMER.contains(Month.JULY)
                    + Set.of("iris", "ann", "bob").contains(name);
        }
    }

    /** Claims a name in the JVM when it is loaded, as a native library or an MBean does. */
    static final class LoadsOnce extends Rentals {
        static {
            if (System.setProperty(LoadsOnce.class.getName(), "loaded") != null) {
                throw new IllegalStateException("loaded twice");
            }
        }
    }

    @Test
    void correctApplicationsPass() {
        for (Supplier<Rentals> application : List.<Supplier<Rentals>>of(Rentals::new, Logs::new, LoadsOnce::new)) {
            assertThat(check(application, 1).alsoRejectedCommands().check(jvms).histories())
                    .isEqualTo(8);
        }
    }

    static final class OrdersStaticObjectsByHash extends Rentals {
        private static final Set<StringBuilder> RULES =
                new HashSet<>(List.of(new StringBuilder("a"), new StringBuilder("b")));

        @Override
        String note(String name, LogEntry entry) {
            return RULES.toString();
        }
    }

    static final class ReadsAProperty extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return System.getProperty("user.name");
        }
    }

    @Test
    void whatIsFixedWhenAJvmStartsIsNamedToo() {
        assertThat(failure(check(OrdersStaticObjectsByHash::new, 1)).hiddenInput())
                .contains(HiddenInput.IDENTITY_HASH);
        assertThat(failure(check(ReadsAProperty::new, 1)).hiddenInput()).contains(HiddenInput.MACHINE);
    }

    /** Keeps the item in a field during a query. Off the test's thread, it waits until another query has overwritten that. */
    private static final class SharesAFieldBetweenQueries extends Rentals {
        private final Thread owner = Thread.currentThread();
        private final CompletableFuture<Bytes> overwritten = new CompletableFuture<>();
        private final AtomicReference<Bytes> asked = new AtomicReference<>();

        @Override
        public Bytes query(Bytes item, StateView state) {
            if (Thread.currentThread() == owner) {
                return item;
            }
            if (!asked.compareAndSet(null, item) && !asked.get().equals(item)) {
                overwritten.complete(item);
            }
            return overwritten.join();
        }
    }

    @Test
    void queriesRunBesideEachOther() {
        CheckFailedError error = catchThrowableOfType(
                CheckFailedError.class,
                check(SharesAFieldBetweenQueries::new, 1).otherJvms(0)::check);

        assertThat(error).hasMessageContainingAll("QUERY_DIFFERS", "while other threads were asking too");
    }

    static final class TrustsValidate extends Rentals {
        @Override
        ApplyResult malformed() {
            throw new IllegalStateException("validate has rejected this");
        }
    }

    static final class ValidatesNothing extends Rentals {
        @Override
        public void validate(Bytes command, int applyVersion) {
            // The earlier build logged every command.
        }
    }

    @Test
    void aRejectedCommandIsAppliedOnRequestOrIfTheEarlierBuildLogsIt() {
        check(TrustsValidate::new, 1).otherJvms(0).check();

        assertThat(failure(check(TrustsValidate::new, 1).alsoRejectedCommands()).finding())
                .isEqualTo(Finding.APPLY_FAILED);
        assertThat(failure(check(TrustsValidate::new, 1).upgradeFrom(ValidatesNothing::new))
                        .finding())
                .isEqualTo(Finding.APPLY_FAILED);
    }
}
