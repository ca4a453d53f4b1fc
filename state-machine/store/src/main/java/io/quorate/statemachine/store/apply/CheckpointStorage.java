package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable checkpoints of one replica: directories {@code checkpoint.TERM_INDEX} in a directory of their own,
 * which Ratis replaces as a whole when it installs a snapshot. The live state lies elsewhere.
 *
 * <p>Two checkpoints are kept, and those that are on their way to another peer: without that, an install that takes longer than two
 * checkpoints would fail every time.
 */
public final class CheckpointStorage {
    private static final Logger log = LoggerFactory.getLogger(CheckpointStorage.class);
    private static final String PREFIX = "checkpoint.";
    private static final int KEPT = 2;
    /** Longest silence of a sender that is still at work: Ratis itself gives up earlier. */
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** For whoever received one to catch up with what was written meanwhile, which may be as much. */
    private static final long CATCH_UP_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** When a part of a checkpoint was last sent to a peer, and how much all of it is. */
    private record Sending(long nanos, long bytes) {
        boolean isWithin(long span) {
            return System.nanoTime() - nanos <= span;
        }
    }

    /** Set when the group is opened. */
    private volatile Path directory;

    private final Map<Long, Sending> sendings = new ConcurrentHashMap<>();
    private final TransferSetbacks setbacks = new TransferSetbacks();
    /** No checkpoint up to this index is kept for a transfer any more. */
    private final AtomicLong abandonedIndex = new AtomicLong(-1);

    private final Object deleting = new Object();

    private volatile Optional<StateCheckpoint> latest = Optional.empty();
    private volatile boolean shortOfSpace;
    private volatile boolean keepsOne;
    private volatile boolean afterDeletions;
    private volatile boolean spared;
    private volatile Checks checks = new Checks() {};

    /** Makes up for a store that is opened without reading its whole checkpoint. The defaults suit a store that reads all of it. */
    public interface Checks {
        /** Returns whether a member that cannot check a checkpoint before it replaces its own may receive one. Does not block. */
        default boolean maySend() {
            return true;
        }

        /** Returns whether the oldest checkpoints and the log must stay for a salvage, because later checkpoints may inherit damage. */
        default boolean keepsFallback() {
            return false;
        }

        /** Is told when a transfer begins, because a receiver that finds damage does not tell the sender. Does not block. */
        default void sending() {}

        /** Reads what opening a received checkpoint would leave unread, and throws as opening would. */
        default void verifyReceived(Path checkpoint) {}
    }

    /** For a group that is being opened: the directory becomes known at {@link #locate}. */
    public CheckpointStorage() {}

    /** For a look at a group that is not open. */
    public CheckpointStorage(Path directory) {
        this.directory = directory;
    }

    public void locate(Path given) {
        directory = given;
    }

    public void useChecks(Checks ofReplica) {
        checks = ofReplica;
    }

    public Checks checks() {
        return checks;
    }

    public Path directory() {
        return directory;
    }

    /**
     * Looks again at what is on disk. The name of the returned checkpoint is durable, so the log up to it may be deleted: its writer may
     * have been killed after the rename, or may not have reached its fsync yet.
     */
    public Optional<StateCheckpoint> reload() throws IOException {
        Optional<StateCheckpoint> found = newest();
        if (found.isPresent() && !found.equals(latest)) {
            DurableFiles.syncDirectory(directory);
        }
        latest = found;
        return found;
    }

    /** Returns the newest checkpoint as of the last {@link #reload}. */
    Optional<StateCheckpoint> latest() {
        return latest;
    }

    /** Notes that a part of a checkpoint is being sent to another member, which keeps the checkpoint and the log after it. */
    public void sending(long index, long bytes) {
        setbacks.sending(index, System.nanoTime());
        if (index > abandonedIndex.get() && sendings.put(index, new Sending(System.nanoTime(), bytes)) == null) {
            checks.sending();
        }
    }

    /** Stops keeping a checkpoint and all older ones for transfers, because the disk needs their space. */
    public void abandon(long index) {
        abandonedIndex.accumulateAndGet(index, Math::max);
        sendings.keySet().removeIf(sent -> sent <= index);
        setbacks.abandoned();
    }

    /** Stops keeping checkpoints and log for earlier transfers, because all members have caught up. One that still runs renews its claim. */
    public void forgetTransfers() {
        sendings.clear();
    }

    public TransferSetbacks setbacks() {
        return setbacks;
    }

    /** Returns the checkpoint at an index, if it still exists, and keeps it like one that is {@linkplain #sending being sent}. */
    public Optional<StateCheckpoint> retain(long index) throws IOException {
        synchronized (deleting) {
            Optional<StateCheckpoint> found = list().stream()
                    .filter(one -> one.index() == index && index > abandonedIndex.get())
                    .findFirst();
            found.ifPresent(one -> sending(index, sizeOf(one)));
            return found;
        }
    }

    public Optional<StateCheckpoint> newest() throws IOException {
        List<StateCheckpoint> all = list();
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(all.size() - 1));
    }

    /** Returns the size of the newest checkpoint; 0 if there is none, or while it cannot be read. */
    public long newestBytes() {
        try {
            Optional<StateCheckpoint> found = directory == null ? Optional.empty() : newest();
            return found.map(this::sizeOf).orElse(0L);
        } catch (IOException e) {
            log.debug("cannot list the checkpoints in {}", directory, e);
            return 0;
        }
    }

    private long sizeOf(StateCheckpoint checkpoint) {
        try (Stream<Path> files = Files.walk(checkpoint.directory())) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException | UncheckedIOException e) {
            log.debug("cannot measure the checkpoint in {}", directory, e);
            return 0;
        }
    }

    /** Checkpoints, oldest first. Directories that are no finished checkpoint have other names and are not seen. */
    public List<StateCheckpoint> list() throws IOException {
        List<StateCheckpoint> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> entries = Files.list(directory)) {
                entries.filter(Files::isDirectory).forEach(entry -> parse(entry).ifPresent(found::add));
            } catch (UncheckedIOException e) {
                throw e.getCause(); // Ratis closes the division after anything but an IOException
            }
        }
        found.sort(Comparator.comparingLong(StateCheckpoint::epoch).thenComparingLong(StateCheckpoint::index));
        return found;
    }

    /** Reads a checkpoint of any kind, and runs no code of the application. */
    public static void verify(Path checkpoint, StateStoreFactory stores, LongConsumer bytesRead) throws IOException {
        try {
            if (FileCheckpoint.hasPartsIn(checkpoint)) {
                FileCheckpoint.verified(checkpoint, bytesRead);
            } else {
                stores.verify(checkpoint, bytesRead);
            }
        } catch (StateStoreException | CorruptFormatException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    public static String nameOf(long term, long index) {
        return PREFIX + term + "_" + index;
    }

    private static Optional<StateCheckpoint> parse(Path entry) {
        String name = entry.getFileName().toString();
        String[] numbers =
                name.startsWith(PREFIX) ? name.substring(PREFIX.length()).split("_", -1) : new String[0];
        if (numbers.length != 2 || !numbers[0].matches("\\d{1,18}") || !numbers[1].matches("\\d{1,18}")) {
            return Optional.empty();
        }
        return Optional.of(new StateCheckpoint(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), entry));
    }

    /** True if the newest one holds an entry. */
    public boolean covers(long index) {
        try {
            return newest().filter(newest -> newest.index() >= index).isPresent();
        } catch (IOException e) {
            log.warn("cannot look for a received snapshot in {}", directory, e);
            return false;
        }
    }

    /** Where a checkpoint at a position not known yet is made first; what an earlier crash left there is removed. */
    public Path prepareStaging() {
        try {
            Files.createDirectories(directory);
            Path staging = directory.resolve("staging");
            DurableFiles.deleteTree(staging);
            return staging;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prepare a checkpoint in " + directory, e);
        }
    }

    /**
     * Gives a durable staged checkpoint its name, durably. Ratis sees it from the next {@link #reload} on, which is when it asks how far
     * its log may go: it purges nothing for a snapshot that it knew before it was asked to take one.
     */
    public void publish(Path staging, Position position) throws IOException {
        Path target = directory.resolve(nameOf(position.term(), position.index()));
        if (Files.exists(target)) {
            DurableFiles.deleteTree(staging);
        } else {
            Files.move(staging, target);
            DurableFiles.syncDirectory(directory);
        }
    }

    /** Moves a received checkpoint, whose files are durable, in among the others. */
    public void adopt(StateCheckpoint received) throws IOException {
        DurableFiles.createDirectories(directory);
        DurableFiles.move(received.directory(), placeOf(received));
        reload();
    }

    /** Undoes {@link #adopt}, however far that came. */
    void giveBack(StateCheckpoint received) throws IOException {
        if (Files.notExists(received.directory()) && Files.exists(placeOf(received))) {
            DurableFiles.move(placeOf(received), received.directory());
        }
        reload();
    }

    private Path placeOf(StateCheckpoint checkpoint) {
        return directory.resolve(nameOf(checkpoint.epoch(), checkpoint.index()));
    }

    /** While the disk is short of space, one checkpoint stays, and less log before it. */
    public void setShortOfSpace(boolean now) {
        shortOfSpace = now;
    }

    boolean isShortOfSpace() {
        return shortOfSpace;
    }

    /** Keeps only the newest checkpoint, and as much log before it as usual. */
    void setKeepsOne(boolean now) {
        keepsOne = now;
    }

    /** After many deletions, the previous checkpoint is not kept if it is much larger than the newest. */
    void setAfterDeletions(boolean now) {
        afterDeletions = now;
    }

    public boolean isAfterDeletions() {
        return afterDeletions;
    }

    private boolean hasShrunk(List<StateCheckpoint> all) {
        long newest = afterDeletions && all.size() > 1 ? sizeOf(all.get(all.size() - 1)) : 0;
        return newest > 0 && newest < sizeOf(all.get(all.size() - 2)) / 4 * 3;
    }

    /** Only the checkpoint that was last loaded is known to have a durable name. */
    private int kept(List<StateCheckpoint> all) {
        return (shortOfSpace || keepsOne || hasShrunk(all))
                        && latest.filter(loaded -> all.indexOf(loaded) == all.size() - 1)
                                .isPresent()
                ? 1
                : KEPT;
    }

    /** Deletes all but the newest two, those that are being sent, and a {@linkplain Checks#keepsFallback fallback}. */
    public void deleteOld() throws IOException {
        synchronized (deleting) {
            List<StateCheckpoint> all = list();
            int end = Math.max(0, all.size() - kept(all));
            int deleted = 0;
            for (StateCheckpoint old : all.subList(checks.keepsFallback() ? Math.min(KEPT, end) : 0, end)) {
                Sending sending = sendings.get(old.index());
                if (sending == null || !sending.isWithin(LEASE_NANOS)) {
                    DurableFiles.deleteTree(old.directory());
                    deleted++;
                }
            }
            spared = deleted < end;
        }
    }

    /** Returns true if the last {@link #deleteOld} had to leave an old checkpoint for a transfer or as a fallback. */
    boolean hasSpared() {
        return spared;
    }

    /** Returns the index of the oldest checkpoint from which another member may still be catching up. */
    public OptionalLong oldestSentIndex() {
        return sent().stream().mapToLong(KeptLog.Sent::index).min();
    }

    /** Checkpoints that other peers receive, or received so lately that they may still be catching up. */
    List<KeptLog.Sent> sent() {
        sendings.values().removeIf(sending -> !sending.isWithin(CATCH_UP_NANOS));
        return sendings.entrySet().stream()
                .map(sent -> new KeptLog.Sent(sent.getKey(), sent.getValue().bytes()))
                .toList();
    }
}
