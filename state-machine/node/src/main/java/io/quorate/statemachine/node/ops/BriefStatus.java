package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The form of a node's status for callers that poll it. Its fields have the names of the full form, with which older nodes answer.
 * It leaves out descriptors, and adds what would otherwise take a call for each shard, or a metadata leader. Blocking.
 */
public final class BriefStatus {
    /** The argument that asks for this form: {@code {generation, lsn}} of the metadata that the caller already has. */
    public static final String ARGUMENT = "brief";

    private BriefStatus() {}

    /** Returns whether one copy of the metadata is newer than another, which may be missing. */
    public static boolean isNewer(JsonNode metadata, JsonNode other) {
        int order = Long.compare(
                metadata.path("generation").asLong(), other.path("generation").asLong());
        return order > 0
                || order == 0
                        && metadata.path("lsn").asLong() > other.path("lsn").asLong();
    }
}
