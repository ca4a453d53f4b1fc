package io.quorate.failover.backup;

import io.quorate.topology.ShardId;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A fact about a backup that arises after its commit. It is an empty object named {@code note1.NUMBER.KIND.MILLIS.SINCE.ID}, so one listing
 * reads all notes, and a full disk usually still takes one.
 *
 * @param millis when the note was written, or when a hold ends
 * @param sinceMillis for a verification, when the object was read that has gone unread for longest; for a pin, a hash of the shard's
 *     name
 * @param id that of the backup's manifest, because an emptied place uses its numbers again; for a hold, that of the holder
 */
record PlaceNote(int number, Kind kind, long millis, long sinceMillis, UUID id) {
    static final String PREFIX = "note1.";

    private static final Pattern NAME = Pattern.compile("note1\\.([1-9][0-9]{0,8})\\.(verified|damaged|hold|pinned)"
            + "\\.([0-9]{1,18})\\.([0-9]{1,18})\\.([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    /** What a note says. */
    enum Kind {
        VERIFIED,
        DAMAGED,
        /** A restore or a check is reading the backup. */
        HOLD,
        /** The backup has writes or a striped file that the cluster has lost, which later backups do not show. */
        PINNED
    }

    static Optional<PlaceNote> parse(String name) {
        return Optional.of(NAME.matcher(name))
                .filter(Matcher::matches)
                .map(parts -> new PlaceNote(
                        Integer.parseInt(parts.group(1)),
                        Kind.valueOf(parts.group(2).toUpperCase(Locale.ROOT)),
                        Long.parseLong(parts.group(3)),
                        Long.parseLong(parts.group(4)),
                        UUID.fromString(parts.group(5))));
    }

    static PlaceNote pin(int number, UUID id, ShardId shard, long nowMillis) {
        return new PlaceNote(number, Kind.PINNED, nowMillis, hashOf(shard), id);
    }

    private static long hashOf(ShardId shard) {
        return Integer.toUnsignedLong(shard.value().hashCode());
    }

    boolean pins(ShardId shard) {
        return kind == Kind.PINNED && sinceMillis == hashOf(shard);
    }

    String name() {
        return PREFIX + number + "." + kind.name().toLowerCase(Locale.ROOT) + "." + millis + "." + sinceMillis + "."
                + id;
    }

    /** Returns whether it gives the result of reading the backup. */
    boolean isCheck() {
        return kind == Kind.VERIFIED || kind == Kind.DAMAGED;
    }

    boolean holdsAt(long nowMillis) {
        return kind == Kind.HOLD && millis > nowMillis;
    }
}
