package io.quorate.statemachine.access;

import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/** Gives the name by which a handler of tables knows a caller. */
public final class CallerNames {
    /** The start of the {@linkplain Caller#name name} of a token's holder. No subject of a certificate begins so. */
    static final String TOKEN = "token ";

    private CallerNames() {}

    /**
     * Returns a token's name or a certificate's common name. A node has none, because its calls reach its own replicas without a certificate.
     * Without a policy, every caller counts as a node.
     */
    public static Optional<String> of(Caller caller) {
        if (!caller.authenticated() || caller.has(AccessRole.NODE)) {
            return Optional.empty();
        }
        return caller.name().startsWith(TOKEN)
                ? Optional.of(caller.name().substring(TOKEN.length()))
                : AccessPolicy.commonName(new X500Principal(caller.name())).filter(name -> !name.isEmpty());
    }
}
