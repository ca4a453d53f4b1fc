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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the damage and repairs that belong to no entry of the {@link ReplicaTable}, and the files that carry marks over a restart:
 * {@code NAME.damaged} while a repair has not finished, and {@code NAME.aside} while a replica is being set aside. Only their existence
 * decides anything; the content is the reason, as UTF-8 text. {@code NAME.suspect} makes the next start read all of a checkpoint before it
 * opens the replica. Thread-safe.
 */
final class DamageRecords {
    private static final Logger log = LoggerFactory.getLogger(DamageRecords.class);
    private static final String UNREPAIRED = ".damaged";
    private static final String LEAVING = ".aside";
    private static final String SUSPECT = ".suspect";

    private final PeerId self;
    private final Path directory;
    private final ReplicaTable table;

    /** The content of the files, by their names. */
    private final Map<String, String> notes = new ConcurrentHashMap<>();

    /** The shards whose files cannot be read, by name. */
    private final Map<String, String> unreadable = new ConcurrentHashMap<>();

    /** The stored groups that no shard file describes. */
    private final Set<UUID> orphans = ConcurrentHashMap.newKeySet();

    DamageRecords(PeerId self, Path directory, ReplicaTable table) {
        this.self = self;
        this.directory = directory;
        this.table = table;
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

    /** Returns the stored groups that no engine may open. */
    Set<UUID> closedGroups() {
        Set<UUID> groups = new HashSet<>(orphans);
        groups.addAll(table.groupsWith(ReplicaState.Mark.QUARANTINED));
        return groups;
    }

    boolean isSuspect(ShardDescriptor shard) {
        return notes.containsKey(shard.shard() + SUSPECT);
    }

    /** Without the file, the next start finds the damage later, and still does not serve it. */
    synchronized void noteSuspect(ShardDescriptor shard) {
        String name = shard.shard() + SUSPECT;
        try {
            if (table.stateOf(shard).reasonToRefill().isEmpty()) {
                delete(name);
            } else if (!notes.containsKey(name)) {
                write(name, "");
                notes.put(name, "");
            }
        } catch (IOException e) {
            log.warn("[{}] cannot update {}: {}", self, name, e.toString());
        }
    }

    /** Returns why an earlier process began to set the replica aside, if it did. */
    Optional<String> storedLeaving(ShardDescriptor shard) {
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
        table.marked()
                .forEach(replica -> replica.state()
                        .damage()
                        .ifPresent(reason ->
                                reasons.put(replica.file().descriptor().shard().value(), reason)));
        return reasons;
    }
}
