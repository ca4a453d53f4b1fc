package io.quorate.cli.yaml;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.quorate.cli.setting.SmallFile;
import io.quorate.cli.yaml.YamlValue.Entry;
import io.quorate.cli.yaml.YamlValue.Mapping;
import io.quorate.cli.yaml.YamlValue.Scalar;
import io.quorate.cli.yaml.YamlValue.Sequence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Reads one YAML or JSON document into values that know their lines. Aliases, keys that occur twice and deep nesting are refused,
 * so the values never take much more memory than the text.
 */
final class YamlReader {
    private static final int MAX_DEPTH = 32;
    /** The time that the YAML scanner takes for a line grows with the square of its length. JSON has no such limit. */
    private static final int MAX_LINE_CHARS = 256 << 10;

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
            } catch (JsonProcessingException e) {
                notJson = syntax(e, "JSON");
            }
        }
        try {
            requireShortLines(file, text);
            return read(file, text, yaml());
        } catch (JsonProcessingException e) {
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

    private static Mapping read(String file, String text, JsonFactory format) throws JsonProcessingException {
        try (JsonParser parser = format.createParser(text)) {
            return new YamlReader(file, parser).document();
        } catch (JsonProcessingException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException("reading from memory", e);
        }
    }

    private static JsonFactory json() {
        return JsonFactory.builder()
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
                .build();
    }

    private static JsonFactory yaml() {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(SmallFile.MAX_BYTES);
        return YAMLFactory.builder()
                .loaderOptions(options)
                .enable(YAMLParser.Feature.EMPTY_STRING_AS_NULL)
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

    private static ConfigProblem syntax(JsonProcessingException e, String format) {
        if (e.getCause() instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            String context = marked.getContextMark() == null
                    ? ""
                    : " (" + marked.getContext() + " from line "
                            + (marked.getContextMark().getLine() + 1) + ")";
            return new ConfigProblem(
                    marked.getProblemMark().getLine() + 1, "not valid YAML: " + marked.getProblem() + context);
        }
        int line = e.getLocation() == null ? 0 : Math.max(0, e.getLocation().getLineNr());
        String reason = e.getOriginalMessage().replaceFirst(" \\([^(]*\\[Source: .*", "");
        return new ConfigProblem(line, "not valid " + format + ": " + reason);
    }

    private Mapping document() throws IOException {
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

    private YamlValue value() throws IOException {
        int line = line();
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
            throw problem(line, "aliases are not supported: write the value out");
        }
        JsonToken token = parser.currentToken();
        if (!token.isStructStart()) {
            return new Scalar(token == JsonToken.VALUE_NULL ? "" : parser.getText(), line);
        }
        if (++depth > MAX_DEPTH) {
            throw problem(line, "lists and sections are nested deeper than the limit of " + MAX_DEPTH + " levels");
        }
        YamlValue value = token == JsonToken.START_OBJECT ? mapping(line) : sequence(line);
        depth--;
        return value;
    }

    private Sequence sequence(int line) throws IOException {
        List<YamlValue> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(value());
        }
        return new Sequence(items, line);
    }

    private Mapping mapping(int line) throws IOException {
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
