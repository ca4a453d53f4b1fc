package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.execute.FailoverJson;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.topology.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Automatic failover. */
@Command(
        name = "failover",
        description = {
            "Lets the cluster replace failed members and move leaders by itself, and shows its decisions.",
            "",
            "It is disabled until you enable it. The policy is stored in the cluster, and the metadata leader applies it."
        },
        footer = {"  quorate failover enable", "  quorate failover status"},
        subcommands = {
            FailoverCommand.Enable.class,
            FailoverCommand.Disable.class,
            FailoverCommand.Status.class,
            FailoverCommand.Plan.class,
            FailoverCommand.History.class,
            FailoverCommand.Maintenance.class,
            FailoverCommand.Spare.class
        })
public final class FailoverCommand extends CommandGroup {
    /** The word that turns a setting on or off. */
    enum Switch {
        ON,
        OFF
    }

    /** What the subcommands share. */
    @Command(mixinStandardHelpOptions = true, optionListHeading = "%nOptions:%n", footerHeading = "%nExamples:%n")
    abstract static class Subcommand extends OnCluster implements Runnable {
        final <T> void print(Function<FailoverAdmin, T> call, Function<T, Record> json, Function<T, String> text) {
            T result = withAdmin(admin -> call.apply(FailoverAdmin.of(admin)));
            printResult(json.apply(result), text.apply(result));
        }

        final void change(Function<FailoverAdmin, FailoverPolicy> call) {
            print(call, FailoverJson::write, FailoverText::policy);
        }
    }

    @Command(
            name = "enable",
            description = {
                "Enables automatic failover, or changes its settings. Settings that are not given stay as they are.",
                "",
                "Leaders leave degraded nodes within seconds. A voter that stays failed is replaced by a spare or the least loaded node. A failed node that has been replaced in all its shards is removed from the cluster permanently."
            },
            footer = {"  quorate failover enable", "  quorate failover enable --replace-after 30m --prefer-zones east"})
    static final class Enable extends Subcommand {
        @Option(
                names = "--replace-after",
                paramLabel = "TIME",
                converter = Converters.Span.class,
                description = "How long a voter must have failed, from 1s to 365d. Default: unchanged, initially 10m")
        private Optional<Duration> replaceAfter = Optional.empty();

        @Option(
                names = "--max-failed",
                paramLabel = "N",
                description =
                        "Begin no replacement while more nodes with voters have failed. Default: unchanged, initially 0, which means a third of the nodes, but at least one")
        private Optional<Integer> maxFailed = Optional.empty();

        @Option(
                names = "--prefer-zones",
                paramLabel = "ZONE",
                split = ",",
                description =
                        "Zones or datacentres for leaders, best first, or none. Default: unchanged, initially none")
        private List<String> zones = List.of();

        @Option(
                names = "--balance",
                paramLabel = "on|off",
                description = "Whether to keep leaders spread over the nodes. Default: unchanged, initially on")
        private Optional<Switch> balance = Optional.empty();

        @Option(
                names = "--rebalance",
                paramLabel = "on|off",
                description = "Whether to keep replicas spread over the nodes. Default: unchanged, initially off")
        private Optional<Switch> rebalance = Optional.empty();

        @Override
        public void run() {
            replaceAfter.ifPresent(time -> check("--replace-after", policy -> policy.withReplaceAfter(time)));
            maxFailed.ifPresent(nodes -> check("--max-failed", policy -> policy.withMaxFailed(nodes)));
            check("--prefer-zones", policy -> policy.withPreferredZones(namedZones()));
            change(admin -> admin.update(this::applyTo));
        }

        private static void check(String option, UnaryOperator<FailoverPolicy> setting) {
            try {
                setting.apply(FailoverPolicy.DEFAULT);
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(ExitCode.USAGE, option + ": " + e.getMessage(), e);
            }
        }

        private List<String> namedZones() {
            return zones.equals(List.of("none")) ? List.of() : zones;
        }

        private FailoverPolicy applyTo(FailoverPolicy policy) {
            return policy.withEnabled(true)
                    .withReplaceAfter(replaceAfter.orElse(policy.replaceAfter()))
                    .withMaxFailed(maxFailed.orElse(policy.maxFailed()))
                    .withRebalance(rebalance.map(Switch.ON::equals).orElse(policy.rebalance()))
                    .withBalanceLeaders(balance.map(Switch.ON::equals).orElse(policy.balanceLeaders()))
                    .withPreferredZones(zones.isEmpty() ? policy.preferredZones() : namedZones());
        }
    }

    @Command(
            name = "disable",
            description = {
                "Disables automatic failover, and keeps its settings and history.",
                "",
                "A running replacement is withdrawn, unless it has already removed the old member."
            },
            footer = "  quorate failover disable")
    static final class Disable extends Subcommand {
        @Override
        public void run() {
            change(FailoverAdmin::disable);
        }
    }

    @Command(
            name = "status",
            description = "Shows the policy, what failover is doing, and what blocks it.",
            footer = "  quorate failover status --json")
    static final class Status extends Subcommand {
        @Override
        public void run() {
            print(FailoverAdmin::status, FailoverJson::write, FailoverText::status);
        }
    }

    @Command(
            name = "plan",
            description =
                    "Shows what failover would do now if it were enabled and the cluster not in maintenance. Changes nothing.",
            footer = "  quorate failover plan")
    static final class Plan extends Subcommand {
        @Override
        public void run() {
            print(FailoverAdmin::plan, FailoverJson::write, FailoverText::plan);
        }
    }

    @Command(
            name = "history",
            description = "Shows the latest decisions, oldest first, with their reasons and ranked candidates.",
            footer = "  quorate failover history --limit 100")
    static final class History extends Subcommand {
        @Option(
                names = "--limit",
                paramLabel = "N",
                converter = Converters.Count.class,
                description = "How many decisions to show. Default: 20")
        private int limit = 20;

        @Override
        public void run() {
            print(admin -> admin.history(limit), FailoverJson::writeHistory, FailoverText::history);
        }
    }

    @Command(
            name = "maintenance",
            description = {
                "Begins or ends maintenance of a node or of the whole cluster.",
                "",
                "A node in maintenance is not replaced, is not chosen as a replacement, and gives up its leaders. While the cluster is in maintenance, failover begins no change. Afterwards, the time before a replacement starts again."
            },
            footer = {
                "  quorate failover maintenance on n2",
                "  quorate failover maintenance off n2",
                "  quorate failover maintenance on"
            })
    static final class Maintenance extends Subcommand {
        @Parameters(index = "0", paramLabel = "on|off", description = "Whether maintenance begins or ends.")
        private Switch state;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "NODE",
                description = "Name of the node. Default: the whole cluster")
        private Optional<NodeId> node = Optional.empty();

        @Override
        public void run() {
            boolean on = state == Switch.ON;
            change(admin -> node.map(name -> admin.setMaintenance(name, on)).orElseGet(() -> admin.setPaused(on)));
        }
    }

    @Command(
            name = "spare",
            description = {
                "Makes a node a spare, or an ordinary node again.",
                "",
                "Replacements choose a spare first, unless another node spreads the shard better over zones. New shards avoid spares while enough other nodes remain."
            },
            footer = "  quorate failover spare on n4")
    static final class Spare extends Subcommand {
        @Parameters(index = "0", paramLabel = "on|off", description = "Whether the node is a spare.")
        private Switch state;

        @Parameters(index = "1", paramLabel = "NODE", description = "Name of the node.")
        private NodeId node;

        @Override
        public void run() {
            change(admin -> admin.setSpare(node, state == Switch.ON));
        }
    }
}
