package io.quorate.statemachine.access;

import java.util.Objects;
import java.util.Optional;

/**
 * The sender of a request.
 *
 * @param name for messages and the audit log: a certificate's subject, or {@code token NAME}; never a secret
 * @param authenticated whether it showed a trusted certificate or a known token
 * @param role empty if it may do nothing
 */
public record Caller(String name, boolean authenticated, Optional<AccessRole> role) {
    public Caller {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(role, "role");
    }

    /** Returns whether the caller has this role or a higher one. */
    public boolean has(AccessRole needed) {
        return role.isPresent() && role.get().includes(needed);
    }
}
