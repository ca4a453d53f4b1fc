package io.quorate.server.users;

import io.quorate.statemachine.access.Caller;
import java.util.Optional;

/**
 * The sender of a request, as of one moment.
 *
 * @param flaw why its token was not accepted, in which case the caller is not authenticated
 */
public record Identity(Caller caller, Optional<Flaw> flaw) {
    private static final Caller STRANGER = new Caller("unknown token", false, Optional.empty());

    /** @param passing true if the node could not judge the token, so that another attempt or node may accept it */
    public record Flaw(String reason, boolean passing) {}

    /** Returns this identity with the address that the audit log shows. */
    public Identity from(String address) {
        return new Identity(caller.from(address), flaw);
    }

    static Identity of(Caller caller) {
        return new Identity(caller, Optional.empty());
    }

    static Identity invalid(String reason) {
        return new Identity(STRANGER, Optional.of(new Flaw(reason, false)));
    }

    static Identity undecided(String reason) {
        return new Identity(STRANGER, Optional.of(new Flaw(reason, true)));
    }
}
