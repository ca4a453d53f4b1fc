package io.quorate.cli.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.cluster.admin.ShardCondition;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.rpc.NewestGenerations;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterLook;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** What every node says of itself. */
@Command(
        name = "status",
        description = {
            "Shows the cluster's health in one line, then each node's replicas with their roles, progress and"
                    + " problems.",
            "",
            "Asks every node of the cluster, whichever --server names. Exits with 0 if nothing is wrong, with 7 if all shards serve but a "
                    + "node does not answer or a replica has a problem or is far behind, with 5 if a shard takes no writes, the metadata cannot be read, or there is "
                    + "no cluster yet."
        },
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footerHeading = "%nExamples:%n",
        footer = {"  quorate status", "  quorate status --json | jq '.nodes[].shards[].appliedLsn'"})
public final class StatusCommand implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output output;

    @Override
    public Integer call() {
        ClusterLook look = cluster.admin(output::progress, ClusterAdmin::look);
        ClusterSummary summary = ClusterSummary.of(look);
        boolean initialised = summary.cluster().isPresent();
        StringBuilder text = new StringBuilder(summary.text());
        List<String> waiting = look.nodes().stream()
                .filter(node -> !node.has("error"))
                .map(node -> node.path("address").asText())
                .toList();
        if (!initialised && !waiting.isEmpty()) {
            text.append(": make a cluster with 'quorate init --server ")
                    .append(String.join(",", waiting))
                    .append("'");
        }
        text.append(System.lineSeparator());
        ObservedHealth health = new ObservedHealth(look.nodes(), summary.cluster());
        for (JsonNode node : look.nodes()) {
            describe(node, summary, text);
            health.linesAbout(node).forEach(line -> text.append(String.format("  %s%n", line)));
        }
        metadataVoters(look.nodes()).ifPresent(voters -> MetadataVoters.warn(voters, output));
        output.print(json(look, summary, health), text.toString().stripTrailing());
        return summary.state().code().status();
    }

    private static Map<String, Object> json(ClusterLook look, ClusterSummary summary, ObservedHealth health) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("initialised", summary.cluster().isPresent());
        json.put("healthy", summary.state() == ClusterSummary.State.HEALTHY);
        json.put("state", summary.state().label());
        json.put("cluster", summary.cluster().orElse(null));
        json.put("nodesUp", summary.nodesUp());
        json.put("nodesKnown", summary.nodesKnown());
        json.put("shardsHealthy", summary.shardsHealthy());
        json.put("shardsKnown", summary.shardsKnown());
        json.put("problems", summary.problems());
        json.put("health", health.view().orElse(null));
        List<JsonNode> nodes = new ArrayList<>();
        for (JsonNode node : look.nodes()) {
            Optional<String> name =
                    Optional.ofNullable(summary.names().get(node.path("address").asText()));
            nodes.add(node.has("error") && name.isPresent() ? ((ObjectNode) node).put("node", name.get()) : node);
        }
        json.put("nodes", nodes);
        return json;
    }

    private static void describe(JsonNode node, ClusterSummary summary, StringBuilder text) {
        String address = node.path("address").asText();
        if (node.has("error")) {
            String name = summary.names().getOrDefault(address, "?");
            text.append(String.format("%-10s %s%n", name, node.path("error").asText()));
            return;
        }
        String its = node.path("cluster").asText();
        String cluster = !node.path("cluster").isTextual()
                ? "part of no cluster yet"
                : summary.cluster().filter(its::equals).isPresent() ? "" : "cluster " + its;
        text.append(String.format("%-10s %-22s %s", node.path("node").asText(), address, cluster)
                        .stripTrailing())
                .append(System.lineSeparator());
        ClusterSummary.outOfService(node).ifPresent(why -> text.append(String.format("  PROBLEM: %s%n", why)));
        for (JsonNode shard : node.path("shards")) {
            text.append(String.format(
                    "  %-18s %-9s epoch %-5d lsn %-10d index %d of %d  %s%s%s%n",
                    shard.path("shard").asText(),
                    role(shard),
                    shard.path("epoch").asLong(),
                    shard.path("appliedLsn").asLong(),
                    shard.path("appliedIndex").asLong(),
                    shard.path("committedIndex").asLong(),
                    DescriptorJson.readConsensus(shard.path("descriptor")),
                    standby(shard),
                    ShardCondition.complaint(shard)
                            .map(problem -> "  PROBLEM: " + problem)
                            .orElse("")));
        }
    }

    private static String standby(JsonNode shard) {
        if (!shard.path("standby").asBoolean() || role(shard).equals("witness")) {
            return "";
        }
        return shard.path("copying").asBoolean() ? "  standby, receives the state of its primary" : "  standby";
    }

    private static String role(JsonNode shard) {
        if (shard.path(NewestGenerations.SUPERSEDED).asBoolean()) {
            return "stale";
        }
        if (shard.path("leads").asBoolean()) {
            return "leader";
        }
        for (JsonNode peer : shard.path("peers")) {
            if (peer.path("id").asText().equals(shard.path("self").asText())) {
                String role = peer.path("role").asText();
                String voter = ClusterCalls.isMultiMaster(shard) ? "replica" : "follower";
                return role.equals("VOTER") ? voter : role.toLowerCase(Locale.ROOT);
            }
        }
        return "joining";
    }

    /** By the word of the metadata's leader. */
    private static OptionalInt metadataVoters(List<JsonNode> nodes) {
        for (JsonNode node : nodes) {
            for (JsonNode shard : node.path("shards")) {
                if (shard.path("shard").asText().equals(ShardId.METADATA.value())
                        && shard.path("leads").asBoolean()) {
                    return OptionalInt.of(
                            Collections.frequency(shard.path("peers").findValuesAsText("role"), "VOTER"));
                }
            }
        }
        return OptionalInt.empty();
    }
}
