package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnShards;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replication slots. */
@Command(
        name = "slots",
        description = {
            "Manages replication slots, which make every member retain the log that a reader has not confirmed.",
            "",
            "A slot is kept by the shard itself, so that it survives failovers and restarts. Read with 'quorate log tail SHARD --slot"
                    + " NAME'."
        },
        footer = {
            "  quorate slots create orders billing --max-bytes 10000000000",
            "  quorate log tail orders --slot billing --follow",
            "  quorate slots list orders"
        },
        subcommands = {
            SlotsCommand.ListSlots.class,
            SlotsCommand.Create.class,
            SlotsCommand.Confirm.class,
            SlotsCommand.Pause.class,
            SlotsCommand.Resume.class,
            SlotsCommand.Drop.class
        })
public final class SlotsCommand extends CommandGroup {
    /** Lists. */
    @Command(
            name = "list",
            description = {
                "Lists the slots of a shard: what each has confirmed, how far it lags, and how much log it retains on the leader.",
                "",
                "The log is removed in whole segments, so a slot may retain more than it needs."
            },
            footer = "  quorate slots list orders")
    static final class ListSlots extends OnShards {
        @Override
        public void run() {
            List<SlotInfo> slots = ask(admin -> admin.slots(shard()));
            StringBuilder text = new StringBuilder();
            for (SlotInfo slot : slots) {
                text.append(String.format(
                        Locale.ROOT,
                        "%-20s %-12s confirmed %d, %s behind, retains %d bytes%s%n",
                        slot.name(),
                        slot.condition(),
                        slot.confirmed(),
                        Amount.entries(slot.lagEntries()),
                        slot.heldBytes(),
                        slot.maxBytes() > 0 ? " of at most " + slot.maxBytes() : ""));
            }
            printResult(
                    Map.of("slots", slots),
                    text.isEmpty()
                            ? "shard " + shard() + " has no slots"
                            : text.toString().stripTrailing());
        }
    }

    /** What changes one slot. */
    abstract static class OnOneSlot extends OnShards {
        @Parameters(
                index = "1",
                paramLabel = "SLOT",
                converter = Converters.SlotName.class,
                description = "Name of the slot.")
        private String slot;

        abstract SlotCommand command(String name);

        abstract String done();

        CommandFailure needsOneShard(List<ShardId> shards) {
            return new CommandFailure(
                    ExitCode.USAGE, shard() + " is a route, and an LSN belongs to one shard; name one of " + shards);
        }

        @Override
        public final void run() {
            SlotCommand command = command(slot);
            Logged answer = ask(admin -> admin.changeSlot(shard(), command));
            printResult(
                    output().withWarnings(
                                    Map.of("shard", shard(), "slot", slot, "lsn", answer.lsn()), answer.warnings()),
                    "slot " + slot + " of shard " + shard() + " " + done());
        }
    }

    /** Creates. */
    @Command(
            name = "create",
            description = {
                "Creates a slot at the end of the log, or at an entry that other slots retain.",
                "",
                "A slot that retains more than --max-bytes is invalidated, and its reader must start again. Without a"
                        + " limit, a reader that never returns fills the disks of all members."
            },
            footer = "  quorate slots create orders billing --max-bytes 10000000000")
    static final class Create extends OnOneSlot {
        @Option(
                names = "--from",
                paramLabel = "LSN",
                converter = Converters.Position.class,
                description = "The first entry to read. Default: the next one.")
        private Lsn from = Lsn.ZERO;

        @Option(
                names = "--max-bytes",
                paramLabel = "BYTES",
                defaultValue = "0",
                converter = Converters.Room.class,
                description =
                        "The most log that the slot may retain on a member; 0 for no limit. Default: ${DEFAULT-VALUE}")
        private long maxBytes;

        @Override
        protected List<ShardId> beforeRoute(List<ShardId> shards) {
            if (!from.equals(Lsn.ZERO)) {
                throw needsOneShard(shards);
            }
            return shards;
        }

        @Override
        SlotCommand command(String name) {
            return new SlotCommand(Operation.CREATE, name, from, maxBytes);
        }

        @Override
        String done() {
            return "is created";
        }
    }

    /** Confirms. */
    @Command(
            name = "confirm",
            description = "Confirms that a slot's reader has all entries up to an LSN, so that they can be deleted.",
            footer = "  quorate slots confirm orders billing 120000")
    static final class Confirm extends OnOneSlot {
        @Parameters(
                index = "2",
                paramLabel = "LSN",
                converter = Converters.Position.class,
                description = "The last entry that the reader has.")
        private Lsn lsn;

        @Override
        protected List<ShardId> beforeRoute(List<ShardId> shards) {
            throw needsOneShard(shards);
        }

        @Override
        SlotCommand command(String name) {
            return new SlotCommand(Operation.CONFIRM, name, lsn, 0);
        }

        @Override
        String done() {
            return "has confirmed entry " + lsn;
        }
    }

    /** Pauses. */
    @Command(
            name = "pause",
            description = "Stops all reading from a slot; the slot still retains the log.",
            footer = "  quorate slots pause orders billing")
    static final class Pause extends OnOneSlot {
        @Override
        SlotCommand command(String name) {
            return SlotCommand.of(Operation.PAUSE, name);
        }

        @Override
        String done() {
            return "is paused";
        }
    }

    /** Resumes. */
    @Command(
            name = "resume",
            description = "Resumes reading from a paused slot.",
            footer = "  quorate slots resume orders billing")
    static final class Resume extends OnOneSlot {
        @Override
        SlotCommand command(String name) {
            return SlotCommand.of(Operation.RESUME, name);
        }

        @Override
        String done() {
            return "is active";
        }
    }

    /** Drops. */
    @Command(
            name = "drop",
            description = "Removes a slot, and releases the log that it retained.",
            footer = "  quorate slots drop orders billing --yes")
    static final class Drop extends OnOneSlot {
        @Option(names = "--yes", description = "Do not ask whether its reader is gone.")
        private boolean confirmed;

        @Override
        SlotCommand command(String name) {
            Confirmation.of(output())
                    .require(confirmed, "what slot " + name + " has not read will be gone for its reader");
            confirmed = true; // The answer holds for all shards of a route.
            return SlotCommand.of(Operation.DROP, name);
        }

        @Override
        String done() {
            return "is dropped";
        }
    }
}
