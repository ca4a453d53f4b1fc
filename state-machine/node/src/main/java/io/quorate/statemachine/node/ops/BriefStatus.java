package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.stripe.StripeKeeper;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.Ordering;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The form of a node's status for callers that poll it. Its fields have the names of the full form, with which older nodes answer.
 * It leaves out descriptors, and adds what would otherwise take a call for each shard, or a metadata leader. Blocking.
 */
public final class BriefStatus {
    /** The argument that asks for this form: {@code {generation, lsn}} of the metadata that the caller already has. */
    public static final String ARGUMENT = "brief";

    private static final Logger log = LoggerFactory.getLogger(BriefStatus.class);

    private BriefStatus() {}

    /** Returns whether one copy of the metadata is newer than another, which may be missing. */
    public static boolean isNewer(JsonNode metadata, JsonNode other) {
        int order = Long.compare(
                metadata.path("generation").asLong(), other.path("generation").asLong());
        return order > 0
                || order == 0
                        && metadata.path("lsn").asLong() > other.path("lsn").asLong();
    }

    static void addTo(ObjectNode answer, ShardHost host, JsonNode known) {
        ArrayNode shards = answer.putArray("shards");
        host.all().forEach(shard -> shards.add(replica(shard)));
        try {
            host.find(MetadataShard.ID).ifPresent(replica -> addMetadata(answer, replica, known));
        } catch (AdminException e) {
            log.debug("the status lacks the metadata: {}", e.getMessage());
        }
    }

    private static ObjectNode replica(HostedShard shard) {
        LogStatus status = shard.status();
        ShardDescriptor descriptor = shard.descriptor();
        ObjectNode json = DescriptorJson.write(descriptor, status);
        json.remove(List.of("descriptor", "versions"));
        if (status.leader().isPresent() && !status.leads()) {
            json.remove("peers");
        }
        if (shard.ordering() == Ordering.TOTAL) {
            json.setAll(StandbyOperations.write(shard).retain("standby", "fenced"));
            if (status.leads()) {
                json.setAll((ObjectNode) SlotOperations.list(shard));
                addStripes(json, shard);
            }
        }
        return json;
    }

    private static void addStripes(ObjectNode json, HostedShard shard) {
        int parts = shard.objects().published().stream()
                .mapToInt(object -> object.seats().size())
                .sum();
        if (parts > 0) {
            json.put("stripeParts", parts).put("missingStripeParts", StripeKeeper.missingParts(shard));
        }
    }

    private static void addMetadata(ObjectNode answer, HostedShard replica, JsonNode known) {
        MetadataShard metadata = MetadataShard.local(replica);
        ObjectNode json = DescriptorJson.object()
                .put("generation", replica.descriptor().generation().value())
                .put("lsn", metadata.appliedLsn());
        if (isNewer(json, known)) {
            json.putArray("nodes").addAll(metadata.list(NodeRecord.PREFIX).values());
            json.putArray("shards").addAll(metadata.list(ShardRecord.PREFIX).values());
            metadata.get(FailoverRecord.KEY).ifPresent(state -> json.set("policy", state.get(FailoverRecord.POLICY)));
            answer.set("metadata", json);
        }
    }
}
