package io.quorate.cli.topology;

import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.plan.Topology;
import io.quorate.topology.plan.Topology.Shard;
import io.quorate.topology.plan.Weaknesses;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.KeyRanges.Range;
import io.quorate.topology.route.Route;
import io.quorate.wal.merge.ConflictPolicy;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes a topology as {@link TopologyFile} reads it, with what a shard would not survive as comments. */
public final class TopologyText {
    /** What YAML takes for something else than text. */
    private static final Set<String> WORDS = Set.of("true", "false", "null", "yes", "no", "on", "off", "y", "n");

    private TopologyText() {}

    public static String write(long version, Topology topology) {
        StringBuilder text = new StringBuilder("version: " + version + "\n");
        section(text, "nodes", topology.zones().keySet());
        topology.zones()
                .forEach((node, zone) -> text.append("  ")
                        .append(word(node))
                        .append(": ")
                        .append(zone.isEmpty() ? TopologyFile.NONE : word(zone))
                        .append('\n'));
        section(text, "shards", topology.shards().keySet());
        topology.shards().forEach((shard, form) -> {
            text.append("  ").append(word(shard)).append(":\n");
            Weaknesses.of(form, topology)
                    .forEach(line -> text.append("    # ").append(line).append('\n'));
            shard(text, form);
        });
        section(text, "routes", topology.routes().keySet());
        topology.routes()
                .forEach((name, route) -> text.append("  ")
                        .append(word(name))
                        .append(": ")
                        .append(route.map(TopologyText::route).orElse(TopologyFile.NONE))
                        .append('\n'));
        return text.toString().stripTrailing();
    }

    private static void section(StringBuilder text, String name, Collection<?> content) {
        text.append(name).append(content.isEmpty() ? ": {}\n" : ":\n");
    }

    private static void shard(StringBuilder text, Shard form) {
        form.application()
                .ifPresent(name ->
                        text.append("    application: ").append(word(name)).append('\n'));
        form.consensus().ifPresent(consensus -> {
            text.append("    consensus: ").append(word(consensus.engine())).append('\n');
            // An option for which a file has no key becomes a comment.
            consensus
                    .options()
                    .forEach((name, value) -> text.append(
                                    name.equals(Consensus.CODING)
                                            ? "    coding: " + value
                                            : (ConflictPolicy.OPTIONS.contains(name) ? "    " : "    # ") + name + ": "
                                                    + quoted(value))
                            .append('\n'));
        });
        for (Role role : Role.values()) {
            List<NodeId> members = form.members().entrySet().stream()
                    .filter(member -> member.getValue() == role)
                    .map(Map.Entry::getKey)
                    .toList();
            if (!members.isEmpty()) {
                text.append("    ")
                        .append(role.name().toLowerCase(Locale.ROOT))
                        .append(role == Role.WITNESS ? "es: " : "s: ")
                        .append(words(members))
                        .append('\n');
            }
        }
        if (form.standby()) {
            text.append("    standby: true\n");
        }
        form.redundancy()
                .ifPresent(name -> text.append("    redundancy: ").append(name).append('\n'));
    }

    private static String route(Route route) {
        return switch (route) {
            case HashRing ring -> "{hash: " + words(ring.arcs()) + "}";
            case KeyRanges ranges ->
                ranges.ranges().stream().map(TopologyText::range).collect(Collectors.joining(", ", "{ranges: [", "]}"));
        };
    }

    private static String range(Range range) {
        return "{" + (range.from().isEmpty() ? "" : "from: " + quoted(range.from()) + ", ")
                + (range.to().isEmpty() ? "" : "to: " + quoted(range.to()) + ", ") + "shard: " + word(range.shard())
                + "}";
    }

    private static String words(Collection<?> names) {
        return names.stream().map(TopologyText::word).collect(Collectors.joining(", ", "[", "]"));
    }

    /** A name, which YAML may take for a number or worse. */
    private static String word(Object name) {
        String text = name.toString();
        return Character.isDigit(text.charAt(0)) || WORDS.contains(text) ? quoted(text) : text;
    }

    /** What some reader may take for a control character, or for the end of a line, is written as its number. */
    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char letter : text.toCharArray()) {
            if (letter < ' ' || letter > '~' || letter == '"' || letter == '\\') {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) letter));
            } else {
                quoted.append(letter);
            }
        }
        return quoted.append('"').toString();
    }
}
