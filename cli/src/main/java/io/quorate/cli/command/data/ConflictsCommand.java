package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.command.support.WriteOptions;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvItem;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The keys of a multi-master shard that hold concurrent writes. */
@Command(
        name = "conflicts",
        description = {
            "Lists and resolves the keys of a gossip shard that hold concurrent writes.",
            "",
            "A key is in conflict if it has several values, which a shard with '--conflicts siblings' keeps, or if replicas"
                    + " concurrently used it as different types."
        },
        footer = {"  quorate conflicts list carts", "  quorate conflicts resolve carts ann --set apples"},
        subcommands = {ConflictsCommand.ListConflicts.class, ConflictsCommand.Resolve.class})
public final class ConflictsCommand extends CommandGroup {
    /** Lists. */
    @Command(
            name = "list",
            description =
                    "Prints the keys that are in conflict at one replica, each with its context and all that it holds.",
            footer = "  quorate conflicts list carts --json")
    static final class ListConflicts extends KvCommand.OnShard {
        @Mixin
        private TokenOption token;

        @Option(
                names = "--prefix",
                paramLabel = "TEXT",
                defaultValue = "",
                description = "Only keys that begin with it. Default: all keys")
        private String prefix;

        @Option(
                names = "--limit",
                paramLabel = "N",
                defaultValue = "1000",
                converter = Converters.Count.class,
                description = "How many keys at most. Default: ${DEFAULT-VALUE} keys")
        private int limit;

        @Override
        ExitCode run(KvClient client, Output out) {
            return new ItemPrinter(encodings(), out)
                    .list(token.apply(requireMultiMaster()), encodings().key("--prefix", prefix), limit, true);
        }
    }

    /** Resolves. */
    @Command(
            name = "resolve",
            description = {
                "Replaces the concurrent writes of a key.",
                "",
                "With the context that 'conflicts list' printed, only what was listed is replaced, and a later write stays as a sibling."
            },
            footer = {
                "  quorate conflicts resolve carts ann --set apples",
                "  quorate conflicts resolve carts visits --keep-type counter"
            })
    static final class Resolve extends KvCommand.OfWriter {
        @ArgGroup(multiplicity = "1")
        private Resolution resolution;

        @Option(
                names = "--context",
                paramLabel = "TOKEN",
                converter = TokenOption.Parser.class,
                description = "The writes to replace. Default: all that the replica has now")
        private SessionToken context;

        /** What the key is to hold. */
        static final class Resolution {
            @Option(names = "--set", paramLabel = "VALUE", required = true, description = "The new value.")
            private String value;

            @Option(names = "--remove", required = true, description = "Remove the key.")
            private boolean remove;

            @Option(
                    names = "--keep-type",
                    paramLabel = "TYPE",
                    required = true,
                    description = "Keep one of several types: value, counter, set or map.")
            private KvItem.Type type;
        }

        @Override
        ExitCode run(KvClient client, Output out) {
            MultiMasterClient writer = multiMasterWriter();
            SessionToken replaced = context != null
                    ? context
                    : writer.read(key())
                            .item()
                            .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "no key " + quoted(key())))
                            .context();
            if (resolution.remove) {
                return WriteOptions.print(writer.delete(key(), replaced), out);
            }
            return WriteOptions.print(
                    resolution.type != null
                            ? writer.keep(key(), resolution.type, replaced)
                            : writer.put(key(), encodings().value("--set", resolution.value), replaced),
                    out);
        }
    }
}
