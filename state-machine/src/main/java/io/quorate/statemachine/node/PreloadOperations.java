package io.quorate.statemachine.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import java.io.IOException;
import java.util.Optional;

/** The steps of a {@link ShardRestore} on nodes. Each takes a descriptor, and may be repeated. Blocking. */
final class PreloadOperations {
    /** The field that has the fingerprint of a state. */
    static final String FIRST_STATE = "firstState";

    private PreloadOperations() {}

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
                "FAILED", "shard " + descriptor.shard() + " cannot be restored here: " + cause.getMessage(), cause);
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
