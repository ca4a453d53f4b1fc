package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.BatchOptions;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.OnShards;
import io.quorate.cli.command.support.PlacementOptions;
import io.quorate.failover.ArbiterAdmin;
import io.quorate.failover.operations.rejoin.EndingProtection;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.StandbyProgress;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Switchover;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Standbys: copies of a shard in another cluster. */
@Command(
        name = "standby",
        description = {
            "Keeps a copy of a shard in another cluster, which can take its place.",
            "",
            "The primary's leader sends its log to the standby's leader, which replicates it in its own group. Unless"
                    + " the standby is attached with --wait, writes that it has not received are lost with the primary. Reads"
                    + " from a standby may be stale.",
            "",
            "Create the standby in its cluster, attach it in the primary's. --server names the cluster that a command is for."
        },
        footer = {
            "  quorate standby create orders --server b1:7001",
            "  quorate standby attach orders b1:7001,b2:7001,b3:7001 --server a1:7001",
            "  quorate standby list orders --server a1:7001",
            "  quorate standby promote orders --server b1:7001"
        },
        subcommands = {
            StandbyCommand.Create.class,
            StandbyCommand.Attach.class,
            StandbyCommand.ListStandbys.class,
            StandbyCommand.Detach.class,
            StandbySwitchoverCommand.class,
            StandbyCommand.Promote.class,
            StandbyCommand.Demote.class,
            StandbyRejoinCommand.class,
            StandbyArbiterCommand.class
        })
public final class StandbyCommand extends CommandGroup {
    /** Creates. */
    @Command(
            name = "create",
            description = {
                "Creates a shard that accepts only its primary's log; in the standby's cluster.",
                "",
                "A no-op if it exists as a standby already."
            },
            footer = "  quorate standby create orders --application kv --server b1:7001")
    static final class Create extends OnOneShard implements Runnable {
        @Option(
                names = "--application",
                paramLabel = "NAME",
                defaultValue = "kv",
                converter = Converters.Text.class,
                description = "The primary's application. Default: ${DEFAULT-VALUE}")
        private String application;

        @Mixin
        private PlacementOptions placement;

        @Mixin
        private EngineOptions engine;

        @Override
        public void run() {
            Consensus consensus = engine.consensus();
            ShardInfo created = ask(admin ->
                    admin.createStandby(shard(), application, placement.nodes(), placement.replicas(), consensus));
            printResult(created, "standby " + shard() + " waits for its primary: attach it there");
        }
    }

    /** Attaches. */
    @Command(
            name = "attach",
            description = {
                "Begins to send a shard's log to a standby; in the primary's cluster.",
                "",
                "If the log does not reach back far enough, a snapshot is sent first. A replication slot (see 'quorate"
                        + " slots') then retains the log for the standby, even while it is unreachable; limit that with --max-bytes.",
                "",
                "If the standby's nodes set promoteStandbysAfter, it promotes itself after receiving nothing for that"
                        + " long."
            },
            footer = "  quorate standby attach orders b1:7001,b2:7001,b3:7001 --compress zstd")
    static final class Attach extends OnOneShard implements Runnable {
        @Parameters(
                index = "1",
                paramLabel = "ADDRESS",
                converter = Converters.Addresses.class,
                description =
                        "host:port of the standby's nodes, separated by commas; or their http://host:port, for which both clusters"
                                + " need a shippingKey.")
        private ShipTarget nodes;

        @Option(names = "--as", paramLabel = "SHARD", description = "Name of the standby. Default: that of the shard.")
        private ShardId as;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                defaultValue = "standby",
                converter = Converters.SlotName.class,
                description = "Name of the replication slot, one for each standby. Default: ${DEFAULT-VALUE}")
        private String slot;

        @Option(
                names = "--compress",
                paramLabel = "HOW",
                defaultValue = "none",
                description = "none, lz4 (quick) or zstd (smaller). Default: ${DEFAULT-VALUE}")
        private Compression compression;

        @Option(
                names = "--max-bytes",
                paramLabel = "BYTES",
                defaultValue = "0",
                converter = Converters.Room.class,
                description =
                        "The most log to retain for the standby on a member; 0 for no limit. Default: ${DEFAULT-VALUE}")
        private long maxBytes;

        @Option(
                names = "--wait",
                description =
                        "Acknowledge a write only once the standby has it. While the standby is unreachable, each write waits"
                                + " until its deadline, and its outcome names the standby. Default: writes do not wait.")
        private boolean awaited;

        @Mixin
        private BatchOptions batches;

        @Override
        public void run() {
            ShipTarget target =
                    new ShipTarget(nodes.addresses(), Optional.ofNullable(as), compression, batches.batching());
            SlotCommand command =
                    new SlotCommand(Operation.CREATE, slot, Lsn.ZERO, maxBytes, target.toString(), awaited);
            Logged answer = withAdmin(admin -> {
                Logged created = admin.typed().changeSlot(shard(), command);
                new EndingProtection(admin, output()::note).warnOfFiles(shard());
                return created;
            });
            printResult(
                    Map.of("shard", shard(), "slot", slot, "lsn", answer.lsn()),
                    "shard " + shard() + " is sent to " + target + "; see 'quorate standby list " + shard() + "'");
        }
    }

    /** Lists. */
    @Command(
            name = "list",
            description = "Shows the progress of a shard's standbys, as its leader sees it.",
            footer = "  quorate standby list orders")
    static final class ListStandbys extends OnShards {
        @Override
        public void run() {
            List<SlotInfo> slots = ask(admin -> admin.slots(shard()));
            List<SlotInfo> standbys =
                    slots.stream().filter(slot -> !slot.target().isEmpty()).toList();
            ObjectNode answer = AdminJson.write(Map.of("standbys", standbys));
            StringBuilder text = new StringBuilder();
            standbys.forEach(slot -> text.append(describe(slot)).append(System.lineSeparator()));
            withAdmin(admin -> StandbyArbiterCommand.statusIfGuarded(admin, shard()))
                    .ifPresent(status -> {
                        answer.set("arbiter", StandbyArbiterCommand.json(status));
                        text.append(StandbyArbiterCommand.describe(status));
                    });
            printResult(
                    answer,
                    text.isEmpty()
                            ? "shard " + shard() + " has no standbys"
                            : text.toString().stripTrailing());
        }

        private static String describe(SlotInfo slot) {
            Optional<StandbyProgress> standby = slot.standby();
            String how = standby.map(
                            it -> "has entry " + it.applied() + ", " + Amount.entries(it.lagEntries()) + " behind")
                    .orElse("nothing is sent (" + slot.condition() + ")");
            String lag = standby.flatMap(StandbyProgress::lagMillis)
                    .map(millis -> ", had all " + millis + " ms ago")
                    .orElse("");
            String problem = standby.flatMap(StandbyProgress::problem)
                    .map(why -> "  PROBLEM: " + why)
                    .orElse("");
            return String.format(
                    Locale.ROOT,
                    "%-20s %s%s%s, retains %d bytes of log; at %s%s",
                    slot.name(),
                    how,
                    lag,
                    slot.awaited().orElse(false) ? ", writes wait for it" : "",
                    slot.heldBytes(),
                    slot.target(),
                    problem);
        }
    }

    /** Detaches. */
    @Command(
            name = "detach",
            description = {
                "Stops sending to a standby and retaining log for it; in the primary's cluster.",
                "",
                "The standby is notified, so that it does not assume that the primary has failed. If it is unreachable, any"
                        + " promotion of it before it has heard, also one by promoteStandbysAfter, fences this shard at first contact."
            },
            footer = "  quorate standby detach orders --yes")
    static final class Detach extends OnOneShard implements Runnable {
        @Option(
                names = "--name",
                paramLabel = "NAME",
                defaultValue = "standby",
                converter = Converters.SlotName.class,
                description = "Name of its replication slot. Default: ${DEFAULT-VALUE}")
        private String slot;

        @Option(names = "--yes", description = "Do not ask whether it may fall behind.")
        private boolean confirmed;

        @Override
        public void run() {
            Confirmation.of(output()).require(confirmed, "standby " + slot + " of shard " + shard() + " falls behind");
            SlotCommand command = SlotCommand.of(Operation.DROP, slot);
            Logged answer = withAdmin(admin -> {
                Logged dropped = admin.typed().changeSlot(shard(), command);
                LapseNotices.ofDetachment(admin, shard()).forEach(output()::note);
                return dropped;
            });
            printResult(
                    output().withWarnings(
                                    Map.of("shard", shard(), "slot", slot, "lsn", answer.lsn()), answer.warnings()),
                    "nothing more is sent to standby " + slot + " of shard " + shard());
        }
    }

    /** Promotes. */
    @Command(
            name = "promote",
            description = {
                "Makes a standby take the place of its primary; in the standby's cluster.",
                "",
                "Writes that the primary has acknowledged but not sent are lost. To lose none, use 'quorate standby switchover'.",
                "",
                "A running primary becomes a standby when it learns of the promotion. Until then it accepts writes that"
                        + " the new primary never gets; 'quorate standby rejoin' saves them to a file.",
                "",
                "If the standby has an arbiter, that must answer, and the primary is fenced first."
            },
            footer = "  quorate standby promote orders --server b1:7001 --yes")
    static final class Promote extends OnOneShard implements Runnable {
        @Option(names = "--yes", description = "Do not ask whether what the primary has not sent may be lost.")
        private boolean confirmed;

        @Override
        public void run() {
            Confirmation.of(output())
                    .require(confirmed, "what the primary of " + shard() + " has acknowledged and not sent is lost");
            Promotion promotion = withAdmin(this::promote);
            Switchover answer = promotion.report();
            if (promotion.needsLease()) {
                printResult(
                        answer,
                        "shard " + shard()
                                + " is a primary with an arbiter, and takes writes only while it holds a lease;"
                                + " 'quorate standby arbiter status' shows whether it does");
                return;
            }
            long last = answer.lsn() - 1;
            String text = "shard " + shard()
                    + " takes writes from now on; of its primary it has everything up to entry " + last;
            if (answer.primary().isPresent()) {
                long lost = Math.max(0, answer.primary().get() - last);
                text += ". The primary was last heard of "
                        + answer.heardMillis().orElse(0L) + " ms ago, and had "
                        + (lost == 0 ? "no more then" : Amount.entries(lost) + " more then, which are lost")
                        + "; what it took since and did not send is lost";
            } else {
                text += ". How far the primary was is not known here: all that it had behind that entry is lost";
            }
            if (answer.diverged().orElse(false)) {
                text +=
                        ". The primary's log differs from this one before that entry, too: 'quorate standby rejoin' in its cluster"
                                + " saves what only it has";
            }
            String slots =
                    "a standby has none of its primary's slots, so mirrors and subscriptions must be set up again";
            output().note("warning: " + slots);
            ObjectNode json = AdminJson.write(answer);
            json.putArray("warnings").add(slots);
            printResult(json, text);
        }

        /** Promoting again changes nothing, and returns the report of what was lost. */
        private Promotion promote(ClusterAdmin admin) {
            ReplicaStatus leader = admin.typed().leader(shard());
            boolean needsLease = leader.guarded();
            if (leader.guarded() && leader.isStandby()) {
                ArbiterAdmin arbiters = ArbiterAdmin.of(admin);
                output().progress("shard " + shard()
                        + " has an arbiter, so the promotion waits until no other side holds a lease");
                arbiters.promote(shard());
                needsLease = arbiters.status(shard()).isPresent();
                if (!needsLease) {
                    output().note(
                                    "the new primary has no arbiter until you attach a standby and run 'quorate standby arbiter set' here");
                }
                arbiters.status(shard()).ifPresent(status -> output().note(StandbyArbiterCommand.describe(status)));
            }
            Switchover report = admin.typed().promoteStandby(shard());
            report.notCarriedOver().forEach(line -> output().note("shard " + shard() + ": " + line));
            LapseNotices.ofArchive(admin, shard()).forEach(output()::note);
            return new Promotion(report, needsLease);
        }

        /** A former primary keeps its arbiter, which may have voted for the other side. */
        private record Promotion(Switchover report, boolean needsLease) {}
    }

    /** Demotes. */
    @Command(
            name = "demote",
            description = {
                "Stops writes to a primary, so that its standby can be promoted without loss; in the primary's cluster.",
                "",
                "The standby still gets what it lacks. Wait until 'quorate standby list' says that it is 0 entries behind, promote it, and"
                        + " attach this shard to it, which goes on as its standby. To go back, promote this shard.",
                "",
                "Refused while the shard has striped files ('quorate raid'), since no standby gets them: save and delete them first."
            },
            footer = "  quorate standby demote orders --server a1:7001 --yes")
    static final class Demote extends OnOneShard implements Runnable {
        @Option(names = "--yes", description = "Do not ask whether writes may be refused.")
        private boolean confirmed;

        @Override
        public void run() {
            Confirmation.of(output()).require(confirmed, "shard " + shard() + " takes no more writes");
            Switchover answer = withAdmin(admin -> {
                Switchover demoted = admin.typed().demoteShard(shard());
                demoted.notCarriedOver().forEach(lacking -> output().note("warning: " + lacking));
                LapseNotices.afterDemotion(admin, shard(), output());
                return demoted;
            });
            printResult(answer, "shard " + shard() + " takes no more writes; its last entry is " + answer.lsn());
        }
    }
}
