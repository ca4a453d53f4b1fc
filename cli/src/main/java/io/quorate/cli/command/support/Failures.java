package io.quorate.cli.command.support;

import io.quorate.cli.process.ProcessFailedException;
import io.quorate.cli.text.ProcessArguments;
import io.quorate.cli.yaml.ConfigException;
import io.quorate.failover.backup.BackupException;
import io.quorate.server.tls.TlsException;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.statemachine.subscribe.UnusableSlotException;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.rows.RowsException;
import io.quorate.tables.wire.RefusalText;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.stripe.store.RefusedException;
import io.quorate.wal.stripe.store.TooFewNodesException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;

/** Which exit code a failure is, and what its user is told. Pure. */
public final class Failures {
    /** What nodes and libraries say may name classes, which tell a user nothing. */
    private static final Pattern CLASS_NAMES =
            Pattern.compile("(?:[a-z][a-z0-9_]*\\.)+(?:[A-Z]\\w*\\$)*[A-Z]\\w*(?:Exception|Error)(?:: )?");

    private Failures() {}

    /** The text without names of exceptions. */
    public static String plain(String text) {
        return CLASS_NAMES.matcher(text).replaceAll("");
    }

    /** A failure that has a message for the user; empty for what can only be a bug. */
    public static Optional<CommandFailure> known(Throwable failure) {
        boolean wrapped = failure instanceof CompletionException || failure instanceof UncheckedIOException;
        if (wrapped && failure.getCause() != null) {
            return known(failure.getCause());
        }
        if (failure instanceof CommandFailure known) {
            return Optional.of(known);
        }
        if (failure instanceof AdminException admin) {
            return Optional.of(ofAdmin(admin, false));
        }
        if (failure instanceof BackupException backup) {
            ExitCode code = switch (backup.reason()) {
                case NOT_FOUND -> ExitCode.NOT_FOUND;
                case REFUSED -> ExitCode.REFUSED;
                case FAILED -> ExitCode.FAILED;
            };
            return Optional.of(new CommandFailure(code, plain(backup.getMessage()), failure));
        }
        if (failure instanceof RowsException rows) {
            ExitCode code = switch (rows.reason()) {
                case NOT_FOUND -> ExitCode.NOT_FOUND;
                case BAD_INPUT -> ExitCode.USAGE;
                case UNCONFIRMED -> ExitCode.PARTLY;
                case REFUSED -> ExitCode.REFUSED;
                case FAILED -> ExitCode.FAILED;
            };
            return Optional.of(new CommandFailure(code, rows.getMessage(), failure));
        }
        if (failure instanceof CallException call) {
            ExitCode code = switch (call.reason()) {
                case UNKNOWN_REQUEST -> ExitCode.NOT_FOUND;
                case BAD_REQUEST, NO_TABLES -> ExitCode.USAGE;
                case REFUSED -> ExitCode.REFUSED;
                case QUERY_FAILED -> ExitCode.FAILED;
                case UNREADABLE_RESULT -> ExitCode.PARTLY;
            };
            return Optional.of(
                    new CommandFailure(code, new RefusalText(call.getMessage(), call.code()).encode(), failure));
        }
        if (failure instanceof InvalidPathException path) {
            String message =
                    ProcessArguments.objectionToFileName(path.getInput()).orElse(path.getMessage());
            return Optional.of(new CommandFailure(ExitCode.USAGE, message, failure));
        }
        if (failure instanceof InterruptedException) {
            return Optional.of(new CommandFailure(ExitCode.FAILED, "interrupted", failure));
        }
        return code(failure).map(code -> new CommandFailure(code, message(failure, code), failure));
    }

    /**
     * A failure of an operator's call. What is refused, or not there, after a change is a failure half-way: those two codes promise
     * that nothing changed.
     *
     * @param changed whether it changed something before, or may have, so that an answer that did not come may mean that it did
     */
    static CommandFailure ofAdmin(AdminException failure, boolean changed) {
        ExitCode alone = code(failure.error(), changed);
        boolean afterChanges = changed && (alone == ExitCode.REFUSED || alone == ExitCode.NOT_FOUND);
        ExitCode code = afterChanges ? ExitCode.FAILED : alone;
        String message = plain(failure.getMessage()) + " [" + failure.error() + "]" + advice(code)
                + (afterChanges ? "; what was done before this stays done, and the command may be repeated" : "")
                + (failure.error().equals("NO_NODE") ? "; do the nodes run, and is --server right?" : "");
        return new CommandFailure(code, message, failure);
    }

    private static Optional<ExitCode> code(Throwable failure) {
        if (failure instanceof ReadUnavailableException read) {
            return Optional.of(ofReason(read.reason()));
        }
        if (failure instanceof KvWriteException write) {
            return Optional.of(
                    write.outcome() instanceof AppendOutcome.Rejected rejected
                            ? ofReason(rejected.reason())
                            : write.mayHaveHappened() ? ExitCode.INDETERMINATE : ExitCode.REFUSED);
        }
        if (failure instanceof UnusableSlotException slot) {
            return Optional.of(slot.exists() ? ExitCode.REFUSED : ExitCode.NOT_FOUND);
        }
        if (failure instanceof ConfigException || failure instanceof TlsException) {
            return Optional.of(ExitCode.USAGE);
        }
        if (failure instanceof DataDirectoryException
                || failure instanceof RefusedException
                || failure instanceof TooFewNodesException) {
            return Optional.of(ExitCode.REFUSED);
        }
        boolean environment = failure instanceof IOException
                || failure instanceof StateStoreException
                || failure instanceof ProcessFailedException;
        return environment ? Optional.of(ExitCode.FAILED) : Optional.empty();
    }

    private static String message(Throwable failure, ExitCode code) {
        if (failure instanceof ReadUnavailableException read) {
            return plain(read.getMessage()) + " [" + read.reason() + "]";
        }
        if (failure instanceof IOException io) {
            return text(io);
        }
        return (failure.getMessage() == null ? "no reason was given" : plain(failure.getMessage())) + advice(code);
    }

    private static String advice(ExitCode code) {
        return code == ExitCode.INDETERMINATE
                ? "; it may have been done or may still be, and the command may be repeated"
                : "";
    }

    /** What is wrong with a file or stream; the JDK's own messages are often no more than a file's name. */
    public static String text(IOException failure) {
        return DiskErrors.describe(failure, Failures::plain);
    }

    private static ExitCode code(String error, boolean changed) {
        return switch (error) {
            case "UNREACHABLE",
                    "NO_NODE",
                    "NO_ANSWER",
                    "WRONG_SETTINGS",
                    "NO_LEADER",
                    "NOT_LEADER",
                    "METADATA_UNAVAILABLE",
                    "BEHIND",
                    "CHANGING",
                    "REMOVING",
                    "NO_CLUSTER",
                    "NOT_INITIALIZED" -> changed ? ExitCode.INDETERMINATE : ExitCode.UNAVAILABLE;
            case "UNKNOWN_SHARD",
                    "UNKNOWN_PEER",
                    "UNKNOWN_NODE",
                    "UNKNOWN_REPLICA",
                    "UNKNOWN_LOSS",
                    "UNKNOWN_OPERATION_ID",
                    "TRUNCATED",
                    "POSITION_GONE",
                    "SHARD_REPLACED" -> ExitCode.NOT_FOUND;
            case "INDETERMINATE" -> ExitCode.INDETERMINATE;
            case "INTERRUPTED" -> changed ? ExitCode.INDETERMINATE : ExitCode.FAILED;
            case "FAILED", "METADATA_DAMAGED", "INTERNAL" -> ExitCode.FAILED;
            default -> ExitCode.REFUSED;
        };
    }

    /** Of a request that certainly had no effect. */
    static ExitCode ofReason(RejectReason reason) {
        if (reason == RejectReason.UNKNOWN_SHARD) {
            return ExitCode.NOT_FOUND;
        }
        return reason.retryable() || reason == RejectReason.DEADLINE ? ExitCode.UNAVAILABLE : ExitCode.REFUSED;
    }
}
