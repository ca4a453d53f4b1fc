package io.quorate.wal.log;

/**
 * The text by which a {@link LogRecord} names its caller. For a token or a certificate, that is its name. From feature level 14 it may
 * also be an end user:
 *
 * <pre>
 * ISSUER '|' SUBJECT, and then for each value of each claim: NUL CLAIM NUL VALUE
 * </pre>
 *
 * <p>A token's name cannot begin like that, and a certificate whose name does gets no role as a client.
 */
public final class CallerText {
    public static final char AFTER_ISSUER = '|';
    public static final char NUL = '\0';
    public static final int MAX_ISSUER_CHARS = 32;

    private CallerText() {}

    /** Returns true if a caller's text begins like a user's. */
    public static boolean isUser(String caller) {
        return isIssuer(caller, caller.indexOf(AFTER_ISSUER));
    }

    /** Returns the part of a caller's text that stays the same when a user's claims change. */
    public static String withoutClaims(String caller) {
        int end = caller.indexOf(NUL);
        return end >= 0 && isUser(caller) ? caller.substring(0, end) : caller;
    }

    /** Returns true for lower-case letters, digits and hyphens that begin with a letter. */
    public static boolean isIssuer(String name) {
        return isIssuer(name, name.length());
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
