package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.OnShards;
import io.quorate.failover.ArbiterAdmin;
import io.quorate.failover.ArbiterSettings;
import io.quorate.failover.ArbiterStatus;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Automatic promotion with an arbiter at a third site. */
@Command(
        name = "arbiter",
        description = {
            "Promotes a standby automatically, with never two writable sides.",
            "",
            "The primary serves only while it holds a lease from its standby or from the arbiter, a kv shard of a third cluster. When neither hears"
                    + " from the primary, the standby is promoted. Writes that it has not received are lost."
        },
        footer = "  quorate standby arbiter set orders c1:7001 --server a1:7001",
        subcommands = {
            StandbyArbiterCommand.SetArbiter.class,
            StandbyArbiterCommand.ShowArbiter.class,
            StandbyArbiterCommand.RemoveArbiter.class
        })
final class StandbyArbiterCommand extends CommandGroup {
    @Command(
            name = "set",
            description = {
                "Gives a shard and its attached standby an arbiter; in the primary's cluster.",
                "",
                "All three sites must answer. An earlier arbiter is replaced. Run this again after each promotion."
            },
            footer = "  quorate standby arbiter set orders c1:7001 --promote-after 30s --server a1:7001")
    static final class SetArbiter extends OnOneShard implements Callable<Integer> {
        @Parameters(
                index = "1",
                paramLabel = "ADDRESS",
                converter = Converters.NodeAddresses.class,
                description = "host:port of nodes of the arbiter's cluster, separated by commas.")
        private ShipTarget nodes;

        @Option(
                names = "--arbiter-shard",
                paramLabel = "SHARD",
                defaultValue = "arbiter",
                description = "The kv shard in the arbiter's cluster. Default: ${DEFAULT-VALUE}")
        private ShardId arbiter;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                defaultValue = "standby",
                converter = Converters.SlotName.class,
                description = "Name of the standby's replication slot. Default: ${DEFAULT-VALUE}")
        private String slot;

        @Option(
                names = "--promote-after",
                paramLabel = "TIME",
                defaultValue = "15s",
                converter = Converters.Time.class,
                description =
                        "The primary's silence, from 5s to 24h, after which the promotion begins. Default: ${DEFAULT-VALUE}")
        private Duration promoteAfter;

        @Override
        public Integer call() {
            ArbiterSettings settings;
            try {
                settings = new ArbiterSettings(nodes.addresses(), arbiter, slot, promoteAfter);
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(ExitCode.USAGE, e.getMessage());
            }
            return print(
                            output()::print,
                            shard(),
                            Optional.of(
                                    withAdmin(admin -> ArbiterAdmin.of(admin).set(shard(), settings))))
                    .status();
        }
    }

    @Command(
            name = "status",
            description = {
                "Shows a shard's arbiter and what would prevent a promotion; in either cluster.",
                "",
                "Exits with 7 if there is a problem."
            },
            footer = "  quorate standby arbiter status orders --server b1:7001")
    static final class ShowArbiter extends OnShards {
        @Override
        protected void run() {
            exitWith(print(
                    this::printResult,
                    shard(),
                    withAdmin(admin -> ArbiterAdmin.of(admin).status(shard()))));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Ends the fencing and the automatic promotion of a shard; in either cluster.",
                "",
                "A primary needs an answer from its standby or from its arbiter. The other side follows when it learns of the removal."
            },
            footer = "  quorate standby arbiter remove orders --server a1:7001 --yes")
    static final class RemoveArbiter extends OnOneShard implements Callable<Integer> {
        @Option(
                names = "--force",
                description =
                        "Let a primary continue without an answer. If its standby was or will be promoted, both sides take writes until they reach each other.")
        private boolean force;

        @Option(names = "--yes", description = "Do not ask whether the protection may end.")
        private boolean confirmed;

        @Override
        public Integer call() {
            Confirmation.of(output())
                    .require(
                            confirmed,
                            "the primary of " + shard() + " is no longer fenced when its standby is promoted");
            return print(output()::print, shard(), withAdmin(admin -> {
                        ArbiterAdmin arbiters = ArbiterAdmin.of(admin);
                        if (force) {
                            arbiters.forceRemove(shard());
                        } else {
                            arbiters.remove(shard());
                        }
                        return arbiters.status(shard());
                    }))
                    .status();
        }
    }

    /** Returns the status, without asking a node that may lack the operation unless the shard has a guard. */
    static Optional<ArbiterStatus> statusIfGuarded(ClusterAdmin admin, ShardId shard) {
        return admin.typed().leader(shard).guarded() ? ArbiterAdmin.of(admin).status(shard) : Optional.empty();
    }

    private static ExitCode print(BiConsumer<Object, String> out, ShardId shard, Optional<ArbiterStatus> status) {
        ObjectNode answer = JsonNodeFactory.instance.objectNode().put("shard", shard.value());
        answer.set("arbiter", status.map(StandbyArbiterCommand::json).orElse(null));
        out.accept(answer, status.map(StandbyArbiterCommand::describe).orElse("shard " + shard + " has no arbiter"));
        return status.isEmpty() || status.get().problems().isEmpty() ? ExitCode.OK : ExitCode.PARTLY;
    }

    static JsonNode json(ArbiterStatus status) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("state", status.state().name())
                .put("shard", status.settings().shard().value())
                .put("slot", status.settings().slot())
                .put("promoteAfterMillis", status.settings().promoteAfter().toMillis())
                .put("silenceMillis", status.silence().toMillis())
                .put("lagEntries", status.lagEntries());
        status.settings().addresses().forEach(json.putArray("addresses")::add);
        status.problems().forEach(json.putArray("problems")::add);
        return json;
    }

    static String describe(ArbiterStatus status) {
        ArbiterSettings settings = status.settings();
        List<String> lines = new ArrayList<>();
        lines.add(
                "arbiter: shard " + settings.shard() + " at " + String.join(",", settings.addresses()) + "; promotes '"
                        + settings.slot() + "' after " + settings.promoteAfter().toSeconds() + " s of silence");
        lines.add("  " + status.state() + ": " + meaning(status));
        status.problems().forEach(problem -> lines.add("  PROBLEM: " + problem));
        return String.join(System.lineSeparator(), lines);
    }

    private static String meaning(ArbiterStatus status) {
        return switch (status.state()) {
            case LEASED -> "this primary holds a lease and takes writes";
            case FENCED -> "this primary has no lease, and refuses writes and linearizable reads";
            case DEMOTED -> "this former primary takes no writes";
            case WATCHING ->
                "the primary has been silent for " + status.silence().toMillis()
                        + " ms; a promotion now would lose at least " + Amount.entries(status.lagEntries());
            case PROMOTING -> "this standby waits for the primary's lease to end";
        };
    }
}
