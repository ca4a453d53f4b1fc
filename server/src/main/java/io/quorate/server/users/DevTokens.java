package io.quorate.server.users;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.User;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The tokens with which a developer acts as a caller under {@code quorate dev}. They prove nothing, so no other node accepts them.
 *
 * <pre>
 * dev:login|ann;tenant=acme;groups=a;groups=b    a user with claims, whose parts may be percent-encoded
 * dev:worker                                     the holder of a token with that name
 * </pre>
 */
final class DevTokens {
    static final String PREFIX = "dev:";

    private static final String EXAMPLES = "such as 'dev:login|ann;tenant=acme' for a user, or 'dev:worker'";

    private DevTokens() {}

    static Identity identify(String token) {
        if (!token.startsWith(PREFIX)) {
            return Identity.invalid("'quorate dev' checks no real tokens; send one " + EXAMPLES);
        }
        try {
            return Identity.of(parse(token.substring(PREFIX.length()).split(";", -1)));
        } catch (IllegalArgumentException e) {
            return Identity.invalid("the token is not one " + EXAMPLES + ": " + e.getMessage());
        }
    }

    private static Caller parse(String[] parts) {
        String[] name = decode(parts[0]).split("\\|", 2);
        if (name.length == 1 && parts.length == 1) {
            return Caller.ofToken(name[0], AccessRole.WRITER);
        } else if (name.length == 1) {
            throw new IllegalArgumentException("only a user has claims");
        }
        Map<String, List<String>> claims = new HashMap<>();
        for (String part : List.of(parts).subList(1, parts.length)) {
            String[] claim = part.split("=", 2);
            if (claim.length == 1) {
                throw new IllegalArgumentException("a claim has no '='");
            }
            claims.computeIfAbsent(decode(claim[0]), _ -> new ArrayList<>()).add(decode(claim[1]));
        }
        return Caller.ofUser(new User(name[0], name[1], claims), Optional.of(AccessRole.WRITER), Map.of());
    }

    /** A plus sign stays, as in the address of a mailbox. */
    private static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
