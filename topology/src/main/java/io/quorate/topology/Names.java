package io.quorate.topology;

import java.util.Objects;

/** The one rule for names that people type and that become parts of file names: lower case, digits, dashes. */
final class Names {
    private static final int MAX_LENGTH = 63;

    private Names() {}

    static String check(String kind, String name) {
        Objects.requireNonNull(name, kind);
        if (!isValid(name)) {
            throw new IllegalArgumentException(kind + " '" + name
                    + "' must be 1 to 63 lower-case letters, digits or dashes, and neither begin nor end with a dash");
        }
        return name;
    }

    /** Every message carries names, and a regular expression takes many times as long. */
    private static boolean isValid(String name) {
        int last = name.length() - 1;
        boolean valid = last >= 0 && last < MAX_LENGTH;
        for (int i = 0; valid && i <= last; i++) {
            char c = name.charAt(i);
            valid = c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '-' && i > 0 && i < last;
        }
        return valid;
    }
}
