package io.quorate.wal.archive;

import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.io.LocalizedDigits;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * One shard's archive: objects, and a manifest that says which of them count. Objects hold what was sent to a standby, had there been one:
 * records of kind {@code SHIPPED} or {@code STATE}, one behind the other. A new version of the manifest is an object of its own, whose name can be
 * taken once; so of two writers one is told to look again. Blocking; not thread-safe.
 */
public final class Archive {
    private static final String MANIFESTS = "manifest/";
    /** Versions that stay, for whoever reads just now. */
    private static final int KEPT_MANIFESTS = 8;

    private static final int MANY_PIECES = 256;
    private static final long SMALL_BYTES = 1 << 20;
    private static final long MERGED_BYTES = 16 << 20;

    private final ArchiveStore store;
    private ArchiveManifest manifest;
    private boolean stray;
    private boolean needsMarker;

    /** Objects that were written since the last attempt to put a manifest: none can name them. */
    private final List<String> unnamed = new ArrayList<>();

    private Archive(ArchiveStore store, ArchiveManifest manifest) {
        this.store = store;
        this.manifest = manifest;
    }

    /**
     * Opens one, or begins it.
     *
     * @throws ArchiveDamagedException if its manifest cannot be read
     */
    public static Archive open(ArchiveStore store, ShardId shard, String application) throws IOException {
        return new Archive(store, newest(store).orElseGet(() -> ArchiveManifest.empty(shard, application)));
    }

    /** Opens one that is there; empty if there is none. */
    public static Optional<Archive> find(ArchiveStore store) throws IOException {
        return newest(store).map(manifest -> new Archive(store, manifest));
    }

    private static Optional<ArchiveManifest> newest(ArchiveStore store) throws IOException {
        List<String> versions = manifestNames(store);
        if (versions.isEmpty()) {
            return Optional.empty();
        }
        String name = versions.get(versions.size() - 1);
        try {
            return Optional.of(
                    ArchiveManifest.decode(Long.parseLong(name.substring(MANIFESTS.length())), store.get(name)));
        } catch (CorruptFormatException | NumberFormatException e) {
            throw new ArchiveDamagedException(name, e.getMessage());
        }
    }

    /** Returns the names of the manifests, oldest first. Their digits may be {@link LocalizedDigits}. */
    private static List<String> manifestNames(ArchiveStore store) throws IOException {
        return store.list(MANIFESTS).stream()
                .sorted(Comparator.comparing(LocalizedDigits::toAscii))
                .toList();
    }

    /** Returns the name under which an object is listed, which differs if it has {@link LocalizedDigits}. */
    private static Optional<String> storedName(String name, List<String> listed) {
        return listed.stream()
                .filter(stored -> LocalizedDigits.toAscii(stored).equals(name))
                .findFirst();
    }

    private static String manifestName(long version) {
        return MANIFESTS + String.format(Locale.ROOT, "%012d", version);
    }

    /** Looks again: pieces may have been put together, or forgotten. True if it has changed. */
    public boolean reload() throws IOException {
        ArchiveManifest before = manifest;
        manifest = newest(store).orElse(manifest);
        return !manifest.equals(before);
    }

    /** The same archive, for another thread to read. */
    public Archive another() {
        return new Archive(store, manifest);
    }

    /** As it was read or written last. */
    public ArchiveManifest manifest() {
        return manifest;
    }

    /** Notes what the wall clock of the leader shows; it is written with the next piece. */
    public void date(WallTimes.Span seen) {
        manifest = manifest.with(manifest.times().with(seen));
    }

    /** What a piece that is to be written holds. */
    public record Content(Lsn first, Lsn last, long fromMillis, long toMillis, LogHistory history) {}

    /**
     * Begins a piece.
     *
     * @param name of its objects, which nobody else takes
     */
    public PieceWriter begin(Kind kind, String name) {
        return new PieceWriter(kind, (kind == Kind.LOG ? "log/" : "state/") + name);
    }

    /** Writes a piece: its objects first, then its name in the manifest. What is not finished is no part of the archive. */
    public final class PieceWriter {
        private final Kind kind;
        private final String name;
        private final CRC32C crc = new CRC32C();
        private long bytes;
        private int objects;

        private PieceWriter(Kind kind, String name) {
            this.kind = kind;
            this.name = name;
        }

        /** @param object records, one behind the other */
        public void put(Bytes object) throws IOException {
            put(List.of(object));
        }

        /** Writes one object, which is the concatenation of the slices. */
        public void put(List<Bytes> slices) throws IOException {
            putObject(ArchivePiece.objectName(kind, name, objects), slices);
            for (Bytes slice : slices) {
                slice.addTo(crc);
                bytes += slice.length();
            }
            objects++;
        }

        /** @return false if somebody else changed the archive meanwhile: nothing was added, and {@link #manifest} is theirs */
        public boolean finish(Content content) throws IOException {
            ArchivePiece piece = new ArchivePiece(
                    kind,
                    content.first(),
                    content.last(),
                    content.fromMillis(),
                    content.toMillis(),
                    bytes,
                    (int) crc.getValue(),
                    name,
                    objects);
            requireThere(name, objects);
            return publish(manifest.with(piece, content.history()));
        }
    }

    private void putObject(String name, List<Bytes> slices) throws IOException {
        unnamed.add(name); // first: a put that fails may have had its effect
        if (!SlicedStore.put(store, name, slices)) {
            unnamed.remove(name);
            throw new IOException("object " + name + " is there already");
        }
    }

    /** Removes the objects of a piece or a merge that broke off before its manifest was put. */
    public void abandon() {
        boolean interrupted = Thread.interrupted(); // a store may refuse every call of an interrupted thread
        try {
            unnamed.forEach(this::remove);
            unnamed.clear();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A name that is taken counts only if it is the newest: those of old versions become free again. */
    private boolean publish(ArchiveManifest next) throws IOException {
        String name = manifestName(next.version());
        checkPresent();
        List<String> written = List.copyOf(unnamed);
        unnamed.clear(); // whatever is answered, the manifest may be there
        if (store.putIfAbsent(name, next.encode())) {
            List<String> versions = manifestNames(store);
            boolean elsewhere = versions.size() < Math.min(2, next.version()); // than its predecessor
            if (!elsewhere && versions.get(versions.size() - 1).equals(name)) {
                manifest = next;
                if (next.version() > KEPT_MANIFESTS) {
                    storedName(manifestName(next.version() - KEPT_MANIFESTS), versions)
                            .ifPresent(this::remove);
                }
                return true;
            }
            remove(name);
        }
        manifest = newest(store).orElse(manifest);
        Set<String> named = namedObjects();
        written.stream().filter(object -> !named.contains(object)).forEach(unnamed::add);
        return false;
    }

    /** Marks the place where an archive is to begin. */
    public static void leaveMarker(ArchiveStore store) throws IOException {
        store.putIfAbsent(ArchiveNotes.MARKER, Bytes.EMPTY);
    }

    /** Makes the first manifest depend on the {@linkplain #leaveMarker marker}, and looks for that now. */
    public void requireMarker() throws IOException {
        needsMarker = true;
        checkPresent();
    }

    /** Fails if the store has lost the manifests of an archive that was begun, or lacks the marker of one that needs it to begin. */
    public void checkPresent() throws IOException {
        if (needsMarker && manifest.version() == 0) {
            requireThere(ArchiveNotes.MARKER, 1);
        }
        requireThere(MANIFESTS, manifest.version() > 0 ? 1 : 0);
    }

    /** A mount point without its file system takes what is written, too. */
    private void requireThere(String prefix, int objects) throws IOException {
        if (store.list(prefix).size() < objects) {
            throw new IOException(prefix + " is not in " + store + " any more: is its file system mounted?");
        }
    }

    /** What cannot be removed takes room, and does no harm. */
    void remove(String name) {
        try {
            store.delete(name);
        } catch (IOException e) {
            stray = true;
        }
    }

    /** Whether something that nobody needs could not be removed. */
    public boolean hasStrays() {
        return stray;
    }

    private void remove(List<ArchivePiece> pieces) {
        for (ArchivePiece piece : pieces) {
            for (int i = 0; i < piece.objects(); i++) {
                remove(piece.object(i));
            }
        }
    }

    /**
     * Removes what is needed only to go back further than a time.
     *
     * @return false if somebody else changed the archive meanwhile
     */
    public boolean forgetBefore(long millis) throws IOException {
        Optional<ArchiveManifest> shorter = manifest.without(millis);
        if (shorter.isEmpty()) {
            return true;
        }
        List<ArchivePiece> gone = new ArrayList<>(manifest.pieces());
        gone.removeAll(shorter.get().pieces());
        boolean published = publish(shorter.get());
        if (published) {
            remove(gone);
        }
        return published;
    }

    /**
     * Puts small pieces of the log together, where there are many: so the manifest stays short however often entries are written.
     *
     * @param name of the object, which nobody else takes
     * @param damaged pieces that stay as they are
     * @return false if somebody else changed the archive meanwhile
     */
    public boolean merge(String name, Set<ArchivePiece> damaged) throws IOException {
        List<ArchivePiece> parts = manifest.without(damaged).smallNeighbours(MANY_PIECES, SMALL_BYTES, MERGED_BYTES);
        if (parts.isEmpty()) {
            return true;
        }
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        for (ArchivePiece part : parts) {
            read(part, record -> record.encoded().writeTo(whole));
        }
        Bytes object = Bytes.wrap(whole.toByteArray());
        String objectName = "log/" + name;
        putObject(objectName, List.of(object));
        requireThere(objectName, 1);
        ArchivePiece first = parts.get(0);
        ArchivePiece last = parts.get(parts.size() - 1);
        ArchivePiece merged = new ArchivePiece(
                Kind.LOG,
                first.first(),
                last.last(),
                first.fromMillis(),
                last.toMillis(),
                object.length(),
                object.crc32c(),
                objectName,
                1);
        boolean published = publish(manifest.with(merged, parts));
        if (published) {
            remove(parts);
        }
        return published;
    }

    /** Objects that the manifest does not name: of writers that did not finish, or that are writing just now. */
    public List<String> strays() throws IOException {
        Set<String> named = namedObjects();
        return store.list("").stream()
                .filter(name -> !name.startsWith(MANIFESTS) && !name.startsWith(ArchiveNotes.PREFIX))
                .filter(name -> !named.contains(LocalizedDigits.toAscii(name)))
                .toList();
    }

    private Set<String> namedObjects() {
        Set<String> named = new HashSet<>();
        for (ArchivePiece piece : manifest.pieces()) {
            for (int i = 0; i < piece.objects(); i++) {
                named.add(piece.object(i));
            }
        }
        return named;
    }

    /** Lists all objects, and fails unless this manifest is the newest among them. */
    List<String> listCurrent() throws IOException {
        List<String> listed = store.list("");
        Optional<String> newest = listed.stream()
                .filter(name -> name.startsWith(MANIFESTS))
                .map(LocalizedDigits::toAscii)
                .max(Comparator.naturalOrder());
        if (manifest.version() > 0 && !newest.equals(Optional.of(manifestName(manifest.version())))) {
            checkPresent();
            throw new IOException("another writer has changed " + store + ", or it was put back to an earlier copy");
        }
        return listed;
    }

    /** Writes the manifest again if its object is damaged. */
    void repairManifest() throws IOException {
        try {
            newest(store);
        } catch (ArchiveDamagedException e) {
            if (!publish(manifest.repeated())) {
                throw e;
            }
        }
    }

    /** Reads the notes. */
    public ArchiveNotes notes() throws IOException {
        return new ArchiveNotes(store.list(ArchiveNotes.PREFIX));
    }

    /** Notes that archiving has ended in order, and that the archive has every write up to a wall time. */
    public void noteEnd(Instant time) throws IOException {
        checkPresent();
        store.putIfAbsent(ArchiveNotes.ended(manifest.end(), time), Bytes.EMPTY);
    }

    /** Deletes the notes of earlier ends. One that stays is void, because it names an earlier entry. */
    public void forgetEnds() throws IOException {
        notes().startingWith(ArchiveNotes.ENDED).forEach(this::remove);
    }

    /**
     * Replaces the note of where the archived shard runs, and returns its number.
     *
     * @throws IOException also if another writer has changed the archive
     */
    public long noteOrigin(Bytes content) throws IOException {
        ArchiveNotes before = new ArchiveNotes(listCurrent());
        long number = before.newestOrigin() + 1;
        if (!store.putIfAbsent(ArchiveNotes.ORIGIN + number, content)) {
            throw new IOException("another writer has changed " + store);
        }
        before.startingWith(ArchiveNotes.ORIGIN).forEach(this::remove);
        return number;
    }

    /** Returns what {@link #noteOrigin} wrote last. Release 0.5 and earlier wrote nothing. */
    public Optional<Bytes> origin() throws IOException {
        try {
            return newestOrigin();
        } catch (NoSuchFileException replacedMeanwhile) {
            return newestOrigin();
        }
    }

    private Optional<Bytes> newestOrigin() throws IOException {
        long number = notes().newestOrigin();
        return number == 0 ? Optional.empty() : Optional.of(store.get(ArchiveNotes.ORIGIN + number));
    }

    /** Notes that the archive once had entries after its present end. */
    public void noteLostEnd() throws IOException {
        store.putIfAbsent(ArchiveNotes.lost(manifest.end().next()), Bytes.EMPTY);
    }

    /** Notes that the log cannot be continued, so that the gap before the next state is reported. */
    public void noteSkippedLog() throws IOException {
        store.putIfAbsent(ArchiveNotes.SKIPPED + manifest.end().next().value(), Bytes.EMPTY);
    }

    /** Tells the shard's leaders and later restores the result of reading a piece, if the place can be written. */
    public void noteCheck(ArchivePiece piece, boolean intact) {
        if (intact) {
            remove(ArchiveNotes.damaged(piece));
        } else {
            tryNote(ArchiveNotes.damaged(piece));
        }
    }

    boolean tryNote(String name) {
        try {
            store.putIfAbsent(name, Bytes.EMPTY);
            return true;
        } catch (IOException readOnlyOrFull) {
            return false;
        }
    }

    /** Returns a view without the states that are known to be damaged, if that still reaches an entry and a cluster time; else this. */
    public Archive avoidingDamage(Lsn target, long millis) throws IOException {
        ArchiveNotes notes = notes();
        Set<String> present =
                store.list("state/").stream().map(LocalizedDigits::toAscii).collect(Collectors.toSet());
        List<ArchivePiece> damaged = manifest.pieces().stream()
                .filter(piece -> piece.kind() == Kind.STATE)
                .filter(piece -> notes.isDamaged(piece)
                        || piece.firstMissingObject(present).isPresent())
                .toList();
        List<ArchivePiece> usual = manifest.path(Lsn.ZERO, target, millis);
        if (usual.stream().noneMatch(damaged::contains)) {
            return this;
        }
        ArchiveManifest rest = manifest.without(damaged);
        return RestorableEntries.of(rest.pieces()).contains(usual.get(0).last().value())
                ? new Archive(store, rest)
                : this;
    }

    /** Sees the records of a piece. */
    public interface Reader {
        void read(LogRecord record) throws IOException;
    }

    /**
     * Reads a piece, and checks all of it.
     *
     * @throws ArchiveDamagedException if an object is missing or is not as it was written; what was read before it was intact
     */
    public void read(ArchivePiece piece, Reader reader) throws IOException {
        CRC32C crc = new CRC32C();
        for (int i = 0; i < piece.objects(); i++) {
            List<Bytes> slices = slicesOf(piece.object(i));
            slices.forEach(slice -> slice.addTo(crc));
            for (LogRecord record : recordsOf(piece.object(i), slices)) {
                reader.read(record);
            }
        }
        if ((int) crc.getValue() != piece.crc()) {
            throw new ArchiveDamagedException(piece.name(), "its checksum is not that of the manifest");
        }
    }

    /**
     * Returns the {@link LogEntry#checksum} of a piece's last entry, or 0 for a state that has none. It reads only the last object.
     *
     * @throws ArchiveDamagedException if that is missing or damaged
     */
    public int lastChecksum(ArchivePiece piece) throws IOException {
        String name = piece.object(piece.objects() - 1);
        List<LogRecord> records = recordsOf(name, slicesOf(name));
        try {
            Bytes payload = records.get(records.size() - 1).payload();
            if (piece.kind() == Kind.STATE) {
                return ShippedState.decode(payload).copy().checksum();
            }
            List<LogEntry> entries = ShippedEntries.decode(payload).entries();
            return entries.get(entries.size() - 1).checksum();
        } catch (CorruptFormatException | IndexOutOfBoundsException e) {
            throw new ArchiveDamagedException(name, "it does not end with an entry: " + e.getMessage());
        }
    }

    private List<Bytes> slicesOf(String name) throws IOException {
        return findSlices(name).orElseThrow(() -> new ArchiveDamagedException(name, "it is not there"));
    }

    /** Returns whether the store denies that it has an object. */
    boolean lacks(String name) throws IOException {
        try {
            return findSlices(name).isEmpty();
        } catch (ArchiveDamagedException e) {
            return false;
        }
    }

    Optional<List<Bytes>> findSlices(String name) throws IOException {
        try {
            return Optional.of(SlicedStore.get(store, name));
        } catch (NoSuchFileException e) {
            return slicesUnderLocalizedName(name);
        }
    }

    private Optional<List<Bytes>> slicesUnderLocalizedName(String name) throws IOException {
        try {
            // Only the objects of a state were ever stored with such digits and named in a manifest.
            List<String> siblings =
                    name.startsWith("state/") ? store.list(name.substring(0, name.lastIndexOf('/') + 1)) : List.of();
            return Optional.of(SlicedStore.get(
                    store, storedName(name, siblings).orElseThrow(() -> new NoSuchFileException(name))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static List<LogRecord> recordsOf(String name, List<Bytes> slices) throws ArchiveDamagedException {
        List<LogRecord> records = new ArrayList<>();
        try {
            for (Bytes slice : slices) {
                for (int at = 0; at < slice.length(); ) {
                    LogRecord record = LogRecord.decode(slice, at);
                    records.add(record);
                    at += record.length();
                }
            }
            return records;
        } catch (CorruptFormatException e) {
            if (slices.size() == 1) {
                throw new ArchiveDamagedException(name, e.getMessage());
            }
            return recordsOf(name, List.of(SlicedStore.join(slices))); // The error then counts from the object's start.
        }
    }
}
