package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.command.support.WriteOptions;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.wal.log.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Counters, sets and maps of a multi-master shard. */
@Command(
        name = "crdt",
        description = {
            "Changes the counters, sets and maps of a gossip shard, which merge concurrent changes.",
            "",
            "The first change gives a key its type. 'quorate kv get', 'scan' and 'delete' work on every type."
        },
        footer = {"  quorate crdt counter carts visits --by 5", "  quorate kv get carts visits"},
        subcommands = {CrdtCommand.OfCounter.class, CrdtCommand.OfSet.class, CrdtCommand.OfMap.class})
public final class CrdtCommand extends CommandGroup {
    /** Changes a counter. */
    @Command(
            name = "counter",
            description = {
                "Adds to a counter, which starts at 0.",
                "",
                "After exit code 4 it may have counted, so repeating the command may count twice."
            },
            footer = "  quorate crdt counter carts visits --by=-2")
    static final class OfCounter extends KvCommand.OfWriter {
        @Option(
                names = "--by",
                paramLabel = "N",
                defaultValue = "1",
                description = "What to add; may be negative. Default: ${DEFAULT-VALUE} step")
        private long delta;

        @Override
        ExitCode run(KvClient client, Output out) {
            return WriteOptions.print(multiMasterWriter().increment(key(), delta), out);
        }
    }

    /** Changes a set. */
    @Command(
            name = "set",
            description = "Adds elements to a set and drops others. An addition wins over a concurrent drop.",
            footer = "  quorate crdt set carts ann --add apples --add pears --drop plums")
    static final class OfSet extends KvCommand.OfWriter {
        @Option(
                names = "--add",
                paramLabel = "ELEMENT",
                description = "An element to add; may be repeated. Default: none")
        private List<String> add = List.of();

        @Option(
                names = "--drop",
                paramLabel = "ELEMENT",
                description = "An element to drop; may be repeated. Default: none")
        private List<String> drop = List.of();

        @Override
        ExitCode run(KvClient client, Output out) {
            if (add.isEmpty() && drop.isEmpty()) {
                throw new CommandFailure(ExitCode.USAGE, "nothing to do: give --add or --drop");
            }
            return WriteOptions.print(
                    multiMasterWriter()
                            .updateSet(key(), values(encodings(), "--add", add), values(encodings(), "--drop", drop)),
                    out);
        }
    }

    /** Changes a map. */
    @Command(
            name = "map",
            description =
                    "Sets fields of a map and drops others. Of two concurrent values for a field, the later one wins.",
            footer = "  quorate crdt map carts bob --put apples=3 --drop pears")
    static final class OfMap extends KvCommand.OfWriter {
        @Option(
                names = "--put",
                paramLabel = "FIELD=VALUE",
                description = "A field to set; may be repeated. Write a field in Base64 without padding. Default: none")
        private Map<String, String> put = new LinkedHashMap<>();

        @Option(names = "--drop", paramLabel = "FIELD", description = "A field to drop; may be repeated. Default: none")
        private List<String> drop = List.of();

        @Override
        ExitCode run(KvClient client, Output out) {
            if (put.isEmpty() && drop.isEmpty()) {
                throw new CommandFailure(ExitCode.USAGE, "nothing to do: give --put or --drop");
            }
            Map<Bytes, Bytes> fields = new LinkedHashMap<>();
            put.forEach((field, value) ->
                    fields.put(encodings().value("--put", field), encodings().value("--put", value)));
            return WriteOptions.print(
                    multiMasterWriter().updateMap(key(), fields, values(encodings(), "--drop", drop)), out);
        }
    }

    private static List<Bytes> values(KvEncodings encodings, String option, List<String> texts) {
        return texts.stream().map(text -> encodings.value(option, text)).toList();
    }
}
