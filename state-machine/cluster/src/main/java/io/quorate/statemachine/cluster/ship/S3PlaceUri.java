package io.quorate.statemachine.cluster.ship;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The form in which a slot stores a place in S3. Releases up to 0.3 read it as a URI, so it stays one, and leaders of all releases write
 * to the same prefix. Everywhere else, a prefix is taken as it is typed. Directories pass unchanged. Pure.
 */
public final class S3PlaceUri {
    private static final String SCHEME = "s3://";
    private static final Pattern NOT_IN_A_PATH = Pattern.compile("[%#?\"<>\\[\\\\\\]^`{|}\\p{Z}\\p{Cc}]");

    private S3PlaceUri() {}

    /** Returns the URI that names exactly this place. */
    public static String encode(String place) {
        return place.startsWith(SCHEME)
                ? NOT_IN_A_PATH
                        .matcher(place)
                        .replaceAll(found -> URLEncoder.encode(found.group(), StandardCharsets.UTF_8)
                                .replace("+", "%20"))
                : place;
    }

    /** Returns the place that releases up to 0.3 use for a text: they end it at {@code #} or {@code ?}, and decode {@code %}. */
    public static String decode(String text) {
        if (!text.startsWith(SCHEME)) {
            return text;
        }
        try {
            URI uri = new URI(text);
            String bucket = uri.getHost() != null ? uri.getHost() : uri.getAuthority();
            return SCHEME + Objects.requireNonNullElse(bucket, "") + uri.getPath();
        } catch (URISyntaxException neverOpenedByThoseReleases) {
            return text;
        }
    }

    /** Returns whether reading a text as a URI drops its end. */
    public static boolean isCut(String text) {
        return text.startsWith(SCHEME) && (text.contains("#") || text.contains("?"));
    }
}
