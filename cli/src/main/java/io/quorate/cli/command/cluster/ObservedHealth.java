package io.quorate.cli.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorate.failover.detector.HealthCause;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The health monitors' part of {@code status}. It shows the view of the metadata leader, on which failover acts, or the next best. */
final class ObservedHealth {
    private static final Set<String> UNREMARKABLE = Set.of(HealthCause.NONE.name(), HealthCause.NOT_OBSERVED.name());

    private final Optional<JsonNode> view;

    ObservedHealth(List<JsonNode> statuses, Optional<String> cluster) {
        view = statuses.stream()
                .filter(status ->
                        cluster.equals(Optional.of(status.path("cluster").asText())))
                .filter(status -> !viewOf(status).path("nodes").isEmpty())
                .max(Comparator.comparing(
                                (JsonNode status) -> !metadataOf(status).isMissingNode())
                        .thenComparing(
                                status -> viewOf(status).path("reachesMajority").asBoolean())
                        .thenComparing(
                                status -> metadataOf(status).path("leads").asBoolean()))
                .map(ObservedHealth::viewOf);
    }

    /** Returns nothing if no node that answers runs a monitor. */
    Optional<JsonNode> view() {
        return view;
    }

    /** Describes what is not healthy about a node and its replicas. A node that is cut off speaks for itself as well. */
    List<String> linesAbout(JsonNode status) {
        List<String> lines = new ArrayList<>();
        view.ifPresent(chosen -> entriesAt(chosen, status).forEach(entry -> lines.add(line(chosen, entry))));
        JsonNode own = viewOf(status);
        if (!view.equals(Optional.of(own))) {
            entriesAt(own, status).stream()
                    .filter(entry -> entry.path("cause").asText().equals(HealthCause.CUT_OFF.name()))
                    .forEach(entry -> lines.add(line(own, entry)));
        }
        return lines;
    }

    private static List<JsonNode> entriesAt(JsonNode view, JsonNode status) {
        List<JsonNode> entries = new ArrayList<>();
        for (JsonNode node : view.path("nodes")) {
            if (node.path("address").equals(status.path("address"))
                    || node.path("peer").equals(status.path("peer"))) {
                entries.add(node);
            }
        }
        for (JsonNode replica : view.path("replicas")) {
            if (replica.path("peer").equals(status.path("peer"))) {
                entries.add(replica);
            }
        }
        entries.removeIf(entry -> UNREMARKABLE.contains(entry.path("cause").asText()));
        return entries;
    }

    private static String line(JsonNode view, JsonNode entry) {
        return String.format(
                Locale.ROOT,
                "health: %s%s is %s for %d s, as seen by %s: %s",
                entry.has("shard") ? entry.path("shard").asText() + " on " : "",
                entry.path("node").asText(),
                entry.path("state").asText(),
                entry.path("forMillis").asLong() / 1000,
                view.path("observer").asText(),
                entry.path("reason").asText().replace('\n', ' '));
    }

    private static JsonNode viewOf(JsonNode status) {
        return status.path("health");
    }

    private static JsonNode metadataOf(JsonNode status) {
        for (JsonNode replica : status.path("shards")) {
            if (replica.path("shard").asText().equals(ShardId.METADATA.value())) {
                return replica;
            }
        }
        return MissingNode.getInstance();
    }
}
