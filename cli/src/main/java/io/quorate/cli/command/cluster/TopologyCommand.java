package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.topology.TopologyFile;
import io.quorate.cli.topology.TopologyText;
import io.quorate.statemachine.node.ClusterTopology;
import io.quorate.topology.plan.Step;
import io.quorate.topology.plan.Weaknesses;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The topology as a whole. */
@Command(
        name = "topology",
        description = {
            "Shows the nodes' locations, the shards' members and the routes of keys, and changes them to match a file.",
            "",
            "The file is YAML or JSON, as 'show' prints it. Nodes, shards and routes that it omits stay unchanged. A"
                    + " shard that it names gets exactly the listed members."
        },
        footer = {
            "  quorate topology show > cluster.yaml",
            "  quorate topology plan cluster.yaml",
            "  quorate topology apply cluster.yaml --yes"
        },
        subcommands = {
            TopologyCommand.Show.class,
            TopologyCommand.Validate.class,
            TopologyCommand.PlanFile.class,
            TopologyCommand.Apply.class
        })
public final class TopologyCommand extends CommandGroup {
    /** What they have in common. */
    abstract static class OnCluster {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output output;

        ClusterOptions cluster() {
            return cluster;
        }

        Output output() {
            return output;
        }
    }

    /** Shows. */
    @Command(
            name = "show",
            description = {
                "Prints the topology of the cluster as YAML, or with --json as JSON: a file for 'plan' and 'apply'.",
                "",
                "Comments name the failures that a shard would not survive."
            },
            footer = {"  quorate topology show", "  quorate topology show --json | jq .routes"})
    static final class Show extends OnCluster implements Runnable {
        @Override
        public void run() {
            ClusterTopology.Look look = cluster()
                    .admin(output()::progress, admin -> admin.topology().look());
            String text = TopologyText.write(look.version(), look.topology());
            output().print(json(text), text);
        }

        private static JsonNode json(String yaml) {
            try {
                return new YAMLMapper().readTree(yaml);
            } catch (JacksonException e) {
                throw new IllegalStateException("what was written is no YAML: " + yaml, e);
            }
        }
    }

    /** Validates. */
    @Command(
            name = "validate",
            description = {
                "Checks a file without a cluster, and says what its shards would not survive.",
                "",
                "Exits with 2 if the file is wrong, naming each line. Weaknesses are no errors. 'quorate topology plan' compares the file with a"
                        + " cluster."
            },
            footer = "  quorate topology validate cluster.yaml")
    static final class Validate implements Runnable {
        @Mixin
        private Output output;

        @Parameters(paramLabel = "FILE", description = "The topology, in YAML or JSON.")
        private Path file;

        @Override
        public void run() {
            List<String> weaknesses = Weaknesses.of(TopologyFile.read(file).topology());
            output.print(
                    Map.of("valid", true, "weaknesses", weaknesses),
                    weaknesses.isEmpty() ? "valid" : "valid, but\n" + String.join(System.lineSeparator(), weaknesses));
        }
    }

    /** What needs a file and a cluster. */
    abstract static class OnFile extends OnCluster implements Runnable {
        @Parameters(paramLabel = "FILE", description = "The topology that is wanted, in YAML or JSON.")
        private Path file;

        abstract void run(ClusterTopology topology, ClusterTopology.Planned planned);

        @Override
        public void run() {
            cluster().admin(output()::progress, admin -> {
                TopologyFile wanted = TopologyFile.read(file);
                ClusterTopology.Planned planned = admin.topology().plan(wanted.topology(), wanted.version());
                run(admin.topology(), planned);
                return planned;
            });
        }

        final void print(List<Step> steps, String text) {
            output().print(
                            Map.of("steps", steps.stream().map(Step::toString).toList()),
                            steps.isEmpty() ? "the cluster is as the file says" : text);
        }
    }

    /** Plans. */
    @Command(
            name = "plan",
            description = "Prints the steps that would make the cluster match a file, and changes nothing.",
            footer = "  quorate topology plan cluster.yaml")
    static final class PlanFile extends OnFile {
        @Override
        void run(ClusterTopology topology, ClusterTopology.Planned planned) {
            List<Step> steps = planned.steps();
            if (planned.outdated()) {
                output().progress("the cluster has changed since the file was made from it: these steps may undo that");
            }
            print(steps, steps.stream().map(Step::toString).collect(Collectors.joining(System.lineSeparator())));
        }
    }

    /** Applies. */
    @Command(
            name = "apply",
            description = {
                "Changes the cluster step by step to match a file. After a failure, repeat it to continue.",
                "",
                "A shard's new members catch up before others leave. A route changes only if the shards that lose keys no"
                        + " longer take writes, so that no key is written to the wrong shard. docs/topology.md shows how to split a"
                        + " shard."
            },
            footer = "  quorate topology apply cluster.yaml")
    static final class Apply extends OnFile {
        @Option(names = "--yes", description = "Do not ask whether the steps are wanted.")
        private boolean confirmed;

        @Override
        void run(ClusterTopology topology, ClusterTopology.Planned planned) {
            List<Step> steps = planned.steps();
            if (!steps.isEmpty() && !confirmed && !planned.outdated()) {
                steps.forEach(step -> output().progress(step.toString()));
                Confirmation.of(output()).require(false, "this changes the cluster");
                topology.requireCurrent(planned);
            }
            topology.apply(planned, step -> output().progress(step + " ..."));
            print(steps, Amount.of(steps.size(), "step", "steps") + " done");
        }
    }
}
