package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;
import java.util.function.Function;

/** Turns the exception of one call of a handler into a refusal. */
final class HandlerFailures {
    private static final int MAX_CAUSES = 32;

    /** How long a timer whose handler has failed waits for its next attempt. It is part of every apply function, and must not change. */
    private static final long TIMER_DELAY_MILLIS = 300_000;

    private HandlerFailures() {}

    /** @throws Refusal if the handler has refused or failed */
    static Bytes contain(
            String request, LogEntry entry, StateTransaction transaction, Function<StateTransaction, Bytes> handler) {
        WatchedTransaction watched = new WatchedTransaction(transaction);
        Bytes result;
        try {
            result = handler.apply(watched);
        } catch (Exception e) { // Kotlin and other languages throw checked exceptions without declaring them.
            watched.checkStore();
            if (e instanceof Refusal refusal && refusal.code().equals(Optional.of(Refusal.WRONG_SHARD))) {
                repeatTimer(entry, transaction);
            }
            boolean contained = e instanceof RuntimeException || transaction.featureLevel() >= VersionSupport.SERVICES;
            if (e instanceof Refusal || mustHalt(e) || !contained) {
                throw e;
            }
            transaction.reportFailure(e instanceof RuntimeException unchecked ? unchecked : new RuntimeException(e));
            repeatTimer(entry, transaction);
            // An exception's message may differ between JVMs, and a result must not.
            throw new Refusal(
                    Refusal.HANDLER_FAILED,
                    e instanceof DroppedPartException
                            ? e.getMessage()
                            : "the handler of " + request + " threw "
                                    + e.getClass().getName());
        }
        watched.checkStore();
        return result;
    }

    /** The handler is at fault, and a later version can mend it. No client would send a timer's command again. */
    private static void repeatTimer(LogEntry entry, StateTransaction transaction) {
        if (transaction.featureLevel() >= VersionSupport.SERVICES) {
            transaction.timers().repeatIfRefused(entry.timestampMillis() + TIMER_DELAY_MILLIS);
        }
    }

    private static boolean mustHalt(Exception failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof MustHaltException || cause instanceof Error) {
                return true;
            }
        }
        return false;
    }
}
