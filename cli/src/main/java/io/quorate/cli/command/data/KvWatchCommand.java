package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.JsonText;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.Outage;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ChangePosition;
import io.quorate.statemachine.node.ChangeReader;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.subscribe.KeyChange;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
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
    private ChangePosition position;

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

    private final Outage outage = new Outage("kv watch");
    private long printed;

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
        Optional<SlotPlace> place = Optional.ofNullable(slot).map(name -> new SlotPlace(cluster(), found, name));
        place.ifPresent(SlotPlace::begin);
        return cluster().admin(trouble -> {}, admin -> {
            ChangeReader reader = new ChangeReader(admin, found, Optional.ofNullable(slot));
            if (position == null) {
                position = reader.start();
                reader.requireOwned(wanted);
            }
            output().progress("kv watch: watching after " + position);
            while (!isDone()) {
                next(reader).ifPresent(page -> {
                    reader.requireOwned(wanted);
                    print(page, wanted);
                    place.ifPresent(kept -> confirm(kept, page.entries().size()));
                });
            }
            return ExitCode.OK.status();
        });
    }

    private boolean isDone() {
        return limit != null && printed >= limit;
    }

    /** Returns empty if the shard could not be read for the whole timeout. */
    private Optional<ChangeReader.Page> next(ChangeReader reader) {
        try {
            ChangeReader.Page page = reader.after(position, LONG_POLL);
            if (outage.isOver()) {
                output().note("kv watch: continuing after " + position);
            }
            return Optional.of(page);
        } catch (AdminException e) {
            if (!Attempts.mayPass(e)) {
                throw e;
            }
            outage.goesOn(position.lsn().next(), e.getMessage(), System.nanoTime())
                    .ifPresent(output()::note);
            return Optional.empty();
        }
    }

    /** A confirmation that fails in an outage is repeated after the next page. */
    private void confirm(SlotPlace place, int entries) {
        try {
            place.printed(position.lsn().next(), entries, isDone());
        } catch (CommandFailure e) {
            if (isDone() || e.code() != ExitCode.UNAVAILABLE && e.code() != ExitCode.INDETERMINATE) {
                throw e;
            }
            output().note("kv watch: slot " + slot + " is not confirmed yet: " + e.getMessage());
        }
    }

    private void print(ChangeReader.Page page, Bytes wanted) {
        for (LogEntry entry : page.entries()) {
            position = position.at(entry.lsn());
            List<KeyChange> changes = KeyChange.of(entry).stream()
                    .filter(change -> change.key().startsWith(wanted))
                    .toList();
            if (!changes.isEmpty()) {
                output().line(
                                output().json()
                                        ? json(changes)
                                        : changes.stream().map(this::row).collect(Collectors.joining("\n")));
                output().requireTaken();
                printed++;
            }
            if (isDone()) {
                return;
            }
        }
        position = page.end();
    }

    private String row(KeyChange change) {
        return position + "\t" + type(change) + "\t" + encodings.keys().field(change.key())
                + change.value()
                        .map(value -> "\t" + encodings.values().field(value))
                        .orElse("");
    }

    private String json(List<KeyChange> changes) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", position.toString());
        json.put("version", position.lsn().value());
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
