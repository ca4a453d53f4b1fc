package io.quorate.cli.compatibility;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Compares an answer with a recorded one. Objects may have gained fields; everything else must be equal, including the length and the
 * order of arrays. The recorded value <code>{"above": N}</code> matches any number greater than N. The fixture's writer uses
 * this class, too.
 */
public final class JsonMatch {
    private JsonMatch() {}

    /** Returns one line for each difference. */
    public static List<String> differences(JsonNode recorded, JsonNode actual) {
        List<String> differences = new ArrayList<>();
        compare("", recorded, actual, differences);
        return differences;
    }

    private static void compare(String path, JsonNode recorded, JsonNode actual, List<String> differences) {
        if (actual.isMissingNode()) {
            differences.add(path + " is missing");
        } else if (recorded.has("above") && actual.isNumber()) {
            if (actual.asLong() <= recorded.path("above").asLong()) {
                differences.add(path + " is " + actual + ", expected " + recorded);
            }
        } else if (recorded.isObject() && actual.isObject()) {
            recorded.propertyNames()
                    .forEach(name -> compare(path + "/" + name, recorded.path(name), actual.path(name), differences));
        } else if (recorded.isArray() && actual.isArray()) {
            if (recorded.size() != actual.size()) {
                differences.add(path + " has " + actual.size() + " elements, expected " + recorded.size());
                return;
            }
            for (int i = 0; i < recorded.size(); i++) {
                compare(path + "/" + i, recorded.path(i), actual.path(i), differences);
            }
        } else if (!recorded.equals(actual)) {
            differences.add(path + " is " + actual + ", expected " + recorded);
        }
    }
}
