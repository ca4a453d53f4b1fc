package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.json.Json;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class JsonPatchesTest {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** The long ones make patches of parts worthwhile. */
    private static final List<String> TEXTS = List.of(
            "", "0", "-", "a/b", "~1", "\"", "\\", "\\\"],{:", "\n\u00e9\u2028", "x".repeat(200), "y".repeat(300));

    private static Optional<String> patch(Object before, Object after) {
        return JsonPatches.between(Bytes.utf8(before.toString()), Bytes.utf8(after.toString()));
    }

    private static JsonNode value(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 8)) {
            case 0 -> NODES.numberNode(random.nextInt(3));
            case 1 -> random.nextBoolean() ? NODES.nullNode() : NODES.booleanNode(random.nextBoolean());
            case 2, 3 -> NODES.stringNode(text(random));
            case 4, 5 -> {
                ArrayNode array = NODES.arrayNode();
                IntStream.range(0, random.nextInt(9)).forEach(_ -> array.add(value(random, depth - 1)));
                yield array;
            }
            default -> {
                ObjectNode object = NODES.objectNode();
                IntStream.range(0, random.nextInt(6)).forEach(_ -> object.set(text(random), value(random, depth - 1)));
                yield object;
            }
        };
    }

    private static String text(Random random) {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    private static void change(JsonNode node, Random random) {
        node.forEach(child -> change(child, random));
        while (random.nextInt(3) == 0) {
            if (node instanceof ArrayNode array) {
                boolean removes = !array.isEmpty() && random.nextBoolean();
                JsonNode moved = removes ? array.remove(random.nextInt(array.size())) : value(random, 1);
                if (!removes || random.nextBoolean()) {
                    array.insert(random.nextInt(array.size() + 1), moved);
                }
            } else if (node instanceof ObjectNode object) {
                object.set(text(random), value(random, 1)).remove(text(random));
            }
        }
    }

    /** Applies a patch, and checks what RFC 6902 demands of each target. */
    private static JsonNode apply(String patch, JsonNode document) {
        for (JsonNode step : Json.MAPPER.readTree(patch)) {
            String operation = step.get("op").asString();
            JsonPointer path = JsonPointer.compile(step.get("path").asString());
            assertThat(operation).isIn("add", "remove", "replace");
            assertThat(operation.equals("add") || !document.at(path).isMissingNode())
                    .isTrue();
            if (document.at(path.head()) instanceof ArrayNode array) {
                int index = path.last().getMatchingIndex();
                assertThat(index).isBetween(0, array.size());
                if (!operation.equals("add")) {
                    array.remove(index);
                }
                step.optional("value").ifPresent(value -> array.insert(index, value));
            } else {
                ObjectNode object = (ObjectNode) document.at(path.head());
                object.remove(path.last().getMatchingProperty());
                step.optional("value").ifPresent(value -> object.set(path.last().getMatchingProperty(), value));
            }
        }
        return document;
    }

    @Property(tries = 500)
    void aPatchTurnsTheOldDocumentIntoTheNew(@ForAll long seed) {
        Random random = new Random(seed);
        ObjectNode before = NODES.objectNode().set("result", value(random, 3));
        ObjectNode after = before.deepCopy();
        change(after, random);
        // With this field, a patch is always shorter than the document.
        String padding = "z".repeat(after.toString().length() + 5000);
        before.put("padding", padding);
        after.put("padding", padding);

        assertThat(apply(patch(before, after).orElseThrow(), before)).isEqualTo(after);
    }

    @Test
    void numbersKeepTheirForm() {
        String rest = ",\"" + "x".repeat(200) + "\"]";

        assertThat(patch("[1.0,0.0" + rest, "[1.0E10,-0.0" + rest))
                .contains("[{\"op\":\"replace\",\"path\":\"/0\",\"value\":1.0E10},"
                        + "{\"op\":\"replace\",\"path\":\"/1\",\"value\":-0.0}]");
    }

    @Test
    void aFewChangesInALongListTakeOneOperationEach() {
        List<String> before = IntStream.range(0, 50_000)
                .mapToObj(seat -> "{\"seat\":" + seat + ",\"sold\":false}")
                .toList();
        List<String> after = new ArrayList<>(before);
        after.set(49_990, after.get(49_990).replace("false", "true"));
        after.add(40_000, after.remove(100));
        after.add(20_000, "{\"seat\":-1}");
        after.remove(3);

        assertThat(Json.MAPPER.readTree(patch(array(before), array(after)).orElseThrow()))
                .extracting(step ->
                        step.get("op").asString() + " " + step.get("path").asString())
                .containsExactly("remove /3", "remove /99", "add /19999", "add /40000", "replace /49990/sold");

        Collections.reverse(after);
        assertThat(patch(array(before), array(after))).isEmpty();
    }

    private static String array(List<String> elements) {
        return "[" + String.join(",", elements) + "]";
    }
}
