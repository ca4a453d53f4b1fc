package io.quorate.wal.stripe.chunk;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The chunks of one seat of an object, one behind the other in the order of stripes, in one file of a node. No two such files of a group
 * ever have the same identity.
 *
 * @param group consensus group that the object belongs to
 * @param version of the object
 * @param seat of the object
 * @param epoch of the place
 * @param chunkBytes of a chunk that is full
 */
public record ChunkFile(UUID group, Lsn version, int seat, Lsn epoch, int chunkBytes) {
    private static final Pattern NAME = Pattern.compile("([0-9]{1,19})-([0-9]{1,3})-([0-9]{1,19})-([0-9]{1,9})");

    public ChunkFile {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(version, "version");
        Objects.requireNonNull(epoch, "epoch");
        if (chunkBytes < 0 || chunkBytes > StripeForm.MOST_CHUNK_BYTES) {
            throw new IllegalArgumentException("chunks of " + chunkBytes + " bytes");
        }
    }

    /** What comes before all of a group in the order of names. */
    public static ChunkFile before(UUID group) {
        return new ChunkFile(group, Lsn.ZERO, 0, Lsn.ZERO, 0);
    }

    /** The one in which a seat's chunks are. */
    public static ChunkFile of(UUID group, StripedObject object, int seat) {
        return of(group, object, seat, object.seats().get(seat).place().epoch());
    }

    /** The one in which they are, or were, in another epoch. */
    public static ChunkFile of(UUID group, StripedObject object, int seat, Lsn epoch) {
        return new ChunkFile(group, object.version(), seat, epoch, object.form().chunkBytes());
    }

    /** Its name on disk, without an ending. */
    String name() {
        return version + "-" + seat + "-" + epoch + "-" + chunkBytes;
    }

    /** Reads what {@link #name} gave; empty for anything else. */
    static Optional<ChunkFile> parse(UUID group, String name) {
        Matcher matcher = NAME.matcher(name);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ChunkFile(
                    group,
                    new Lsn(Long.parseLong(matcher.group(1))),
                    Integer.parseInt(matcher.group(2)),
                    new Lsn(Long.parseLong(matcher.group(3))),
                    Integer.parseInt(matcher.group(4))));
        } catch (IllegalArgumentException tooLarge) {
            return Optional.empty();
        }
    }

    /** How long the file is with all chunks of an object. */
    public static long bytesOf(StripedObject object) {
        return object.stripes() * ChunkFrame.HEADER_BYTES + object.form().seatBytes(object.length());
    }

    long offsetOf(long stripe) {
        return stripe * (ChunkFrame.HEADER_BYTES + chunkBytes);
    }

    /** For messages. */
    @Override
    public String toString() {
        return "chunks " + name() + " of " + group;
    }
}
