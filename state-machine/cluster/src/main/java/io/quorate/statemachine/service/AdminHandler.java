package io.quorate.statemachine.service;

import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries out administrative operations. */
@FunctionalInterface
public interface AdminHandler {
    /**
     * Carries out one operation.
     *
     * @param operation its name
     * @param json arguments as UTF-8 JSON
     * @param principal name that the caller proved by its certificate; empty without mutual TLS
     * @return JSON; fails with {@link AdminException} if the operation is refused or unknown
     */
    CompletableFuture<Bytes> call(String operation, Bytes json, Optional<String> principal);

    /** Carries out one operation on a port without an access policy. The caller's address is for the audit log. */
    default CompletableFuture<Bytes> call(
            String operation, Bytes json, Optional<String> principal, Optional<String> address) {
        return call(operation, json, principal);
    }

    /** Carries out one operation on a port that has an access policy. A handler that does not know roles refuses everything. */
    default CompletableFuture<Bytes> callAs(Caller caller, String operation, Bytes json) {
        return CompletableFuture.failedFuture(new AdminException(
                PermissionDeniedException.ERROR, "permission denied: this server does not check roles"));
    }
}
