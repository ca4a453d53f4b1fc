package io.quorate.cli.compatibility;

import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What a build offers to scripts, as a sorted set of lines. Each line states one fact, in the form {@code KIND SUBJECT: DETAIL}, so
 * that an addition adds lines and a removal or a renaming takes one away.
 */
final class Snapshot {
    /** The only kind of line that restricts the user: for an existing command or request, a new one is a break and a missing one is none. */
    static final String REQUIRED = "required ";

    static final String OPENAPI = "openapi ";

    /** Names of nodes, peers and addresses, where they are the keys of an object. */
    private static final Pattern CHOSEN_KEY = Pattern.compile("n\\d(\\.\\p{XDigit}+)?|127\\.0\\.0\\.1:\\d+");

    private static final Pattern METRIC_TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
    private static final Pattern METRIC_LABEL = Pattern.compile("[{,](\\w+)=\"");

    private final SortedSet<String> lines = new TreeSet<>();

    void add(String line) {
        lines.add(line);
    }

    /** Adds the path of every field, and the type of every value that is not null. */
    void addJson(String source, JsonNode value) {
        addJson("json " + source + ": ", "", value);
    }

    private void addJson(String prefix, String path, JsonNode value) {
        if (value.isArray()) {
            value.forEach(element -> addJson(prefix, path + "[]", element));
        }
        value.properties().forEach(field -> {
            String fieldPath = path + "." + (CHOSEN_KEY.matcher(field.getKey()).matches() ? "*" : field.getKey());
            add(prefix + fieldPath);
            if (!field.getValue().isNull()) {
                add(prefix + fieldPath + " is " + field.getValue().getNodeType());
            }
            addJson(prefix, fieldPath, field.getValue());
        });
    }

    /** Adds the names, types and labels on a Prometheus page. */
    void addMetrics(String page) {
        for (String line : page.lines().toList()) {
            Matcher type = METRIC_TYPE.matcher(line);
            if (type.matches()) {
                add("metric " + type.group(1) + ": " + type.group(2));
            } else if (!line.startsWith("#") && !line.isBlank()) {
                String name = line.split("[{ ]", 2)[0];
                add("metric " + name);
                METRIC_LABEL
                        .matcher(line)
                        .results()
                        .forEach(label -> add("metric " + name + ": label " + label.group(1)));
            }
        }
    }

    List<String> lines() {
        return List.copyOf(lines);
    }

    /** Describes each change since the recorded lines that breaks a script. */
    List<String> breaksSince(Collection<String> recorded) {
        Stream<String> removed = recorded.stream()
                .filter(line -> !line.startsWith(REQUIRED) && !lines.contains(line))
                .map(line -> "removed or changed: " + line);
        Stream<String> required = lines.stream()
                .filter(line -> line.startsWith(REQUIRED) && !recorded.contains(line))
                .filter(line -> existed(line.substring(REQUIRED.length(), line.indexOf(':')), recorded))
                .map(line -> "newly " + line);
        return Stream.concat(removed, required).toList();
    }

    private static boolean existed(String subject, Collection<String> recorded) {
        return recorded.contains("command " + subject) || recorded.contains(OPENAPI + subject);
    }
}
