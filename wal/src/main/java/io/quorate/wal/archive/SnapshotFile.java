package io.quorate.wal.archive;

import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.ship.ShippedState.Copy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * An archive of one state in one file, which is written from its beginning to its end, and then only read. Thread-safe.
 *
 * <pre>
 * size  big-endian
 *    .  the objects of the state, one behind the other
 *    .  in version 2: the {@linkplain Archive#origin origin}
 *    .  {@link ArchiveManifest}
 *  4*N  length of each of these
 *    4  N
 *   18  QUORATE-SNAPSHOT 1, or 2
 * </pre>
 */
public final class SnapshotFile implements ArchiveStore {
    private static final Bytes MAGIC = Bytes.utf8("QUORATE-SNAPSHOT 1");
    private static final Bytes MAGIC_WITH_ORIGIN = Bytes.utf8("QUORATE-SNAPSHOT 2");
    private static final int TRAILER_BYTES = Integer.BYTES + MAGIC.length();
    private static final String MANIFEST = "manifest/1";
    private static final String ORIGIN = ArchiveNotes.ORIGIN + 1;
    private static final String STATE = "state";
    /** An object ends with the record that reaches this. A reader has one in memory. */
    private static final int OBJECT_BYTES = 8 << 20;

    private static final int MOST_OBJECT_BYTES = OBJECT_BYTES + LogRecord.MAX_BYTES;
    private static final int MOST_OBJECTS = 1 << 22;

    private final BlockFile file;
    /** Where each object begins, then the manifest, and where that ends. */
    private final long[] offsets;

    private final boolean hasOrigin;

    private SnapshotFile(BlockFile file, long[] offsets, boolean hasOrigin) {
        this.hasOrigin = hasOrigin;
        this.file = file;
        this.offsets = offsets;
    }

    /**
     * The archive in a file, which the caller closes when it is not read any more; empty if the file does not end as a snapshot does.
     *
     * @throws ArchiveDamagedException if it does, and is not whole
     */
    public static Optional<Archive> find(BlockFile file) throws IOException {
        long end = file.size() - TRAILER_BYTES;
        Bytes magic = end < 0 ? Bytes.EMPTY : Bytes.wrap(file.read(end + Integer.BYTES, MAGIC.length()));
        boolean hasOrigin = magic.equals(MAGIC_WITH_ORIGIN);
        if (!hasOrigin && !magic.equals(MAGIC)) {
            return Optional.empty();
        }
        int count = Bytes.wrap(file.read(end, Integer.BYTES)).intAt(0);
        requireWhole(count > (hasOrigin ? 2 : 1) && count <= Math.min(MOST_OBJECTS, end / Integer.BYTES));
        long index = end - count * Integer.BYTES;
        ByteBuffer lengths = ByteBuffer.wrap(file.read(index, count * Integer.BYTES));
        long[] offsets = new long[count + 1];
        for (int i = 0; i < count; i++) {
            int length = lengths.getInt();
            requireWhole(length > 0 && length <= MOST_OBJECT_BYTES);
            offsets[i + 1] = offsets[i] + length;
        }
        requireWhole(offsets[count] == index);
        return Archive.find(new SnapshotFile(file, offsets, hasOrigin));
    }

    private static void requireWhole(boolean fits) throws ArchiveDamagedException {
        if (!fits) {
            throw new ArchiveDamagedException(STATE, "the snapshot is not as long as its end says");
        }
    }

    @Override
    public synchronized Bytes get(String name) throws IOException {
        int objects = offsets.length - 2;
        int number = switch (name) {
            case MANIFEST -> objects;
            case ORIGIN -> objects - 1;
            default -> Integer.parseInt(name.substring(name.lastIndexOf('/') + 1));
        };
        if (number > objects) {
            throw new NoSuchFileException(name);
        }
        return Bytes.wrap(file.read(offsets[number], (int) (offsets[number + 1] - offsets[number])));
    }

    @Override
    public List<String> list(String prefix) {
        List<String> names = new ArrayList<>(hasOrigin ? List.of(MANIFEST, ORIGIN) : List.of(MANIFEST));
        int objects = offsets.length - 1 - names.size();
        for (int i = 0; i < objects; i++) {
            names.add(ArchivePiece.objectName(Kind.STATE, STATE, i));
        }
        return names.stream().filter(name -> name.startsWith(prefix)).toList();
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) throws IOException {
        throw new IOException("nothing is added to a snapshot");
    }

    @Override
    public void delete(String name) throws IOException {
        throw new IOException("nothing is removed from a snapshot");
    }

    /** Makes the bytes of a file of the parts of a state. For one thread. */
    public static final class Writer {
        private final ArchiveManifest empty;
        private final Optional<Bytes> origin;
        private final CRC32C crc = new CRC32C();
        private final List<Integer> lengths = new ArrayList<>();
        private long bytes;
        private int ofObject;

        public Writer(ShardId shard, String application) {
            this(shard, application, Optional.empty());
        }

        /** @param origin tells a restore where the shard runs. Release 0.8 cannot read a file that has one */
        public Writer(ShardId shard, String application, Optional<Bytes> origin) {
            this.origin = origin;
            this.empty = ArchiveManifest.empty(shard, application);
        }

        /** Adds what the file goes on with; behind the last part that is all of it. */
        public void write(ShippedState part, ByteArrayOutputStream out) {
            Bytes record = LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.LZ4))
                    .encoded();
            out.writeBytes(record.toArray());
            record.addTo(crc);
            bytes += record.length();
            ofObject += record.length();
            if (ofObject >= OBJECT_BYTES || part.last()) {
                lengths.add(ofObject);
                ofObject = 0;
            }
            if (part.last()) {
                end(part.copy(), out);
            }
        }

        private void end(Copy copy, ByteArrayOutputStream out) {
            long millis = copy.clusterTimeMillis();
            ArchivePiece state = new ArchivePiece(
                    Kind.STATE,
                    copy.lsn(),
                    copy.lsn(),
                    millis,
                    millis,
                    bytes,
                    (int) crc.getValue(),
                    STATE,
                    lengths.size());
            Bytes manifest = empty.with(state, copy.history()).encode();
            origin.ifPresent(content -> {
                out.writeBytes(content.toArray());
                lengths.add(content.length());
            });
            lengths.add(manifest.length());
            ByteBuffer end = ByteBuffer.allocate(manifest.length() + lengths.size() * Integer.BYTES + TRAILER_BYTES);
            end.put(manifest.buffer());
            lengths.forEach(end::putInt);
            Bytes magic = origin.isPresent() ? MAGIC_WITH_ORIGIN : MAGIC;
            out.writeBytes(end.putInt(lengths.size()).put(magic.buffer()).array());
        }
    }
}
