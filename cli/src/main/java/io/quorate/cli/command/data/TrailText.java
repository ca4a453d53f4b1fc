package io.quorate.cli.command.data;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.EntryText;
import io.quorate.cli.command.support.JsonText;
import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.subscribe.TrailEntry;
import io.quorate.tables.calls.LoggedCommands;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.util.RawValue;

/** Gives the entries of one shard the forms in which {@code log tail} prints them. It may ask the shard for its catalog. Not thread-safe. */
final class TrailText implements AutoCloseable {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final ClusterOptions cluster;
    private final ShardDescriptor shard;
    private final Encoding encoding;
    private final Duration timeout;
    private final LoggedCommands commands = new LoggedCommands(this::catalogSource);
    /** Opened once an entry looks like a command of a table application. */
    private Optional<QuorateClient> catalogClient = Optional.empty();

    TrailText(ClusterOptions cluster, ShardDescriptor shard, Encoding encoding, Duration timeout) {
        this.cluster = cluster;
        this.shard = shard;
        this.encoding = encoding;
        this.timeout = timeout;
    }

    /** Each reading takes a new client, because the shard may have moved since the last. */
    private Optional<ShardClient> catalogSource() {
        if (ApplicationCatalog.builtIn().names().contains(shard.application())) {
            return Optional.empty();
        }
        close();
        catalogClient = Optional.of(cluster.client(shard, timeout));
        return catalogClient.map(client -> client.shard(shard.shard()));
    }

    /** As {@link LoggedCommands#mayBeOutdated}. */
    void mayBeOutdated() {
        commands.mayBeOutdated();
    }

    /** @param escaped whether to escape the entry of a {@code log} shard too */
    Bytes content(Bytes entry, boolean escaped) {
        if (encoding != Encoding.TEXT || escaped && shard.application().equals(LogApplication.NAME)) {
            return Bytes.utf8(encoding.field(entry));
        }
        return commands.json(entry)
                .map(json -> Bytes.utf8(TerminalText.lines(json)))
                .orElseGet(() -> EntryText.of(shard.application()).of(entry));
    }

    /** Returns the LSN, time, caller, outcome and content, with tabs between them. */
    String line(TrailEntry entry) {
        String time = entry.time()
                .map(it -> (it.wallClock() ? "" : "~") + TIME.format(it.instant()))
                .orElse("unknown");
        String caller = entry.origin() != TrailEntry.Origin.CALL
                ? word(entry.origin())
                : entry.caller().map(name -> "caller=" + field(name)).orElse("unnamed");
        String outcome = word(entry.outcome())
                + entry.code().map(code -> ":" + field(code)).orElse("");
        return String.join(
                "\t",
                entry.lsn().toString(),
                time,
                caller,
                outcome,
                content(entry.data(), true).utf8());
    }

    /** @param first the fields that the object begins with */
    Map<String, Object> json(TrailEntry entry, Map<String, String> first) {
        Map<String, Object> json = new LinkedHashMap<>(first);
        json.put("lsn", entry.lsn().value());
        entry.time().ifPresent(time -> {
            json.put("time", TIME.format(time.instant()));
            json.put("clock", time.wallClock() ? "wall" : "cluster");
        });
        json.put("origin", word(entry.origin()));
        entry.caller().ifPresent(name -> json.put("caller", name));
        Optional.of(entry.claims()).filter(claims -> !claims.isEmpty()).ifPresent(claims -> json.put("claims", claims));
        json.put("outcome", word(entry.outcome()));
        entry.code().ifPresent(code -> json.put("code", code));
        JsonText.put(json, "entry", entry.data());
        commands.json(entry.data()).ifPresent(command -> json.put("command", new RawValue(command)));
        return json;
    }

    private static String field(String foreign) {
        return TerminalText.field(Bytes.utf8(foreign));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public void close() {
        catalogClient.ifPresent(QuorateClient::close);
    }
}
