package io.quorate.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.quorate.server.support.LogTemplate;
import io.quorate.statemachine.client.json.Json;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.ObjectWriter;

/** Writes an event as one line of JSON. The line is ASCII, so no reader finds a line separator in it. */
final class JsonLayout extends LayoutBase<ILoggingEvent> {
    private static final ObjectWriter JSON = Json.MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
    private static final int EVENT_WORDS = 6;

    private static final Pattern RATIS_GROUP = Pattern.compile("group-\\p{XDigit}{12}");

    private final NodeId node;
    private final Supplier<List<ShardDescriptor>> shards;

    JsonLayout(NodeId node, Supplier<List<ShardDescriptor>> shards) {
        this.node = node;
        this.shards = shards;
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        Optional<LogTemplate> template = LogTemplate.of(event.getLoggerName(), event.getMessage());
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("time", TIME.format(event.getInstant()));
        fields.put("level", event.getLevel().toString().toLowerCase(Locale.ROOT));
        fields.put("node", node.value());
        template.flatMap(known -> shard(known, event.getArgumentArray()))
                .or(() -> shardOfRatis(event))
                .ifPresent(shard -> fields.put("shard", shard));
        fields.put("event", name(event, template));
        fields.put("logger", event.getLoggerName());
        fields.put("thread", event.getThreadName());
        fields.put("message", event.getFormattedMessage());
        if (event.getThrowableProxy() != null) {
            fields.put("exception", event.getThrowableProxy().getClassName());
            fields.put("stack", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        return JSON.writeValueAsString(fields) + System.lineSeparator();
    }

    /** The prefix of a message names the node, the shard, or both with a slash between them. */
    private Optional<String> shard(LogTemplate template, Object[] arguments) {
        if (template.identities() == 0 || arguments == null || arguments.length < template.identities()) {
            return Optional.empty();
        }
        Object last = arguments[template.identities() - 1];
        if (last instanceof ShardId shard) {
            return Optional.of(shard.value());
        }
        if (last instanceof UUID group) {
            return shardOf(RaftGroupId.valueOf(group).toString());
        }
        if (last instanceof RaftGroupId group) {
            return shardOf(group.toString());
        }
        if (!(last instanceof String text) || template.identities() == 1 && text.equals(node.value())) {
            return Optional.empty();
        }
        // The ids of peers have a dot, and addresses have a colon.
        return Optional.of(text.substring(text.indexOf('/') + 1)).filter(name -> name.matches("[\\w-]+"));
    }

    /** Ratis names a group in its message, or else in the name of its thread. */
    private Optional<String> shardOfRatis(ILoggingEvent event) {
        if (!event.getLoggerName().startsWith(LogSetup.RATIS)) {
            return Optional.empty();
        }
        Matcher group = RATIS_GROUP.matcher(event.getFormattedMessage() + " " + event.getThreadName());
        return group.find() ? shardOf(group.group()) : Optional.empty();
    }

    private Optional<String> shardOf(String ratisGroup) {
        return shards.get().stream()
                .filter(shard -> RaftGroupId.valueOf(shard.groupId()).toString().equals(ratisGroup))
                .map(shard -> shard.shard().value())
                .findFirst();
    }

    /** An event without a marker is named after the first words of its format, which hold no argument. */
    private static String name(ILoggingEvent event, Optional<LogTemplate> template) {
        if (event.getMarkerList() != null && !event.getMarkerList().isEmpty()) {
            return event.getMarkerList().get(0).getName();
        }
        if (event.getLoggerName().equals(LogSetup.AUDIT)) {
            return "audit";
        }
        String words = template.stream()
                .flatMap(known ->
                        Stream.of(known.format().toLowerCase(Locale.ROOT).split("[^a-z]+")))
                .filter(word -> !word.isEmpty())
                .limit(EVENT_WORDS)
                .collect(Collectors.joining("_"));
        return words.isEmpty() ? "other" : words;
    }
}
