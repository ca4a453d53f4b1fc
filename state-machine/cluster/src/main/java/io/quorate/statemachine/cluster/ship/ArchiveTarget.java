package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Compression;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Where and how a slot's entries are archived. As text, in {@link io.quorate.wal.slot.Slot#target}: {@code archive:PLACE [compress=lz4|zstd]
 * [flush=SECONDS] [state=SECONDS] [keep=SECONDS] [backlog=BYTES] [marked=1]}.
 * @param place an absolute directory, the same for all nodes of the shard; or {@code s3://bucket/prefix} as typed. The text has it as an
 *     {@link S3PlaceUri}
 * @param compression of what is written, where that makes it smaller
 * @param flush an entry waits at most this long for others to share an object with
 * @param state how often the whole state is archived, too, so that a restore need not begin at the first entry
 * @param keep how far back a restore must reach, or {@link #FOREVER}
 * @param maxBacklogBytes of log that is not archived, above which the shard refuses appends; 0 for any number
 * @param marked whether a leader begins the archive only where it finds the marker that the check of the place has left; from feature level 13
 */
public record ArchiveTarget(
        String place,
        Compression compression,
        Duration flush,
        Duration state,
        Duration keep,
        long maxBacklogBytes,
        boolean marked) {
    /** The value of {@link #keep} with which nothing is deleted. */
    public static final Duration FOREVER = Duration.ZERO;

    private static final String SCHEME = "archive:";

    public ArchiveTarget {
        if (!place.startsWith("s3://") && (!place.startsWith("/") || place.contains(" "))) {
            throw new IllegalArgumentException(
                    "an archive is at s3://bucket/prefix, or in an absolute directory, which all nodes find,"
                            + " without spaces; not in '" + place + "'");
        }
        if (flush.toSeconds() < 1 || state.toSeconds() < 1 || !keep.isZero() && keep.toSeconds() < 1) {
            throw new IllegalArgumentException("times of an archive are at least a second");
        }
        if (maxBacklogBytes < 0) {
            throw new IllegalArgumentException("an archive with a backlog of " + maxBacklogBytes + " bytes");
        }
    }

    /** One that needs no marker. */
    public ArchiveTarget(
            String place,
            Compression compression,
            Duration flush,
            Duration state,
            Duration keep,
            long maxBacklogBytes) {
        this(place, compression, flush, state, keep, maxBacklogBytes, false);
    }

    /** One that holds no append back. */
    public ArchiveTarget(String place, Compression compression, Duration flush, Duration state, Duration keep) {
        this(place, compression, flush, state, keep, 0);
    }

    /** Returns whether the check of a place leaves a marker. A bucket cannot be unmounted, and earlier leaders do not know the setting. */
    public static boolean getsMarker(String place, Optional<LogVersions> shard) {
        return !place.startsWith("s3://")
                && shard.filter(versions -> versions.featureLevel() >= VersionSupport.SERVICES)
                        .isPresent();
    }

    /** Returns the same with or without the need for a marker. */
    public ArchiveTarget withMarker(boolean needed) {
        return new ArchiveTarget(place, compression, flush, state, keep, maxBacklogBytes, needed);
    }

    public static boolean isOne(String target) {
        return target.startsWith(SCHEME);
    }

    /** @throws IllegalArgumentException if it is none; says why */
    public static ArchiveTarget parse(String text) {
        if (!isOne(text)) {
            throw new IllegalArgumentException("'" + text + "' does not begin with " + SCHEME);
        }
        String[] words = text.strip().split(" +");
        Map<String, String> settings = new HashMap<>(Map.of(
                "compress", "zstd", "flush", "60", "state", "86400", "keep", "0", "backlog", "0", "marked", "0"));
        for (int i = 1; i < words.length; i++) {
            String[] setting = words[i].split("=", 2);
            if (setting.length < 2 || settings.replace(setting[0], setting[1]) == null) {
                throw new IllegalArgumentException("archive with '" + words[i] + "', which is not known");
            }
        }
        return new ArchiveTarget(
                S3PlaceUri.decode(words[0].substring(SCHEME.length())),
                ShipTarget.compression(settings.get("compress")),
                seconds(settings.get("flush")),
                seconds(settings.get("state")),
                seconds(settings.get("keep")),
                bytes(settings.get("backlog")),
                !settings.get("marked").equals("0"));
    }

    /** Checks the target of a new slot. Only an existing one may have a prefix that is cut short, so that its archive stays where it is. */
    static void checkNew(String text) {
        String place = parse(text).place();
        if (S3PlaceUri.isCut(text.substring(SCHEME.length()))) {
            throw new IllegalArgumentException("the prefix in '" + text + "' would be cut to " + place
                    + "; write '#' as %23 and '?' as %3F, or use the command of this release");
        }
    }

    private static long bytes(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is no number of bytes", e);
        }
    }

    private static Duration seconds(String text) {
        if (!text.matches("\\d{1,12}")) {
            throw new IllegalArgumentException("'" + text + "' is no number of seconds");
        }
        return Duration.ofSeconds(Long.parseLong(text));
    }

    /** The form that {@link #parse} reads. */
    @Override
    public String toString() {
        return SCHEME + S3PlaceUri.encode(place) + " compress="
                + compression.name().toLowerCase(Locale.ROOT) + " flush="
                + flush.toSeconds() + " state=" + state.toSeconds() + " keep=" + keep.toSeconds()
                + (maxBacklogBytes == 0 ? "" : " backlog=" + maxBacklogBytes)
                + (marked ? " marked=1" : "");
    }
}
