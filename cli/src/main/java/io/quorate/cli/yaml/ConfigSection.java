package io.quorate.cli.yaml;

import io.quorate.cli.setting.Keywords;
import io.quorate.cli.yaml.YamlValue.Entry;
import io.quorate.cli.yaml.YamlValue.Mapping;
import io.quorate.cli.yaml.YamlValue.Scalar;
import io.quorate.cli.yaml.YamlValue.Sequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One mapping of the file, from which settings are taken by name. Problems are gathered, so that a user sees all of them at once;
 * a setting with a problem is taken as absent. When all were taken, {@link #refuseTheRest} names what nobody asked for.
 */
public final class ConfigSection {
    private final String path;
    private final int line;
    private final Map<String, Entry> entries;
    private final List<ConfigProblem> problems;
    private final Set<String> known = new TreeSet<>();

    /**
     * @param path prefix of names in messages: empty, or ending with a dot
     * @param problems to which what is wrong is added
     */
    ConfigSection(String path, Mapping mapping, List<ConfigProblem> problems) {
        this.path = path;
        this.line = mapping.line();
        this.entries = mapping.entries();
        this.problems = problems;
    }

    /** A setting that may be absent. The parser throws IllegalArgumentException to refuse a value. */
    public <T> Optional<T> optional(String key, Function<String, T> parser) {
        known.add(key);
        Entry entry = entries.get(key);
        return entry == null ? Optional.empty() : parse(key, entry.value(), entry.line(), parser);
    }

    private <T> Optional<T> parse(String key, YamlValue value, int atLine, Function<String, T> parser) {
        if (!(value instanceof Scalar scalar)) {
            problem(atLine, "'" + path + key + "' takes one value, not a list or a section");
            return Optional.empty();
        }
        if (scalar.text().isBlank()) {
            problem(atLine, "'" + path + key + "' has no value (in YAML, ~ and null mean none unless quoted)");
            return Optional.empty();
        }
        return checked(key, atLine, () -> parser.apply(scalar.text().strip()));
    }

    /** What a supplier makes; what it refuses with IllegalArgumentException is a problem of a setting. */
    public <T> Optional<T> checked(String key, int atLine, Supplier<T> maker) {
        try {
            return Optional.of(maker.get());
        } catch (IllegalArgumentException e) {
            problem(atLine, "'" + path + key + "': " + e.getMessage());
            return Optional.empty();
        }
    }

    /** A text that may be absent or empty, as it stands there: blanks count. */
    public String text(String key) {
        known.add(key);
        Entry entry = entries.get(key);
        if (entry != null && entry.value() instanceof Scalar scalar) {
            return scalar.text();
        }
        return optional(key, text -> text).orElse("");
    }

    /** A list of values that may be absent; those with a problem are left out. */
    public <T> List<T> list(String key, Function<String, T> parser) {
        List<T> values = new ArrayList<>();
        items(key).forEach(item -> parse(key, item, item.line(), parser).ifPresent(values::add));
        return values;
    }

    /** A list of sections that may be absent. */
    public List<ConfigSection> sections(String key) {
        List<ConfigSection> sections = new ArrayList<>();
        for (YamlValue item : items(key)) {
            if (item instanceof Mapping mapping) {
                sections.add(new ConfigSection(path + key + ".", mapping, problems));
            } else {
                problem(item.line(), "'" + path + key + "' is a list of sections");
            }
        }
        return sections;
    }

    private List<YamlValue> items(String key) {
        known.add(key);
        Entry entry = entries.get(key);
        if (entry == null || isEmpty(entry)) {
            return List.of();
        }
        if (entry.value() instanceof Sequence sequence) {
            return sequence.items();
        }
        problem(entry.line(), "'" + path + key + "' is a list: write [a, b], or each item behind a dash");
        return List.of();
    }

    /** Whether nothing follows the key, as when all lines below it are commented out. */
    private static boolean isEmpty(Entry entry) {
        return entry.value() instanceof Scalar scalar && scalar.text().isEmpty();
    }

    /** Names of all settings, where a file chooses them. */
    public Set<String> names() {
        return entries.keySet();
    }

    /** Whether a setting is there, and is one value. */
    public boolean isValue(String key) {
        return entries.containsKey(key) && entries.get(key).value() instanceof Scalar;
    }

    /** Whether nothing in the file was wrong so far. */
    public boolean isSound() {
        return problems.isEmpty();
    }

    /** A setting that is true or false, as {@link Keywords#flag} reads it. */
    public boolean flag(String key, boolean absent) {
        return optional(key, Keywords::flag).orElse(absent);
    }

    /** A setting that must be there; empty only together with a problem. */
    public <T> Optional<T> required(String key, String meaning, Function<String, T> parser) {
        if (!entries.containsKey(key)) {
            known.add(key);
            problem(path.isEmpty() ? 0 : line, "'" + path + key + "' is missing: " + meaning);
            return Optional.empty();
        }
        return optional(key, parser);
    }

    /** A section that may be absent. */
    public Optional<ConfigSection> section(String key) {
        known.add(key);
        Entry entry = entries.get(key);
        if (entry == null) {
            return Optional.empty();
        }
        if (entry.value() instanceof Mapping mapping) {
            return Optional.of(new ConfigSection(path + key + ".", mapping, problems));
        }
        if (isEmpty(entry)) {
            return Optional.of(new ConfigSection(path + key + ".", new Mapping(Map.of(), entry.line()), problems));
        }
        problem(entry.line(), "'" + path + key + "' is a section: write its settings below it, indented");
        return Optional.empty();
    }

    /** Line of a setting, of the section if the setting is absent. */
    public int lineOf(String key) {
        return entries.containsKey(key) ? entries.get(key).line() : line;
    }

    public void problem(int atLine, String message) {
        problems.add(new ConfigProblem(atLine, message));
    }

    /** Refuses every setting that was not asked for. */
    public void refuseTheRest() {
        entries.forEach((key, entry) -> {
            if (!known.contains(key)) {
                String hint = Spelling.closest(key, known)
                        .map(k -> "did you mean '" + path + k + "'?")
                        .orElseGet(() -> "known here: " + known.stream().collect(Collectors.joining(", ")));
                problem(entry.line(), "unknown key '" + path + key + "'; " + hint);
            }
        });
    }
}
