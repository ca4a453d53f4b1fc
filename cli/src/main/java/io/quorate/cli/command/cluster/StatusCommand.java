package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.failover.detector.HealthCause;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.VersionNeed;
import io.quorate.statemachine.cluster.status.BuildInfo;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.NodeStatus.Observation;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.cluster.verdict.FindingsText;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import io.quorate.statemachine.cluster.verdict.SlowNodes;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ObjectNode;

/** What every node says of itself. */
@Command(
        name = "status",
        description = {
            "Shows the cluster's health in one line, then each node's replicas with their roles, progress and"
                    + " problems, and last the findings with their next steps.",
            "",
            "Asks every node of the cluster, whichever --server names. Exits with 0 if nothing is wrong, with 7 if all shards serve but a "
                    + "node does not answer or a replica has a problem or is far behind, with 5 if a shard takes no writes, the metadata cannot be read, or there is "
                    + "no cluster yet."
        },
        footer = {"  quorate status", "  quorate status --json | jq '.nodes[].shards[].appliedLsn'"})
public final class StatusCommand implements Callable<Integer> {
    private static final int SHOWN_PER_CODE = 10;
    private static final Set<String> UNREMARKABLE = Set.of(HealthCause.NONE.name(), HealthCause.NOT_OBSERVED.name());

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output output;

    /** The two forms of one answer. */
    public record Report(int exitCode, Map<String, Object> json, String text) {}

    @Override
    public Integer call() {
        Report report = report();
        output.print(report.json(), report.text());
        return report.exitCode();
    }

    /** Asks the cluster, and returns what the command prints. */
    public Report report() {
        Census census = cluster.admin(
                output::progress, admin -> NodeModules.calls(admin).everybodyPatiently(SlowNodes::deserveMoreTime));
        ClusterStatus status = ClusterStatus.of(census);
        StatusSummary summary = new StatusSummary(census, status);
        String waiting = census.nodes().stream().map(NodeStatus::address).collect(Collectors.joining(","));
        // A finding about one node says that this node knows of a cluster.
        boolean exists = status.cluster().isPresent()
                || status.findings().stream()
                        .anyMatch(finding -> !finding.node().isEmpty());
        String hint =
                exists || waiting.isEmpty() ? "" : ": make a cluster with 'quorate init --server " + waiting + "'";
        List<String> lines = new ArrayList<>(List.of(summary.text() + hint));
        List<ObjectNode> nodes = new ArrayList<>();
        for (Record answer : census.all()) {
            ObjectNode json = AdminJson.write(answer);
            nodes.add(json);
            if (answer instanceof NodeStatus node) {
                describe(node, status, lines);
            } else if (answer instanceof Census.Silent silent) {
                Optional<String> name = status.nodes().stream()
                        .filter(node -> node.address().equals(silent.address())
                                && !node.name().equals(node.address()))
                        .map(ClusterStatus.Node::name)
                        .findFirst();
                name.ifPresent(known -> json.put("node", known));
                lines.add(String.format(Locale.ROOT, "%-10s %s", name.orElse("?"), silent.error()));
                describeHealth(status.monitor(), seen -> seen.address().equals(Optional.of(silent.address())), lines);
            }
        }
        Advice advice = cluster.advice();
        lines.addAll(FindingsText.lines(status.findings(), advice));
        describeVersionNeeds(status.versionNeeds(), lines);
        if (status.nodes().size() == 1 && status.metadataLeader().isPresent()) {
            MetadataVoters.warn(1, output); // A cluster of several nodes has a finding instead.
        }
        return new Report(
                summary.exitCode().status(), json(summary, advice, nodes), String.join(System.lineSeparator(), lines));
    }

    private static Map<String, Object> json(StatusSummary summary, Advice advice, List<ObjectNode> nodes) {
        ClusterStatus status = summary.status();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("initialised", status.cluster().isPresent());
        json.put("healthy", summary.exitCode() == ExitCode.OK);
        json.put("state", summary.state());
        json.put("cluster", status.cluster().map(ClusterId::toString).orElse(null));
        json.put("nodesUp", status.nodesUp());
        json.put("nodesKnown", status.nodes().size());
        json.put("shardsHealthy", status.shardsHealthy());
        json.put("shardsKnown", status.shardsKnown());
        json.put("problems", summary.problems());
        json.put(
                "findings",
                status.findings().stream()
                        .map(finding -> finding.toJson(advice))
                        .toList());
        json.put(
                "versionNeeds",
                status.versionNeeds().stream().map(AdminJson::<ObjectNode>write).toList());
        json.put("health", status.monitor().map(AdminJson::write).orElse(null));
        json.put("nodes", nodes);
        return json;
    }

    private static void describeVersionNeeds(List<VersionNeed> needs, List<String> lines) {
        if (!needs.isEmpty()) {
            lines.add(String.format(Locale.ROOT, "%nOld apply versions that builds must keep:"));
            needs.stream().limit(SHOWN_PER_CODE).forEach(need -> lines.add("  - " + need.describe()));
            if (needs.size() > SHOWN_PER_CODE) {
                lines.add("  - and " + (needs.size() - SHOWN_PER_CODE) + " more, which --json lists");
            }
        }
    }

    private static void describe(NodeStatus node, ClusterStatus status, List<String> lines) {
        String cluster = node.cluster()
                .map(its -> node.cluster().equals(status.cluster()) ? "" : "cluster " + its)
                .orElse("part of no cluster yet");
        lines.add(String.format(
                Locale.ROOT,
                "%-10s %-22s %s",
                node.node(),
                node.address(),
                cluster.isEmpty() ? build(node) : cluster + "  " + build(node)));
        node.outOfService().ifPresent(why -> lines.add("  PROBLEM: " + why));
        long electing =
                node.shards().stream().filter(StatusCommand::onlyLacksLeader).count();
        boolean condensed = electing > SHOWN_PER_CODE
                && status.findings().stream()
                        .anyMatch(finding -> finding.code() == ClusterFinding.Code.SHARDS_RECOVERING);
        if (condensed) {
            lines.add("  " + electing + " replicas wait for a leader, which --json lists");
        }
        for (ReplicaStatus replica : node.shards()) {
            if (condensed && onlyLacksLeader(replica)) {
                continue;
            }
            lines.add(String.format(
                    Locale.ROOT,
                    "  %-18s %-9s epoch %-5d lsn %-10d %s  %s%s%s%s",
                    replica.shard(),
                    role(replica),
                    replica.epoch(),
                    replica.appliedLsn(),
                    replica.appliedIndex() < 0
                            ? "nothing applied yet"
                            : "index " + replica.appliedIndex() + " of " + replica.committedIndex(),
                    replica.descriptor().orElseThrow().consensus(),
                    standby(replica),
                    replica.transfer()
                            .map(transfer -> "  " + transfer.describe())
                            .orElse(""),
                    ShardCondition.complaint(replica).map("  PROBLEM: "::concat).orElse("")));
        }
        Predicate<Observation> about =
                seen -> seen.peer().equals(node.peer()) || seen.address().equals(Optional.of(node.address()));
        describeHealth(status.monitor(), about, lines);
        if (!node.health().equals(status.monitor())) { // A node that is cut off speaks for itself as well.
            describeHealth(node.health(), about.and(seen -> seen.cause().equals(HealthCause.CUT_OFF.name())), lines);
        }
    }

    private static boolean onlyLacksLeader(ReplicaStatus replica) {
        return replica.leader().isEmpty()
                && !replica.isMultiMaster()
                && replica.problem().isEmpty();
    }

    private static String build(NodeStatus node) {
        return node.release()
                .flatMap(release -> node.commit().map(commit -> new BuildInfo(release, commit)))
                .map(build -> "release " + build.release() + ", commit " + build.shortCommit())
                .orElse("release unknown");
    }

    private static void describeHealth(
            Optional<NodeStatus.Monitor> monitor, Predicate<Observation> wanted, List<String> lines) {
        monitor.ifPresent(view -> Stream.concat(view.nodes().stream(), view.replicas().stream())
                .filter(seen -> wanted.test(seen) && !UNREMARKABLE.contains(seen.cause()))
                .forEach(seen -> lines.add(
                        "  health: " + seen.shard().map(shard -> shard + " on ").orElse("") + seen.node() + " is "
                                + seen.state() + " for " + seen.forMillis() / 1000 + " s, as seen by " + view.observer()
                                + ": " + seen.reason().replace('\n', ' '))));
    }

    private static String standby(ReplicaStatus replica) {
        if (!replica.isStandby() || role(replica).equals("witness")) {
            return "";
        }
        return replica.copying().orElse(false) ? "  standby, receives the state of its primary" : "  standby";
    }

    private static String role(ReplicaStatus replica) {
        if (replica.superseded() || replica.leads()) {
            return replica.superseded() ? "stale" : "leader";
        }
        String voter = replica.isMultiMaster() ? "replica" : "follower";
        return replica.role()
                .map(role -> role == Role.VOTER ? voter : role.name().toLowerCase(Locale.ROOT))
                .orElse("joining");
    }
}
