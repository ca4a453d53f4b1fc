package io.quorate.cli.setting;

import java.net.URI;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Network addresses, which people often paste as URLs. The host and the port are left for the caller to check. */
public final class AddressText {
    private static final Pattern URL =
            Pattern.compile("(?:([a-zA-Z][a-zA-Z0-9+.-]*)://)?([^/]*)(/.*)?", Pattern.DOTALL);

    private AddressText() {}

    /**
     * Returns {@code host:port} without a scheme or a trailing slash.
     *
     * @param tls whether the connection is known to use TLS; {@code https://} is refused otherwise, since dropping it would
     *     silently give a plaintext connection
     * @throws IllegalArgumentException for a path, or for a scheme other than http, https, tcp and grpc
     */
    public static String hostAndPort(String text, boolean tls) {
        Matcher url = parse(text);
        String scheme = scheme(url);
        if (scheme.equals("https") && !tls) {
            throw new IllegalArgumentException("address '" + text + "': https:// does not turn TLS on; write "
                    + url.group(2) + " and name the certificates, with --tls-ca or in a node's tls section");
        }
        if (!scheme.matches("|https?|tcp|grpc")) {
            throw new IllegalArgumentException("address '" + text + "': write host:port, without " + scheme + "://");
        }
        return url.group(2);
    }

    /** Returns {@code http://} or {@code https://} if the address begins with that in any case, or else an empty string. */
    public static String httpPrefix(String text) {
        String scheme = scheme(parse(text));
        return scheme.matches("https?") ? scheme + "://" : "";
    }

    /**
     * Reads the URL of a server.
     *
     * @throws IllegalArgumentException if it has a path, or does not begin with http:// or https://
     */
    public static URI httpUrl(String text) {
        String url = text.strip();
        if (!url.matches("(?i)https?://[^/ ]+/?")) {
            throw new IllegalArgumentException("'" + text + "' is no address such as https://s3.example.org: "
                    + (url.contains("://") ? "only http(s)://host[:port] is allowed" : "say http:// or https://"));
        }
        return URI.create(httpPrefix(url) + url.substring(url.indexOf("//") + 2));
    }

    private static Matcher parse(String text) {
        Matcher url = URL.matcher(text.strip());
        if (!url.matches() || url.group(3) != null && !url.group(3).equals("/")) {
            throw new IllegalArgumentException("address '" + text + "' has a path: write only host:port");
        }
        return url;
    }

    private static String scheme(Matcher url) {
        return url.group(1) == null ? "" : url.group(1).toLowerCase(Locale.ROOT);
    }
}
