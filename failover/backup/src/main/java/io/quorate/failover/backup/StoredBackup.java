package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** A finished backup, whose manifest is intact. */
final class StoredBackup {
    private final int number;
    private final BackupFolder folder;
    /** The folder that the manifest's paths start from. */
    private final BackupFolder data;

    private final BackupManifest manifest;
    private final Map<SavedState, Archive> rebuilt = new HashMap<>();
    /** Of the states that were read completely. */
    private final Map<SavedState, LedgerRows> ledgers = new HashMap<>();

    StoredBackup(int number, BackupFolder folder, BackupManifest manifest) {
        this.number = number;
        this.folder = folder;
        this.data = manifest.scheduled() ? folder.place() : folder;
        this.manifest = manifest;
    }

    int number() {
        return number;
    }

    BackupManifest manifest() {
        return manifest;
    }

    /** Returns the objects that it needs. */
    List<StoredPiece> pieces() {
        return manifest.shards().stream()
                .flatMap(shard -> StoredPiece.of(shard, data.prefix()).stream())
                .toList();
    }

    BackupFolder place() {
        return folder.place();
    }

    BackupInfo info(List<SavedShard> shards) {
        return new BackupInfo(
                number,
                manifest.cluster(),
                Instant.ofEpochMilli(manifest.startedMillis()),
                manifest.scheduled(),
                shards.stream().map(this::info).toList(),
                manifest.gaps(),
                groupsAmong(shards).stream()
                        .flatMap(group -> group.routes().stream())
                        .filter(manifest.provenRoutes()::contains)
                        .toList());
    }

    /** Returns the groups whose shards are all among these. */
    List<RouteGroup> groupsAmong(List<SavedShard> shards) {
        return RouteGroup.of(
                manifest.routes(), shards.stream().map(SavedShard::descriptor).toList());
    }

    private BackupInfo.Shard info(SavedShard shard) {
        Consensus engine = shard.descriptor().consensus();
        return new BackupInfo.Shard(
                shard.name(),
                engine.engine(),
                shard.sizeBytes(),
                shard.files().size(),
                shard.state().filter(state -> !engine.isMultiMaster()).flatMap(this::placeOf));
    }

    /** Returns the place of a state, as {@code quorate restore --archive} takes it. A layered state has none. */
    Optional<String> placeOf(SavedState state) {
        return Optional.of(data.below(state.path()).toString())
                .filter(place -> state.layered().isEmpty());
    }

    /** Returns a shard's state as an archive. The first call for a layered state reads and checks all of it. */
    Archive open(SavedShard shard, LongConsumer progress) throws IOException {
        SavedState state = shard.state().orElseThrow();
        if (state.layered().isPresent()) {
            if (!rebuilt.containsKey(state)) {
                LedgerRows rows = new LedgerRows();
                rebuilt.put(
                        state,
                        RebuiltArchive.of(
                                data.content(), state.layered().get(), shard.descriptor(), rows::add, progress));
                ledgers.put(state, rows);
            }
            return rebuilt.get(state);
        }
        return Archive.find(data.below(state.path()).content())
                .filter(archive -> archive.manifest().identity().equals(state.identity()))
                .orElseThrow(() -> new IOException(
                        "the manifest in " + state.path() + " is missing, or belongs to another backup"));
    }

    InputStream open(SavedFile file, LongConsumer progress) {
        return new SavedFileInput(data.below(file.path()).content(), file, progress);
    }

    /**
     * Reads all objects of these shards, and adds up the messages of each route that is complete among them.
     *
     * @throws IOException naming each shard that has a missing or damaged object, or a proven route that does not add up
     */
    void verify(List<SavedShard> shards, BackupReport report) throws IOException {
        List<String> problems = new ArrayList<>();
        boolean isDamaged = false;
        for (SavedShard shard : shards) {
            report.progress("checking shard " + shard.name(), shard.sizeBytes());
            try {
                verify(shard, report.bytes("checked"));
            } catch (IOException e) {
                problems.add("shard " + shard.name() + ": " + DiskErrors.describe(e));
                isDamaged |= DamagedBackupException.isProvedBy(e);
            }
        }
        if (!problems.isEmpty()) {
            String message = folder + " is damaged or unreadable: " + String.join("; ", problems);
            throw isDamaged ? new DamagedBackupException(message) : new IOException(message);
        }
        for (RouteGroup group : groupsAmong(shards)) {
            audit(group, shards, report);
        }
    }

    private void audit(RouteGroup group, List<SavedShard> shards, BackupReport report) throws IOException {
        Map<ShardId, MessageLedger> found = new LinkedHashMap<>();
        shards.stream()
                .filter(shard -> group.shards().contains(shard.name()))
                .forEach(shard -> shard.state()
                        .map(ledgers::get)
                        .orElseGet(LedgerRows::new)
                        .ledger()
                        .ifPresent(ledger -> found.put(shard.name(), ledger)));
        Optional<String> doubt = RouteGroup.doubt(found);
        if (doubt.isPresent() && manifest.provenRoutes().containsAll(group.routes())) {
            throw new DamagedBackupException(
                    folder + " is damaged: the messages of " + group + " do not add up: " + doubt.get());
        }
        doubt.map(group::unproven).ifPresent(report::warn);
    }

    private void verify(SavedShard shard, LongConsumer progress) throws IOException {
        long[] read = {0};
        if (shard.state().isPresent()) {
            Archive archive = open(shard, bytes -> progress.accept(read[0] = bytes));
            if (shard.state().get().layered().isEmpty()) {
                LedgerRows rows = new LedgerRows();
                boolean isAudited = RouteGroup.mayHaveMessages(shard.descriptor());
                for (ArchivePiece piece : archive.manifest().pieces()) {
                    archive.read(piece, record -> {
                        if (isAudited) {
                            rows.add(ShippedState.decode(record.payload()));
                        }
                        progress.accept(read[0] += record.length());
                    });
                }
                ledgers.put(shard.state().get(), rows);
            }
        }
        for (SavedFile file : shard.files()) {
            read[0] +=
                    open(file, bytes -> progress.accept(read[0] + bytes)).transferTo(OutputStream.nullOutputStream());
        }
    }
}
