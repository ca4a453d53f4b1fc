package io.quorate.wal.archive;

import io.quorate.wal.log.Lsn;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * An object of an archive, or several that make one state.
 *
 * @param kind what it holds
 * @param first entry in it; of a state the last that it has applied
 * @param last entry in it
 * @param fromMillis cluster time of its first entry
 * @param toMillis cluster time of its last entry
 * @param bytes in all
 * @param crc CRC32C of all, one object behind the other
 * @param name of the object; of a state the beginning of the names of {@code objects}, numbered from 0
 * @param objects how many
 */
public record ArchivePiece(
        Kind kind, Lsn first, Lsn last, long fromMillis, long toMillis, long bytes, int crc, String name, int objects) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9.-]+(/[a-z0-9.-]+)*");

    /** What a piece holds. */
    public enum Kind {
        LOG,
        STATE
    }

    public ArchivePiece {
        Objects.requireNonNull(kind, "kind");
        checkName(name);
        if (last.compareTo(first) < 0 || objects < 1 || kind == Kind.LOG && objects != 1) {
            throw new IllegalArgumentException("piece " + name + " of entries " + first + " to " + last);
        }
    }

    /** As {@link ArchiveStore} has them. */
    static boolean isName(String name) {
        return NAME.matcher(name).matches() && !name.contains("..");
    }

    static void checkName(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("no name of an object: '" + name + "'");
        }
    }

    /** The name of one of its objects, from 0. */
    public String object(int number) {
        return objectName(kind, name, number);
    }

    Optional<String> firstMissingObject(Set<String> present) {
        return IntStream.range(0, objects)
                .mapToObj(this::object)
                .filter(object -> !present.contains(object))
                .findFirst();
    }

    static String objectName(Kind kind, String name, int number) {
        return kind == Kind.LOG ? name : name + "/" + String.format(Locale.ROOT, "%06d", number);
    }
}
