package io.quorate.statemachine.client.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The period of validity of the certificate that limits a node's use of TLS.
 *
 * @param name describes the certificate in a warning
 */
public record Expiry(String name, Instant notBefore, Instant notAfter) {
    private static final Duration LONGEST_NOTICE = Duration.ofDays(14);
    /** Tools usually renew when a third of the lifetime is left, so the warning comes only if they did not. */
    private static final int NOTICE_DIVISOR = 5;

    private static final Comparator<X509Certificate> BY_END = Comparator.comparing(X509Certificate::getNotAfter);

    /** Returns the expiry of the first certificate of a chain to expire. */
    public static Expiry ofChain(List<X509Certificate> chain) {
        return of("TLS certificate", chain.stream().min(BY_END).orElseThrow());
    }

    /** Returns the expiry of the trusted authority that issued a chain, or else of the last authority to expire. */
    public static Expiry ofAuthority(List<X509Certificate> chain, List<X509Certificate> trusted) {
        X509Certificate authority = trusted.stream()
                .filter(ca -> chain.stream()
                        .anyMatch(issued -> issued.getIssuerX500Principal().equals(ca.getSubjectX500Principal())))
                .max(BY_END)
                .or(() -> trusted.stream().max(BY_END))
                .orElseThrow();
        return of("CA certificate", authority);
    }

    private static Expiry of(String kind, X509Certificate certificate) {
        return new Expiry(
                kind + " '" + certificate.getSubjectX500Principal() + "'",
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Returns a warning in the last fifth of the lifetime, 14 days at most, and after the end. */
    public Optional<String> warning(Instant now) {
        Duration share = Duration.between(notBefore, notAfter).dividedBy(NOTICE_DIVISOR);
        Duration notice = share.compareTo(LONGEST_NOTICE) < 0 ? share : LONGEST_NOTICE;
        if (now.isBefore(notAfter.minus(notice))) {
            return Optional.empty();
        }
        return Optional.of("the " + name + (now.isAfter(notAfter) ? " expired at " : " expires at ") + notAfter
                + "; replace its file with a renewed one, which needs no restart");
    }
}
