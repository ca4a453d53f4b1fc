package io.quorate.wal.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Decides whether a place that a remote caller names is at or below one that the node's configuration lists. */
public final class AllowedPlaces {
    private static final String S3 = "s3://";
    /** A bucket has no user, port or query, so a place cannot choose the server. */
    private static final Pattern S3_PLACE = Pattern.compile("s3://[\\w.-]+(/.*)?");
    /** Servers and proxies may resolve these, and thereby leave the prefix. */
    private static final Pattern S3_DETOUR = Pattern.compile("\\.\\.|[%\\\\\\p{Cntrl}]");

    private AllowedPlaces() {}

    /**
     * Returns the place.
     *
     * @throws IllegalArgumentException unless it is a plain absolute directory, or a plain place in S3
     */
    public static String checkForm(String place) {
        if (place.startsWith(S3)) {
            if (!S3_PLACE.matcher(place).matches() || S3_DETOUR.matcher(place).find()) {
                throw new IllegalArgumentException(
                        "'" + place + "' must have the form s3://bucket/prefix, without '..', '%' or a backslash");
            }
        } else if (!Path.of(place).isAbsolute() || !Path.of(place).normalize().equals(Path.of(place))) {
            throw new IllegalArgumentException(
                    "'" + place + "' must be s3://bucket/prefix, or an absolute directory without '.' or '..'");
        }
        return place;
    }

    /** @throws IllegalArgumentException as {@link #checkForm} does */
    public static boolean allow(List<String> allowed, String place) throws IOException {
        checkForm(place);
        for (String root : allowed) {
            if (root.startsWith(S3) == place.startsWith(S3) && contains(root, place)) {
                return true;
            }
        }
        return false;
    }

    private static boolean contains(String root, String place) throws IOException {
        if (root.startsWith(S3)) {
            return (place + "/").startsWith(root.replaceFirst("/*$", "/"));
        }
        // The first test keeps the node from looking at any other part of its file system.
        return Path.of(place).startsWith(root) && withoutLinks(Path.of(place)).startsWith(withoutLinks(Path.of(root)));
    }

    private static Path withoutLinks(Path path) throws IOException {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                ? path.toRealPath()
                : withoutLinks(path.getParent()).resolve(path.getFileName());
    }
}
