package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which replicas are damaged, await the end of a repair, or are being set aside. The last two are also stored, as the files
 * {@code NAME.damaged} and {@code NAME.aside}. Only their existence decides anything; the content is the reason, as UTF-8 text.
 * {@code NAME.suspect} makes the next start read all of a checkpoint before it opens the replica. Thread-safe.
 */
final class DamageRecords {
    private static final Logger log = LoggerFactory.getLogger(DamageRecords.class);
    private static final String UNREPAIRED = ".damaged";
    private static final String LEAVING = ".aside";
    private static final String SUSPECT = ".suspect";

    private final PeerId self;
    private final Path directory;

    /** The content of the files, by their names. */
    private final Map<String, String> notes = new ConcurrentHashMap<>();

    /** The replicas that must not be opened. */
    private final Map<UUID, Finding> closed = new ConcurrentHashMap<>();

    /** The replicas in which damage was found after the start. They go on serving, since their running state may be the best copy. */
    private final Map<UUID, Finding> running = new ConcurrentHashMap<>();
    /** The same for the files of open stores. A scrub does not read all of those, so it cannot clear these. */
    private final Map<UUID, Finding> stores = new ConcurrentHashMap<>();

    /** The groups in {@link #running} whose finding is in a checkpoint. A leader with a damaged log must still send its checkpoint. */
    private final Set<UUID> checkpoints = ConcurrentHashMap.newKeySet();

    /** The shards whose files cannot be read, by name. */
    private final Map<String, String> unreadable = new ConcurrentHashMap<>();

    /** The stored groups that no shard file describes. */
    private final Set<UUID> orphans = ConcurrentHashMap.newKeySet();

    private record Finding(ShardId shard, String reason) {}

    DamageRecords(PeerId self, Path directory) {
        this.self = self;
        this.directory = directory;
    }

    void load() throws IOException {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory, "*{" + UNREPAIRED + "," + LEAVING + "," + SUSPECT + "}")) {
            for (Path file : files) {
                notes.put(file.getFileName().toString(), new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
            }
        }
    }

    void unreadable(String shard, CorruptFormatException damage) {
        log.error("[{}/{}] is not served: {}", self, shard, damage.getMessage());
        unreadable.put(shard, SetAsideReplica.DAMAGED + damage.getMessage());
    }

    void orphan(UUID group) {
        log.error("[{}] group {} is not served, because no intact file in {} describes it", self, group, directory);
        orphans.add(group);
    }

    boolean isOrphan(UUID group) {
        return orphans.contains(group);
    }

    boolean hasOrphans() {
        return !orphans.isEmpty();
    }

    boolean hasUnreadable() {
        return !unreadable.isEmpty();
    }

    boolean lacksFile(ShardDescriptor shard) {
        return isOrphan(shard.groupId()) || unreadable.containsKey(shard.shard().value());
    }

    void close(ShardDescriptor shard, String what) {
        log.error("[{}/{}] is damaged, and is not served until it is repaired: {}", self, shard.shard(), what);
        closed.put(shard.groupId(), new Finding(shard.shard(), SetAsideReplica.DAMAGED + what));
    }

    void closeIfLeaving(ShardDescriptor shard) {
        leaving(shard).ifPresent(reason -> closed.put(shard.groupId(), new Finding(shard.shard(), reason)));
    }

    boolean isClosed(ShardDescriptor shard) {
        return closed.containsKey(shard.groupId());
    }

    Set<UUID> closedGroups() {
        Set<UUID> groups = new HashSet<>(orphans);
        groups.addAll(closed.keySet());
        return groups;
    }

    /** Replaces what is known about a replica that was opened. */
    void found(ShardDescriptor shard, Optional<String> what) {
        if (what.isEmpty()) {
            checkpoints.remove(shard.groupId());
            running.remove(shard.groupId());
        } else if (running.put(shard.groupId(), new Finding(shard.shard(), SetAsideReplica.DAMAGED + what.get()))
                == null) {
            log.error("[{}/{}] is damaged: {}", self, shard.shard(), what.get());
        }
        noteSuspect(shard);
    }

    void foundInStore(ShardDescriptor shard, String what) {
        if (stores.putIfAbsent(shard.groupId(), new Finding(shard.shard(), SetAsideReplica.DAMAGED + what)) == null) {
            log.error("[{}/{}] is damaged: {}", self, shard.shard(), what);
            noteSuspect(shard);
        }
    }

    void foundInCheckpoint(ShardDescriptor shard, String what) {
        checkpoints.add(shard.groupId());
        found(shard, Optional.of(what));
    }

    boolean affectsCheckpoints(UUID group) {
        return stores.containsKey(group) || checkpoints.contains(group);
    }

    Set<UUID> damagedStores() {
        return stores.keySet();
    }

    /** Forgets the findings in a replica that was opened again, which has read all its files. */
    void reopened(ShardDescriptor shard) {
        stores.remove(shard.groupId());
        found(shard, Optional.empty());
    }

    boolean isSuspect(ShardDescriptor shard) {
        return notes.containsKey(shard.shard() + SUSPECT);
    }

    /** Without the file, the next start finds the damage later, and still does not serve it. */
    private synchronized void noteSuspect(ShardDescriptor shard) {
        String name = shard.shard() + SUSPECT;
        try {
            if (reasonToRefill(shard).isEmpty()) {
                delete(name);
            } else if (!notes.containsKey(name)) {
                write(name, "");
                notes.put(name, "");
            }
        } catch (IOException e) {
            log.warn("[{}] cannot update {}: {}", self, name, e.toString());
        }
    }

    /** Returns why a replica must neither be opened, nor be deleted without a copy. */
    Optional<String> reasonToKeep(ShardDescriptor shard) {
        return leaving(shard)
                .or(() -> Optional.ofNullable(closed.get(shard.groupId())).map(Finding::reason));
    }

    Optional<String> reasonToRefill(ShardDescriptor shard) {
        return reasonToKeep(shard)
                .or(() -> Optional.ofNullable(running.get(shard.groupId())).map(Finding::reason))
                .or(() -> Optional.ofNullable(stores.get(shard.groupId())).map(Finding::reason));
    }

    Optional<String> leaving(ShardDescriptor shard) {
        return Optional.ofNullable(notes.get(shard.shard() + LEAVING));
    }

    /** The empty file comes first, because it needs no free block. */
    void noteLeaving(ShardDescriptor shard, String reason) {
        String name = shard.shard() + LEAVING;
        notes.put(name, reason);
        try {
            if (Files.notExists(directory.resolve(name))) {
                write(name, "");
            }
            write(name, reason);
        } catch (IOException e) {
            log.warn("[{}/{}] cannot record why it is being set aside: {}", self, shard.shard(), e.toString());
        }
    }

    void noteRepair(ShardId shard) throws IOException {
        String reason = "its repair has not finished";
        write(shard + UNREPAIRED, reason);
        notes.put(shard + UNREPAIRED, reason);
    }

    private void write(String name, String reason) throws IOException {
        DurableFiles.writeAtomically(directory.resolve(name), Bytes.utf8(reason).buffer());
    }

    /** Must be called after the shard's file says that the replica is removed, or after its files were rebuilt. */
    void removed(ShardDescriptor shard) throws IOException {
        delete(shard.shard() + LEAVING);
        delete(shard.shard() + SUSPECT);
        stores.remove(shard.groupId());
        checkpoints.remove(shard.groupId());
        closed.remove(shard.groupId());
        running.remove(shard.groupId());
        orphans.remove(shard.groupId());
        unreadable.remove(shard.shard().value());
    }

    void endRepair(ShardId shard) throws IOException {
        delete(shard + UNREPAIRED);
    }

    /** Deletes the damaged file of a shard that the cluster does not have. Any data stays. */
    void dropUnreadable(ShardId shard) throws IOException {
        if (unreadable.containsKey(shard.value())) {
            Files.deleteIfExists(directory.resolve(shard + ShardFile.SUFFIX));
            unreadable.remove(shard.value());
        }
    }

    private void delete(String name) throws IOException {
        if (notes.containsKey(name)) {
            Files.deleteIfExists(directory.resolve(name));
            DurableFiles.syncDirectory(directory);
            notes.remove(name);
        }
    }

    /** Returns why each shard needs a repair, by name. */
    Map<String, String> reasons() {
        Map<String, String> reasons = new TreeMap<>();
        notes.forEach((name, reason) -> {
            if (name.endsWith(UNREPAIRED)) {
                reasons.put(name.substring(0, name.length() - UNREPAIRED.length()), reason);
            }
        });
        reasons.putAll(unreadable);
        Stream.of(stores, running, closed)
                .flatMap(findings -> findings.values().stream())
                .forEach(found -> reasons.put(found.shard().value(), found.reason()));
        return reasons;
    }
}
