package io.quorate.server.users;

import com.nimbusds.jose.jwk.JWKSet;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.Caller;
import java.time.Instant;

/** The result of checking a user's token against a policy and the keys that are known. */
sealed interface TokenVerdict {
    /** It holds for as long as the policy and the key set are these very objects, and the token has not expired. */
    record Valid(Caller caller, Instant expiry, AccessPolicy policy, IssuerKeys source, JWKSet keys)
            implements TokenVerdict {
        boolean restsOn(AccessPolicy current) {
            return policy == current && source.known() == keys;
        }
    }

    record Invalid(String reason) implements TokenVerdict {}

    /** No known key has verified the token, and the issuer may have published a newer one. */
    record Unverified(IssuerKeys source, String reason) implements TokenVerdict {}
}
