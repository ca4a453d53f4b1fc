package fixture;

import io.quorate.cli.compatibility.JsonMatch;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Records checks whose answers the program states, so that a fault of the writing build cannot become the expected answer. JSON may have single
 * quotes in place of double ones.
 */
final class Checks {
    private static final JsonMapper JSON = new JsonMapper();

    private final WriteData writer;

    Checks(WriteData writer) {
        this.writer = writer;
    }

    static String json(String text) {
        return text.replace('\'', '"');
    }

    /** Sends a probe without recording it, and fails unless its answer matches. */
    static JsonNode demand(String probe, String answer) {
        return match(probe, answer, WriteData.probe(json(probe)));
    }

    private static JsonNode match(String line, String answer, JsonNode actual) {
        List<String> differences = JsonMatch.differences(JSON.readTree(json(answer)), actual);
        if (!differences.isEmpty()) {
            throw new IllegalStateException(line + " has answered " + actual + ": " + differences);
        }
        return actual;
    }

    void section(String title) {
        writer.section(title);
    }

    void probe(String line, String answer) {
        demand(line, answer);
        writer.expect("& " + json(line), json(answer));
    }

    /** Records a command that is run once. */
    void once(String command, String answer) {
        match(command, answer, WriteData.run(json(command)));
        writer.expect("$ " + json(command), json(answer));
    }

    /** Records a command that is repeated until it gives the answer. */
    void eventually(String command, String answer) {
        writer.require(json(command), json(answer));
    }

    /** Records the named fields of this build's answer, for values that a program cannot know beforehand. */
    JsonNode asAnswered(String command, String... fields) {
        return writer.check(json(command), fields);
    }
}
