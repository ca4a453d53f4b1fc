package io.quorate.server.http;

import java.util.Locale;
import java.util.regex.Pattern;

/** Checks the further names under which a node's HTTP API may be called. */
public final class HostNames {
    private static final Pattern NAME_OR_ADDRESS =
            Pattern.compile("[a-z0-9_-]+(\\.[a-z0-9_-]+)*\\.?|[0-9a-f]*(:[0-9a-f.]*){2,7}");

    private HostNames() {}

    /**
     * Returns the name in lower case.
     *
     * @throws IllegalArgumentException if it is neither a host name nor an IP address
     */
    public static String check(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (!NAME_OR_ADDRESS.matcher(lower).matches()) {
            throw new IllegalArgumentException("'" + name
                    + "' is not a host name or an IP address; leave out the scheme, the port, brackets and wildcards");
        }
        return lower;
    }
}
