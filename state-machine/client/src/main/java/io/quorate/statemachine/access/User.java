package io.quorate.statemachine.access;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.CallerText;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An end user, whom an {@link Issuer} or the embedding program has authenticated. A command's user is in the log with these claims.
 *
 * @param issuer the name of the issuer: 1 to 32 lower-case letters, digits and hyphens, beginning with a letter
 * @param subject the issuer's id of the user: 1 to 255 characters, without control characters
 * @param claims the values of each claim, in the order of the claims' names. A claim without values is left out
 */
@Stable
public record User(String issuer, String subject, Map<String, List<String>> claims) {
    /** The most characters that the name and the claims may have together, because each command repeats them in the log. */
    public static final int MAX_CHARS = 2048;

    private static final int MAX_SUBJECT_CHARS = 255;

    /** @throws IllegalArgumentException if a part is invalid, or all of them exceed {@link #MAX_CHARS} */
    public User {
        CallerNames.checkIssuer(issuer);
        if (subject.isEmpty() || subject.length() > MAX_SUBJECT_CHARS) {
            throw new IllegalArgumentException(
                    "a subject has 1 to " + MAX_SUBJECT_CHARS + " characters, not " + subject.length());
        }
        checkText("the subject", subject);
        SortedMap<String, List<String>> sorted = new TreeMap<>();
        long chars = issuer.length() + 1L + subject.length();
        for (Map.Entry<String, List<String>> claim : claims.entrySet()) {
            checkClaimName(claim.getKey());
            for (String value : claim.getValue()) {
                checkText("the claim '" + claim.getKey() + "'", value);
                chars += claim.getKey().length() + value.length() + 2;
            }
            if (!claim.getValue().isEmpty()) {
                sorted.put(claim.getKey(), List.copyOf(claim.getValue()));
            }
        }
        if (chars > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "the user's name and claims take " + chars + " characters; the limit is " + MAX_CHARS);
        }
        claims = Collections.unmodifiableSortedMap(sorted);
    }

    /** Returns a user without claims. */
    public static User of(String issuer, String subject) {
        return new User(issuer, subject, Map.of());
    }

    /** Returns this user with these values for a claim. */
    public User with(String claim, String... values) {
        Map<String, List<String>> more = new TreeMap<>(claims);
        more.put(claim, List.of(values));
        return new User(issuer, subject, more);
    }

    /** Returns {@code ISSUER|SUBJECT}, which no other user, token or certificate has. Store this as the owner of a row. */
    public String name() {
        return issuer + CallerText.AFTER_ISSUER + subject;
    }

    /** Returns the value of a claim; empty unless it has exactly one. */
    public Optional<String> claim(String claim) {
        List<String> values = claims.getOrDefault(claim, List.of());
        return values.size() == 1 ? Optional.of(values.getFirst()) : Optional.empty();
    }

    /** Returns true if this is one of the claim's values, such as one of the user's groups. */
    public boolean has(String claim, String value) {
        return claims.getOrDefault(claim, List.of()).contains(value);
    }

    static void checkClaimName(String claim) {
        if (claim.isBlank()) {
            throw new IllegalArgumentException("the name of a claim is empty");
        }
        checkText("the name of a claim", claim);
    }

    /** UTF-8 has one form for all unpaired surrogates, so two subjects that differ in them would be one user in the log. */
    private static void checkText(String what, String text) {
        if (text.codePoints().anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            throw new IllegalArgumentException(what + " has a control character or is not valid Unicode");
        }
    }
}
