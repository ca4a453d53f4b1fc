package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.ship.CompressedBytes;
import io.quorate.wal.ship.Compression;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * A sequence of items in the objects {@code PATH/0}, {@code PATH/1} and so on. No item spans two objects.
 *
 * <pre>
 * offset size  big-endian
 *      0    1  version, 1
 *      1    1  {@link Compression}
 *      2    4  length of the items before they were compressed
 *      6    .  items, and then the CRC32C of all before it
 * </pre>
 *
 * @param path relative to the place, because later backups refer to it
 * @param sizeBytes of the items before they were compressed
 * @param crc32c of those items, which shows that each object is the one that was written under its name; empty in backups of release 0.4
 */
record ObjectRun(String path, int objects, long sizeBytes, Optional<Integer> crc32c) {
    private static final int VERSION = 1;

    ObjectRun(String path, int objects, long sizeBytes) {
        this(path, objects, sizeBytes, Optional.empty());
    }

    /** @throws CorruptFormatException if the object is damaged */
    static Bytes itemsOf(Bytes object) {
        Decoder in = new Decoder("the object", Decoder.verified("the object", object)).version(VERSION);
        int compression = in.u8();
        int length = in.i32();
        return CompressedBytes.decompress(compression, in.rest(), length);
    }

    /** Writes a run, and holds one object. */
    static final class Writer {
        private final ArchiveStore place;
        private final String path;
        private final int objectBytes;
        private final CRC32C checksum = new CRC32C();
        private Encoder items = new Encoder();
        private int objects;
        private long sizeBytes;

        Writer(ArchiveStore place, String path, int objectBytes) {
            this.place = place;
            this.path = path;
            this.objectBytes = objectBytes;
        }

        void add(Consumer<Encoder> item) throws IOException {
            item.accept(items);
            if (items.view().length() >= objectBytes) {
                flush();
            }
        }

        ObjectRun finish() throws IOException {
            if (!items.view().isEmpty()) {
                flush();
            }
            // A mount point takes writes even after it has lost its file system.
            if (objects > 0 && place.list(path + "/").size() < objects) {
                throw new IOException(path + " is not in " + place + " any more; is its file system mounted?");
            }
            return new ObjectRun(path, objects, sizeBytes, Optional.of((int) checksum.getValue()));
        }

        private void flush() throws IOException {
            Bytes plain = items.view();
            Optional<Bytes> packed = CompressedBytes.compress(Compression.LZ4, plain);
            Bytes object = new Encoder(packed.orElse(plain).length() + 10)
                    .u8(VERSION)
                    .u8((packed.isPresent() ? Compression.LZ4 : Compression.NONE).ordinal())
                    .i32(plain.length())
                    .raw(packed.orElse(plain))
                    .checksum()
                    .view();
            if (!place.putIfAbsent(path + "/" + objects, object)) {
                throw new IOException("another backup writes to " + place + "/" + path);
            }
            plain.addTo(checksum);
            objects++;
            sizeBytes += plain.length();
            items = new Encoder(plain.length());
        }
    }

    /** Reads a run, and holds one object. */
    static final class Reader {
        private final ArchiveStore place;
        private final ObjectRun run;
        private final CRC32C checksum = new CRC32C();
        private Decoder items = new Decoder("an empty run", Bytes.EMPTY);
        private int fetched;

        Reader(ArchiveStore place, ObjectRun run) {
            this.place = place;
            this.run = run;
        }

        /**
         * Returns the next item, or nothing at the end.
         *
         * @throws ArchiveDamagedException if an object is missing or damaged
         */
        <T> Optional<T> next(Function<Decoder, T> item) throws IOException {
            try {
                if (items.remaining() == 0 && fetched < run.objects()) {
                    Bytes content = itemsOf(place.get(run.path() + "/" + fetched++));
                    content.addTo(checksum);
                    if (fetched == run.objects()
                            && run.crc32c()
                                    .filter(crc -> crc != (int) checksum.getValue())
                                    .isPresent()) {
                        throw damaged("it and the objects before it do not add up to what was written");
                    }
                    items = new Decoder("the object's content", content);
                }
                return items.remaining() == 0 ? Optional.empty() : Optional.of(item.apply(items));
            } catch (NoSuchFileException e) {
                throw damaged("it is missing");
            } catch (CorruptFormatException e) {
                throw damaged(e.getMessage());
            }
        }

        private ArchiveDamagedException damaged(String why) {
            return new ArchiveDamagedException(run.path() + "/" + (fetched - 1), why);
        }
    }
}
