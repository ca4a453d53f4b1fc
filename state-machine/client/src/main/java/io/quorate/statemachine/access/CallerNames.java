package io.quorate.statemachine.access;

import io.quorate.wal.log.CallerText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/** Gives the {@linkplain CallerText text} by which the log and a handler of tables know a caller. */
public final class CallerNames {
    /** The start of the {@linkplain Caller#name name} of a token's holder. No subject of a certificate begins so. */
    static final String TOKEN = "token ";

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
                text.append(CallerText.NUL).append(claim).append(CallerText.NUL).append(value);
            }
        });
        return text.toString();
    }

    /** @throws IllegalArgumentException if the text is not that of a user */
    public static User decode(String caller) {
        String[] parts = caller.split(String.valueOf(CallerText.NUL), -1);
        if (!CallerText.isUser(caller) || parts.length % 2 == 0) {
            throw new IllegalArgumentException("the caller is not a well-formed user");
        }
        Map<String, List<String>> claims = new HashMap<>();
        for (int at = 1; at < parts.length; at += 2) {
            claims.computeIfAbsent(parts[at], _ -> new ArrayList<>()).add(parts[at + 1]);
        }
        int separator = caller.indexOf(CallerText.AFTER_ISSUER);
        return new User(parts[0].substring(0, separator), parts[0].substring(separator + 1), claims);
    }

    static void checkIssuer(String name) {
        if (!CallerText.isIssuer(name)) {
            throw new IllegalArgumentException("the name of an issuer has 1 to " + CallerText.MAX_ISSUER_CHARS
                    + " lower-case letters, digits and hyphens, and starts with a letter, as in 'login'");
        }
    }
}
