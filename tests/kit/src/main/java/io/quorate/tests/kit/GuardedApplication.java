package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ForwardingApplication;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The user's application, with its manners watched. */
final class GuardedApplication implements ForwardingApplication {
    private static final int LONGEST_TEXT = 120;

    /** Hears when {@code apply}, {@code trim}, {@code migrate} or {@code query} runs. */
    interface Calls {
        Calls IGNORED = new Calls() {};

        /** @param entryMillis the time of the last entry */
        default void begin(long entryMillis) {}

        default void end() {}
    }

    private final Application application;
    private final Calls calls;
    /** Bounded in practice: the first one ends the check. */
    private final Queue<String> misuses = new ConcurrentLinkedQueue<>();

    private long entryMillis;
    private boolean skipsHints;
    private boolean checksDeclarations;
    private boolean checksCaughtBugs;
    private Optional<Bytes> stepPosition = Optional.empty();

    GuardedApplication(Application application) {
        this(application, Calls.IGNORED);
    }

    GuardedApplication(Application application, Calls calls) {
        this.application = application;
        this.calls = calls;
    }

    @Override
    public boolean tookEffect(ApplyResult result) {
        return application.tookEffect(result);
    }

    @Override
    public List<Bytes> keysToRead(Bytes command) {
        return skipsHints ? List.of() : application.keysToRead(command);
    }

    /** Also objects to calls that need a declaration, and returns this. An earlier build is not asked for that, since it cannot be mended. */
    GuardedApplication checkingDeclarations() {
        checksDeclarations = true;
        return this;
    }

    /** Also objects to a bug that the application turns into a refusal, as one of tables does with a handler's exception. */
    void checkCaughtBugs() {
        checksCaughtBugs = true;
    }

    @Override
    public Application application() {
        return application;
    }

    /** Stops the calls of {@link #keysToRead}, as a replica may. */
    void skipHints() {
        skipsHints = true;
    }

    @Override
    public void validate(Bytes command, int applyVersion) {
        checking("validate", command, () -> {
            application.validate(command, applyVersion);
            return command;
        });
    }

    @Override
    public List<Bytes> routingKeysOfCommand(Bytes command) {
        return checking("routingKeysOfCommand", command, () -> List.copyOf(application.routingKeysOfCommand(command)));
    }

    @Override
    public List<Bytes> routingKeysOfQuery(Bytes query) {
        return application.routingKeysOfQuery(query);
    }

    private static <T> T checking(String method, Bytes command, Supplier<T> check) {
        try {
            return check.get();
        } catch (IllegalArgumentException rejection) {
            throw rejection;
        } catch (RuntimeException | Error e) {
            throw new BrokenRule(
                    Finding.VALIDATE_FAILED,
                    method + " threw for command " + describe(command) + ": " + e
                            + ". Reject a malformed command with IllegalArgumentException",
                    e);
        }
    }

    @Override
    public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction transaction) {
        stepPosition = guarded(
                Finding.TRIM_FAILED, entry, transaction, guarded -> application.trim(entry, keeps, from, guarded));
        return stepPosition;
    }

    @Override
    public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
        stepPosition = guarded(
                Finding.MIGRATION_FAILED, entry, transaction, guarded -> application.migrate(entry, from, guarded));
        return stepPosition;
    }

    /** Returns the name of the method whose failure is this finding. */
    static String methodOf(Finding finding) {
        return switch (finding) {
            case TRIM_FAILED -> "trim";
            case MIGRATION_FAILED -> "migrate";
            default -> "apply";
        };
    }

    /** Returns what the last call of {@link #trim} or {@link #migrate} returned. */
    Optional<Bytes> stepPosition() {
        return stepPosition;
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        return guarded(Finding.APPLY_FAILED, entry, transaction, guarded -> application.apply(entry, guarded));
    }

    private <T> T guarded(
            Finding finding, LogEntry entry, StateTransaction transaction, Function<StateTransaction, T> call) {
        GuardedTransaction guarded = new GuardedTransaction(transaction, misuses::add);
        String method = methodOf(finding);
        entryMillis = entry.timestampMillis();
        calls.begin(entryMillis);
        T result;
        try {
            result = call.apply(guarded);
        } catch (BrokenRule broken) {
            throw broken;
        } catch (RuntimeException | Error e) {
            checkManners();
            boolean ofClient =
                    finding == Finding.APPLY_FAILED && entry.record().timer().isEmpty();
            throw new BrokenRule(
                    finding,
                    method + " threw at lsn " + entry.lsn() + " for " + Observation.name(entry.record()) + ": " + e
                            + "; a replica stops there"
                            + (ofClient ? ". Answer a malformed command with ApplyResult.refusal" : ""),
                    e);
        } finally {
            calls.end();
            guarded.end();
        }
        checkManners();
        if (checksCaughtBugs && guarded.reported().isPresent()) {
            throw new BrokenRule(
                    finding,
                    "a handler threw at lsn " + entry.lsn() + " for " + Observation.name(entry.record()) + ": "
                            + guarded.reported().get() + ". If the command is at fault, throw a Refusal",
                    guarded.reported().get());
        }
        if (checksDeclarations && guarded.readWallClock()) {
            MissingDeclarations.checkWallClock(application, entry);
        }
        if (result == null) {
            throw new BrokenRule(finding, method + " returned null at lsn " + entry.lsn());
        }
        return result;
    }

    private void checkManners() {
        String misuse = misuses.peek();
        if (misuse != null) {
            throw new BrokenRule(Finding.TRANSACTION_KEPT, "the transaction was used: " + misuse);
        }
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        calls.begin(entryMillis);
        try {
            return application.query(query, view);
        } finally {
            calls.end();
            checkManners();
        }
    }

    /** Returns a copy of the answer, or empty if the query is refused. */
    static Optional<Bytes> ask(DrivenReplica replica, Bytes query) {
        try {
            return Optional.of(Bytes.wrap(Objects.requireNonNull(replica.query(query), "the answer is null")
                    .toArray()));
        } catch (BrokenRule broken) {
            throw broken;
        } catch (RuntimeException | Error e) {
            if (e instanceof IllegalArgumentException
                    || e instanceof ReadUnavailableException refused && refused.reason() == RejectReason.WRONG_SHARD) {
                return Optional.empty();
            }
            throw new BrokenRule(Finding.QUERY_DIFFERS, "query " + describe(query) + " threw " + e, e);
        }
    }

    static String describe(Bytes bytes) {
        if (bytes.length() > LONGEST_TEXT) {
            return bytes.toString();
        }
        String text = bytes.utf8().replace("\r", "\\r").replace("\n", "\\n");
        boolean readable = text.chars().noneMatch(c -> Character.isISOControl(c) || c == 0xfffd);
        return readable ? "'" + text + "'" : bytes.toString();
    }
}
