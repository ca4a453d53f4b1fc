package io.quorate.cli.yaml;

import io.quorate.cli.setting.SmallFile;
import io.quorate.cli.yaml.YamlValue.Entry;
import io.quorate.cli.yaml.YamlValue.Mapping;
import io.quorate.cli.yaml.YamlValue.Scalar;
import io.quorate.cli.yaml.YamlValue.Sequence;
import io.quorate.statemachine.client.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;
import tools.jackson.dataformat.yaml.YAMLReadFeature;

/**
 * Reads one YAML or JSON document into values that know their lines. Aliases, keys that occur twice and deep nesting are refused,
 * so the values never take much more memory than the text.
 */
final class YamlReader {
    private static final int MAX_DEPTH = 32;
    /** The time that the YAML scanner takes for a line grows with the square of its length. JSON has no such limit. */
    private static final int MAX_LINE_CHARS = 256 << 10;

    /** These end a line in YAML 1.1, but not in 1.2, where a comment would hide the setting after one. */
    private static final Pattern OTHER_LINE_ENDS = Pattern.compile("[\\x85\\u2028\\u2029]");

    private final String file;
    private final JsonParser parser;
    private int depth;

    private YamlReader(String file, JsonParser parser) {
        this.file = file;
        this.parser = parser;
    }

    /**
     * @param file named in messages
     * @throws ConfigException if the text is not one YAML mapping
     */
    static Mapping read(String file, String text) {
        ConfigProblem notJson = null;
        if (text.matches("(?s)\\s*[{/].*")) {
            // The YAML parser refuses some JSON, such as that which is indented by tabs.
            try {
                return read(file, text, json());
            } catch (JacksonException e) {
                notJson = syntax(e, "JSON");
            }
        }
        try {
            requireShortLines(file, text);
            return read(file, OTHER_LINE_ENDS.matcher(text).replaceAll("\n"), yaml(text.length()));
        } catch (JacksonException e) {
            boolean meantJson = notJson != null && text.matches("(?s)\\s*(/|\\{\\s*\").*");
            ConfigProblem notYaml = syntax(e, "YAML");
            throw new ConfigException(
                    file,
                    List.of(
                            meantJson
                                    ? notJson
                                    : SyntaxHints.of(text, notYaml.line()).orElse(notYaml)));
        }
    }

    private static Mapping read(String file, String text, TokenStreamFactory format) {
        try (JsonParser parser = format.createParser(ObjectReadContext.empty(), text)) {
            return new YamlReader(file, parser).document();
        }
    }

    private static JsonFactory json() {
        return Json.factory()
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
                .build();
    }

    /** The core schema of YAML 1.2 reads {@code ~} as null. Other values are only read as text, so {@code 089} is no bad number. */
    private static YAMLFactory yaml(int length) {
        return YAMLFactory.builder()
                .loadSettings(LoadSettings.builder()
                        .setSchema(new CoreSchema())
                        .setCodePointLimit(SmallFile.MAX_BYTES)
                        .setBufferSize(length + 1) // The scanner fails if its buffer ends within a surrogate pair.
                        .setAllowDuplicateKeys(true) // This class refuses them, and names both lines.
                        .build())
                .disable(YAMLReadFeature.PARSE_OCTAL_NUMBERS)
                .build();
    }

    private static void requireShortLines(String file, String text) {
        long line = 1
                + text.lines()
                        .takeWhile(each -> each.length() <= MAX_LINE_CHARS)
                        .count();
        if (line <= text.lines().count()) {
            String problem = "the line is longer than the limit of " + MAX_LINE_CHARS + " characters";
            throw new ConfigException(file, List.of(new ConfigProblem((int) line, problem)));
        }
    }

    private static ConfigProblem syntax(JacksonException e, String format) {
        if (e.getCause() instanceof MarkedYamlEngineException marked
                && marked.getProblemMark().isPresent()) {
            String context = marked.getContextMark()
                    .map(mark -> " (" + marked.getContext() + " from line " + (mark.getLine() + 1) + ")")
                    .orElse("");
            return new ConfigProblem(
                    marked.getProblemMark().get().getLine() + 1, "not valid YAML: " + marked.getProblem() + context);
        }
        int line = e.getLocation() == null ? 0 : Math.max(0, e.getLocation().getLineNr());
        return new ConfigProblem(line, "not valid " + format + ": " + Json.reason(e));
    }

    private Mapping document() {
        if (parser.nextToken() == null) {
            throw problem(0, "is empty");
        }
        YamlValue root = value();
        if (parser.nextToken() != null) {
            throw problem(line(), "a second document begins here; one file holds one");
        }
        if (root instanceof Mapping mapping) {
            return mapping;
        }
        throw problem(root.line(), "expected lines of the form 'key: value'");
    }

    private YamlValue value() {
        int line = line();
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
            throw problem(line, "aliases are not supported: write the value out");
        }
        JsonToken token = parser.currentToken();
        if (!token.isStructStart()) {
            return new Scalar(token == JsonToken.VALUE_NULL ? "" : parser.getString(), line);
        }
        if (++depth > MAX_DEPTH) {
            throw problem(line, "lists and sections are nested deeper than the limit of " + MAX_DEPTH + " levels");
        }
        YamlValue value = token == JsonToken.START_OBJECT ? mapping(line) : sequence(line);
        depth--;
        return value;
    }

    private Sequence sequence(int line) {
        List<YamlValue> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(value());
        }
        return new Sequence(items, line);
    }

    private Mapping mapping(int line) {
        Map<String, Entry> entries = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = parser.currentName();
            int keyLine = line();
            parser.nextToken();
            Entry before = entries.put(key, new Entry(value(), keyLine));
            if (before != null) {
                throw problem(keyLine, "'" + key + "' is here a second time, first on line " + before.line());
            }
        }
        return new Mapping(entries, line);
    }

    private int line() {
        return parser.currentTokenLocation().getLineNr();
    }

    private ConfigException problem(int line, String message) {
        return new ConfigException(file, List.of(new ConfigProblem(line, message)));
    }
}
