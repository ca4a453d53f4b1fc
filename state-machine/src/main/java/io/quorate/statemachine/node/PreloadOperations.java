package io.quorate.statemachine.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.ship.ArchiveReading;
import io.quorate.statemachine.ship.ArchiveReading.Order;
import io.quorate.statemachine.ship.ArchiveReading.Stage;
import io.quorate.statemachine.ship.ArchiveRestore.Until;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The steps of a {@link ShardRestore} on nodes. Each takes a descriptor, and may be repeated. Blocking. */
final class PreloadOperations {
    /** The field that has the fingerprint of a state. */
    static final String FIRST_STATE = "firstState";

    private static final Duration LOOK = Duration.ofSeconds(1);

    private final Function<String, ArchiveStore> archives;
    /** By group, until their end was told. */
    private final Map<UUID, ArchiveReading> readings = new ConcurrentHashMap<>();

    /** @param archives opens the archive at a place, as this node would */
    PreloadOperations(Function<String, ArchiveStore> archives) {
        this.archives = archives;
    }

    /** On a member: what is shipped to this shard is applied from now on. */
    static JsonNode begin(RatisShardHost host, JsonNode arguments) {
        ShardDescriptor descriptor = DescriptorJson.readDescriptor(arguments);
        try {
            host.preload(descriptor);
            return DescriptorJson.object();
        } catch (IOException | IllegalArgumentException e) {
            throw failed(descriptor, e);
        }
    }

    /**
     * On a member, with {@code {place, attempt, manifest, lsn, millis}}: it reads the archive by itself, in place of an earlier attempt. Answers within
     * a second with {@code {stage, applied, bytes}}, and is called again while that is {@code READING}.
     */
    JsonNode read(RatisShardHost host, JsonNode arguments) {
        ShardDescriptor descriptor = DescriptorJson.readDescriptor(arguments);
        String place = DescriptorJson.text(arguments, "place");
        Order order = DescriptorJson.parse(() -> new Order(
                DescriptorJson.text(arguments, "attempt"),
                descriptor.shard(),
                DescriptorJson.text(arguments, "manifest"),
                new Until(
                        new Lsn(arguments.path("lsn").asLong()),
                        arguments.path("millis").asLong())));
        ArchiveReading reading = readings.compute(descriptor.groupId(), (group, before) -> {
            if (before != null && before.order().equals(order)) {
                return before;
            }
            Optional.ofNullable(before).ifPresent(ArchiveReading::cancel);
            return new ArchiveReading(order, () -> archives.apply(place), request -> host.preloads()
                    .take(group, request));
        });
        Stage stage = Stage.DONE;
        try {
            stage = reading.await(LOOK);
            return DescriptorJson.object()
                    .put("stage", stage.name())
                    .put("applied", reading.applied())
                    .put("bytes", reading.bytes());
        } catch (IOException e) {
            throw failed(descriptor, e);
        } finally {
            if (stage != Stage.READING) {
                readings.remove(descriptor.groupId(), reading);
            }
        }
    }

    /** On a member: makes that durable, and answers with its fingerprint. */
    static JsonNode seal(RatisShardHost host, JsonNode arguments) {
        ShardDescriptor descriptor = DescriptorJson.readDescriptor(arguments);
        try {
            return DescriptorJson.object().put(FIRST_STATE, host.preloads().seal(descriptor));
        } catch (IOException e) {
            throw failed(descriptor, e);
        }
    }

    private static AdminException failed(ShardDescriptor descriptor, Exception cause) {
        return new AdminException(
                "FAILED", "shard " + descriptor.shard() + " cannot be restored: " + cause.getMessage(), cause);
    }

    /** On the metadata's leader, with the fingerprint that all members answered: the shard is founded on that state, and never on another. */
    static JsonNode choose(MetadataShard metadata, JsonNode arguments) {
        ShardDescriptor descriptor = DescriptorJson.readDescriptor(arguments);
        String fingerprint = DescriptorJson.text(arguments, FIRST_STATE);
        Optional<ObjectNode> before =
                metadata.get(ShardRecord.key(descriptor.shard().value()));
        ShardRecord record = before.map(ShardRecord::read)
                .filter(found -> found.descriptor().groupId().equals(descriptor.groupId()))
                .filter(found -> found.awaitsState() || found.firstState().equals(Optional.of(fingerprint)))
                .orElseThrow(() -> new AdminException(
                        "REFUSED",
                        "shard " + descriptor.shard() + " was removed meanwhile, or another restore has made it"));
        if (record.awaitsState()) {
            metadata.replace(
                    record.key(), before, Optional.of(record.on(fingerprint).write()));
        }
        return DescriptorJson.object();
    }
}
