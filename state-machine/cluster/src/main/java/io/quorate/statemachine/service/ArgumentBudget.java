package io.quorate.statemachine.service;

import io.quorate.statemachine.client.json.Json;
import io.quorate.wal.log.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/** Bounds the memory that the arguments of all administrative calls take as JSON trees, by measuring them first. Thread-safe. */
final class ArgumentBudget {
    static final int MAX_TOKENS = 500_000;
    static final long MAX_BYTES = 64 << 20;

    /** The estimated size of a tree's node. */
    private static final int TOKEN_BYTES = 100;
    /** Shorter arguments are not measured, so that large calls cannot block the nodes' health checks. */
    private static final int SMALL_BYTES = 2048;

    private long usedBytes;

    /**
     * Runs an operation, and charges its arguments until it ends.
     *
     * @throws AdminException {@code TOO_LARGE} or {@code BUSY} if it was not run
     */
    CompletableFuture<Bytes> run(Bytes json, Supplier<CompletableFuture<Bytes>> operation) {
        if (json.length() <= SMALL_BYTES) {
            return operation.get();
        }
        long bytes = 4L * json.length() + (long) TOKEN_BYTES * countTokens(json);
        take(bytes);
        try {
            return operation.get().whenComplete((reply, failure) -> release(bytes));
        } catch (RuntimeException | Error e) {
            release(bytes);
            throw e;
        }
    }

    private static int countTokens(Bytes json) {
        int tokens = 0;
        try (JsonParser parser = Json.MAPPER.createParser(json.utf8())) {
            while (parser.nextToken() != null) {
                if (++tokens > MAX_TOKENS) {
                    throw new AdminException(
                            AdminError.TOO_LARGE,
                            "the arguments have more than the limit of " + MAX_TOKENS + " JSON tokens");
                }
            }
        } catch (JacksonException malformed) {
            return tokens; // The operation's own parser gets no further, and reports the error.
        }
        return tokens;
    }

    private synchronized void take(long bytes) {
        if (usedBytes > 0 && usedBytes + bytes > MAX_BYTES) {
            throw new AdminException(
                    AdminError.BUSY,
                    "the arguments need " + bytes + " bytes of memory, and other calls hold " + usedBytes
                            + " of the limit of " + MAX_BYTES + "; try again");
        }
        usedBytes += bytes;
    }

    private synchronized void release(long bytes) {
        usedBytes -= bytes;
    }
}
