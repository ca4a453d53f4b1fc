package io.quorate.statemachine.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/**
 * Gives the text by which the log and a handler of tables know a caller. For a token or a certificate, that is its name. From feature
 * level 14 it may also be a {@link User}:
 *
 * <pre>
 * ISSUER '|' SUBJECT, and then for each value of each claim: NUL CLAIM NUL VALUE
 * </pre>
 *
 * <p>A token's name cannot begin like that, and a certificate whose name does gets no role as a client.
 */
public final class CallerNames {
    /** The start of the {@linkplain Caller#name name} of a token's holder. No subject of a certificate begins so. */
    static final String TOKEN = "token ";

    static final char SEPARATOR = '|';

    private static final char NUL = '\0';
    private static final int MAX_ISSUER_CHARS = 32;

    private CallerNames() {}

    /**
     * Returns a user, a token's name or a certificate's common name. A node has none, because its calls reach its own replicas without a
     * certificate. Without a policy, every caller counts as a node.
     */
    public static Optional<String> of(Caller caller) {
        if (!caller.authenticated() || caller.has(AccessRole.NODE)) {
            return Optional.empty();
        }
        if (caller.user().isPresent()) {
            return caller.user().map(CallerNames::encode);
        }
        return caller.name().startsWith(TOKEN)
                ? Optional.of(caller.name().substring(TOKEN.length()))
                : AccessPolicy.commonName(new X500Principal(caller.name())).filter(name -> !name.isEmpty());
    }

    public static String encode(User user) {
        StringBuilder text = new StringBuilder(user.name());
        user.claims().forEach((claim, values) -> {
            for (String value : values) {
                text.append(NUL).append(claim).append(NUL).append(value);
            }
        });
        return text.toString();
    }

    /** Returns true if a caller's text begins like a user's. */
    public static boolean isUser(String caller) {
        return isIssuer(caller, caller.indexOf(SEPARATOR));
    }

    /** Returns the part of a caller's text that stays the same when a user's claims change. */
    public static String withoutClaims(String caller) {
        int end = caller.indexOf(NUL);
        return end >= 0 && isUser(caller) ? caller.substring(0, end) : caller;
    }

    /** @throws IllegalArgumentException if the text is not that of a user */
    public static User decode(String caller) {
        String[] parts = caller.split(String.valueOf(NUL), -1);
        if (!isUser(caller) || parts.length % 2 == 0) {
            throw new IllegalArgumentException("the caller is not a well-formed user");
        }
        Map<String, List<String>> claims = new HashMap<>();
        for (int at = 1; at < parts.length; at += 2) {
            claims.computeIfAbsent(parts[at], _ -> new ArrayList<>()).add(parts[at + 1]);
        }
        int separator = caller.indexOf(SEPARATOR);
        return new User(parts[0].substring(0, separator), parts[0].substring(separator + 1), claims);
    }

    static void checkIssuer(String name) {
        if (!isIssuer(name, name.length())) {
            throw new IllegalArgumentException("the name of an issuer has 1 to " + MAX_ISSUER_CHARS
                    + " lower-case letters, digits and hyphens, and starts with a letter, as in 'login'");
        }
    }

    /** Tests the start of a text. This runs for each named command, so it uses no regular expression. */
    private static boolean isIssuer(String text, int length) {
        if (length < 1 || length > MAX_ISSUER_CHARS) {
            return false;
        }
        for (int at = 0; at < length; at++) {
            char c = text.charAt(at);
            boolean letter = c >= 'a' && c <= 'z';
            if (!letter && (at == 0 || c != '-' && (c < '0' || c > '9'))) {
                return false;
            }
        }
        return true;
    }
}
