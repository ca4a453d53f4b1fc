package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.ShardInventory.Source;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records each shard that an unfinished backup has copied, so that a new metadata leader copies only the others. Each runner writes below
 * paths of its own, and a copy with a receipt is deleted only after the manifest's name is taken. Two runners therefore never harm each
 * other's backup. One thread owns it.
 *
 * <p>The object {@code backup-N/data/receipts/SHARD.K} has the version 1 in one byte, a {@link Receipt} as JSON, and the CRC32C of both.
 */
final class CopyReceipts {
    private static final Logger log = LoggerFactory.getLogger(CopyReceipts.class);
    private static final String PREFIX = BackupPlace.DATA + "/receipts/";
    private static final int VERSION = 1;

    /**
     * @param run the id of the operation or of the schedule
     * @param startedMillis when the backup began
     * @param gaps what the backup was known to lack after this copy
     * @param cut empty if the shard was copied alone, and in receipts of release 0.8
     */
    record Receipt(
            UUID run,
            long startedMillis,
            Source source,
            SavedShard shard,
            List<String> gaps,
            Optional<RouteCut.Mark> cut) {
        Bytes encode() {
            return new Encoder()
                    .u8(VERSION)
                    .raw(Bytes.utf8(AdminJson.write(this).toString()))
                    .checksum()
                    .toBytes();
        }

        static Receipt decode(Bytes stored) throws IOException {
            Decoder in = new Decoder("the receipt", Decoder.verified("the receipt", stored)).version(VERSION);
            return AdminJson.read(Json.parse(in.rest().utf8()), Receipt.class);
        }
    }

    private final BackupPlace place;
    private final int number;
    private final UUID run;
    private final List<Receipt> inherited = new ArrayList<>();
    private int copies;

    /** Begins under a number that the caller has just claimed. */
    CopyReceipts(BackupPlace place, int number, UUID run) {
        this.place = place;
        this.number = number;
        this.run = run;
    }

    /** Continues an open claim. Returns nothing unless this run has left a copy there whose objects are all present. */
    static Optional<CopyReceipts> resume(
            BackupPlace place, PlaceListing listing, int number, UUID run, boolean scheduled) throws IOException {
        Set<String> names = listing.folders().getOrDefault(number, Collections.emptyNavigableSet());
        if (!names.contains(BackupPlace.UNFINISHED)
                || names.contains(BackupPlace.MANIFEST)
                || names.contains(BackupPlace.EXPIRED)) {
            return Optional.empty();
        }
        BackupFolder folder = place.folder(number);
        CopyReceipts resumed = new CopyReceipts(place, number, run);
        for (String name : names.stream().filter(it -> it.startsWith(PREFIX)).toList()) {
            try {
                Receipt receipt = Receipt.decode(folder.content().get(name));
                List<StoredPiece> pieces = StoredPiece.of(receipt.shard(), scheduled ? "" : folder.prefix());
                if (receipt.run().equals(run) && pieces.stream().allMatch(piece -> piece.isIn(listing))) {
                    resumed.inherited.add(receipt);
                }
            } catch (NoSuchFileException | ArchiveDamagedException | CorruptFormatException e) {
                log.info("{} in {} is unusable, so its shard is copied again: {}", name, folder, e.getMessage());
            }
        }
        return Optional.of(resumed).filter(found -> !found.inherited.isEmpty());
    }

    int number() {
        return number;
    }

    UUID run() {
        return run;
    }

    List<Receipt> inherited() {
        return List.copyOf(inherited);
    }

    /** A backup has only the writes that were acknowledged before its first runner began. */
    long startedMillis(long nowMillis) {
        return inherited.stream().mapToLong(Receipt::startedMillis).reduce(nowMillis, Math::min);
    }

    /** Returns an unused path in the backup's folder. */
    String nextPath(ShardId shard) {
        return BackupPlace.DATA + "/" + shard + "." + ++copies + (inherited.isEmpty() ? "" : "-" + UUID.randomUUID());
    }

    /** @param path what {@link #nextPath} has returned for this copy */
    void add(String path, Receipt receipt) throws IOException {
        String name = PREFIX + path.substring(path.lastIndexOf('/') + 1);
        place.folder(number).content().putIfAbsent(name, receipt.encode());
    }

    /** Deletes the receipts of a committed backup, and the copies that it does not use. What stays harms nothing. */
    static void deleteUnused(BackupPlace place, int number) {
        BackupFolder folder = place.folder(number);
        try {
            List<String> names = folder.list(BackupPlace.DATA + "/");
            Set<String> used = place.read(number).pieces().stream()
                    .map(piece -> copyOf(piece.path()))
                    .collect(Collectors.toSet());
            for (String name : names) {
                if (!used.contains(copyOf(folder.prefix() + name))) {
                    folder.delete(name);
                }
            }
            folder.removeEmpty();
        } catch (IOException e) {
            log.debug("unused objects stay in {}", folder, e);
        }
    }

    /** Returns the {@code backup-N/data/SHARD.K} with which a path begins. */
    private static String copyOf(String path) {
        return Stream.of(path.split("/")).limit(3).collect(Collectors.joining("/"));
    }
}
