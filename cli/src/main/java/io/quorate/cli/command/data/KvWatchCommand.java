package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.JsonText;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ChangePosition;
import io.quorate.statemachine.node.ChangeReader;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.subscribe.KeyChange;
import io.quorate.statemachine.subscribe.LogFollower;
import io.quorate.statemachine.subscribe.LogSource;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Follows the changes of keys. */
@Command(
        name = "watch",
        description = {
            "Prints changes of keys until it is interrupted, once each and in order, also across failovers.",
            "",
            "A line has the change's id, its type (put, delete or expire), the key and the value, separated by tabs."
                    + " The changes of a transaction share an id; with --json they are one object on one line.",
            "",
            "Exits with 6 if the position is gone, or the shard was removed, replaced or recovered. Not for gossip shards."
        },
        footer = {"  quorate kv watch orders --prefix eu/", "  quorate kv watch orders --slot billing --json"})
final class KvWatchCommand extends OnOneShard implements Callable<Integer> {
    private static final Duration LONG_POLL = Duration.ofSeconds(2);

    @Mixin
    private KvEncodings encodings;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "Only keys that begin with it. Default: all keys")
    private String prefix;

    @Option(
            names = "--after",
            paramLabel = "ID",
            converter = Id.class,
            description = "Resume after the change with this id. Default: the slot's position, or else now.")
    private ChangePosition start;

    @Option(
            names = "--slot",
            paramLabel = "NAME",
            converter = Converters.SlotName.class,
            description =
                    "Read through a replication slot, and confirm what was printed about once a second. Default: none.")
    private String slot;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "Exit after N writes; a transaction is one. Default: no limit.")
    private Integer limit;

    /** Reads the id of a change. */
    static final class Id implements ITypeConverter<ChangePosition> {
        @Override
        public ChangePosition convert(String text) {
            try {
                return ChangePosition.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    @Override
    public Integer call() {
        Bytes wanted = encodings.key("--prefix", prefix);
        ShardDescriptor found = cluster().find(output()::progress, shard());
        ShardKinds.require(found, KvApplication.NAME);
        try (ClusterAdmin admin = cluster().openAdmin(found, trouble -> {})) {
            ChangeReader changes = new ChangeReader(admin, found, Optional.ofNullable(slot));
            LogFollower<LogEntry> follower = new LogFollower<>(admin, found, Optional.ofNullable(slot), after -> {
                ChangeReader.Page page = changes.after(start.at(after), LONG_POLL);
                return new LogSource.Page<>(page.entries(), page.end().lsn());
            });
            if (start == null) {
                start = changes.start();
                changes.requireOwned(wanted);
            }
            follower.moveTo(start.lsn());
            output().progress("kv watch: watching after " + start);
            follower.follow(
                    new Printer(changes, wanted),
                    new FollowNotes("kv watch", output(), slot, after -> "continuing after " + start.at(after)));
            return ExitCode.OK.status();
        }
    }

    /** Prints the changes of the wanted keys, up to the limit. */
    private final class Printer implements LogFollower.Reader<LogEntry> {
        private final ChangeReader source;
        private final Bytes wanted;
        private long printed;

        Printer(ChangeReader source, Bytes wanted) {
            this.source = source;
            this.wanted = wanted;
        }

        @Override
        public Lsn take(List<LogEntry> entries, Lsn end) {
            source.requireOwned(wanted);
            for (LogEntry entry : entries) {
                List<KeyChange> changes = KeyChange.of(entry).stream()
                        .filter(change -> change.key().startsWith(wanted))
                        .toList();
                if (!changes.isEmpty()) {
                    ChangePosition id = start.at(entry.lsn());
                    output().line(output().json() ? json(id, changes) : rows(id, changes));
                    output().requireTaken();
                    printed++;
                }
                if (isDone()) {
                    return entry.lsn();
                }
            }
            return end;
        }

        @Override
        public boolean isDone() {
            return limit != null && printed >= limit;
        }
    }

    private String rows(ChangePosition id, List<KeyChange> changes) {
        return changes.stream().map(change -> row(id, change)).collect(Collectors.joining("\n"));
    }

    private String row(ChangePosition id, KeyChange change) {
        return id + "\t" + type(change) + "\t" + encodings.keys().field(change.key())
                + change.value()
                        .map(value -> "\t" + encodings.values().field(value))
                        .orElse("");
    }

    private static String json(ChangePosition id, List<KeyChange> changes) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id.toString());
        json.put("version", id.lsn().value());
        json.put("changes", changes.stream().map(KvWatchCommand::fields).toList());
        return Output.toJson(json);
    }

    private static Map<String, Object> fields(KeyChange change) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", type(change));
        JsonText.put(json, "key", change.key());
        change.value().ifPresent(value -> JsonText.put(json, "value", value));
        return json;
    }

    private static String type(KeyChange change) {
        return change.type().name().toLowerCase(Locale.ROOT);
    }
}
