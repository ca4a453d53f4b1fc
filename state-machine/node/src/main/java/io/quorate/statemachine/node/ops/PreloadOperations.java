package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.ship.ArchiveReading;
import io.quorate.statemachine.cluster.ship.ArchiveReading.Order;
import io.quorate.statemachine.cluster.ship.ArchiveReading.Stage;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.archive.ArchiveStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The steps of a {@link io.quorate.statemachine.node.ShardRestore} on nodes. Each takes a descriptor, and may be repeated. Blocking. */
public final class PreloadOperations {

    private static final Duration LOOK = Duration.ofSeconds(1);

    private final Function<String, ArchiveStore> archives;
    /** By group, until their end was told. */
    private final Map<UUID, ArchiveReading> readings = new ConcurrentHashMap<>();

    /** @param archives opens the archive at a place, as this node would */
    public PreloadOperations(Function<String, ArchiveStore> archives) {
        this.archives = archives;
    }

    Function<String, ArchiveStore> archives() {
        return archives;
    }

    /**
     * On a member, with {@code {place?, attempt, manifest, lsn, millis}}: what is shipped to this shard is applied from now on, and the member tries to
     * read the archive by itself, if that has a place, instead of an earlier attempt.
     */
    Empty begin(ShardHost host, ShardOps.Preload request) {
        ShardDescriptor descriptor = request.descriptor();
        Optional<String> place = request.place();
        Order order = DescriptorJson.parse(() -> new Order(
                request.attempt(), descriptor.shard(), request.manifest(), new Until(request.lsn(), request.millis())));
        try {
            host.preload(descriptor);
        } catch (IOException | IllegalArgumentException e) {
            throw failed(descriptor, e);
        }
        // An archive with a place may have grown since the attempt that this one continues, so it need not wait.
        if (!host.preloads().claim(descriptor, request.manifest(), System.nanoTime()) && place.isEmpty()) {
            throw new AdminException(
                    AdminError.CHANGING, "another restore is loading shard " + descriptor.shard() + " from other data");
        }
        readings.compute(descriptor.groupId(), (group, before) -> {
            Optional.ofNullable(before).ifPresent(ArchiveReading::cancel);
            return place.map(where -> new ArchiveReading(
                            order,
                            () -> archives.apply(where),
                            part -> host.preloads().take(group, part),
                            host.executors().threads()))
                    .orElse(null);
        });
        return EMPTY;
    }

    /** On a member, with {@code {attempt}}: how far its reading is, as {@code {stage, applied, bytes}}; waits up to a second for its end. */
    ShardOps.Loaded look(ShardOps.Preload request) {
        UUID group = request.descriptor().groupId();
        ArchiveReading reading = readings.get(group);
        if (reading == null || !reading.order().attempt().equals(request.attempt())) {
            return new ShardOps.Loaded(Stage.GIVEN_UP, Optional.empty(), Optional.empty());
        }
        Stage stage = reading.await(LOOK);
        if (stage != Stage.READING) {
            readings.remove(group, reading);
        }
        return new ShardOps.Loaded(stage, Optional.of(reading.applied()), Optional.of(reading.bytes()));
    }

    /** On a member: makes that durable, and answers with its fingerprint. */
    static ShardOps.Sealed seal(ShardHost host, ShardDescriptor descriptor, LevelCeiling ceiling) {
        host.preloads()
                .versions(descriptor)
                .flatMap(loaded -> ceiling.objection(descriptor.shard(), 1, loaded.featureLevel()))
                .ifPresent(why -> {
                    throw new AdminException("FEATURE_LEVEL", why);
                });
        try {
            return new ShardOps.Sealed(host.preloads().seal(descriptor));
        } catch (IOException e) {
            throw failed(descriptor, e);
        }
    }

    private static AdminException failed(ShardDescriptor descriptor, Exception cause) {
        return new AdminException(
                "FAILED", "shard " + descriptor.shard() + " cannot be restored: " + cause.getMessage(), cause);
    }

    /** On the metadata's leader, with the fingerprint that all members answered: the shard is founded on that state, and never on another. */
    public static Empty choose(MetadataShard metadata, ShardDescriptor descriptor, String fingerprint) {
        Document<ShardRecord> before =
                metadata.document(ShardRecord.key(descriptor.shard().value()), ShardRecord.class);
        ShardRecord record = before.value()
                .filter(found -> found.descriptor().groupId().equals(descriptor.groupId()))
                .filter(found -> found.awaitsState() || found.firstState().equals(Optional.of(fingerprint)))
                .orElseThrow(() -> new AdminException(
                        "REFUSED",
                        "shard " + descriptor.shard() + " was removed meanwhile, or another restore has made it"));
        if (record.awaitsState()) {
            metadata.replace(before.to(record.on(fingerprint)));
        }
        return EMPTY;
    }
}
