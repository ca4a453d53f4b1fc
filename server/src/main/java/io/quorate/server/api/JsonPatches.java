package io.quorate.server.api;

import io.quorate.statemachine.client.json.Json;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes a JSON Patch (RFC 6902) of the operations add, remove and replace. It compares and copies values as text, so numbers keep their form,
 * and it looks only into values that differ. The time is linear in the size for each level of nesting, so a patch need not be the shortest. Pure.
 */
final class JsonPatches {
    /** A larger array or object is replaced as a whole, which bounds the memory of a comparison. */
    private static final int MAX_PARTS = 100_000;

    /** The characters of a replacement without its path and its value. */
    private static final int REPLACE_CHARS = "{\"op\":\"replace\",\"path\":\"\",\"value\":},".length();

    private final StringBuilder out = new StringBuilder();
    private final int limit;

    private JsonPatches(int limit) {
        this.limit = limit;
    }

    /** Returns empty if the patch would be longer than the new document. Both must be valid JSON without white space between tokens. */
    static Optional<String> between(Bytes before, Bytes after) {
        JsonPatches patch = new JsonPatches(after.length());
        patch.compare("", before, after);
        return patch.isTooLong()
                ? Optional.empty()
                : Optional.of("[" + patch.out.substring(Math.min(1, patch.out.length())) + "]");
    }

    private boolean isTooLong() {
        return out.length() >= limit;
    }

    private void compare(String path, Bytes before, Bytes after) {
        if (before.equals(after)) {
            return;
        }
        int start = out.length();
        if (!compareParts(path, before, after)
                || isTooLong()
                || out.length() - start > REPLACE_CHARS + path.length() + after.length()) {
            out.setLength(start);
            emit("replace", path, Optional.of(after));
        }
    }

    /** Returns false unless both values are arrays, or both are objects. */
    private boolean compareParts(String path, Bytes before, Bytes after) {
        byte kind = before.at(0);
        if (kind != after.at(0) || kind != '[' && kind != '{') {
            return false;
        }
        List<Bytes> from = partsOf(before);
        List<Bytes> to = partsOf(after);
        if (Math.max(from.size(), to.size()) > MAX_PARTS) {
            return false;
        } else if (kind == '[') {
            compareArrays(path, from, to);
        } else {
            compareObjects(path, fieldsOf(from), fieldsOf(to));
        }
        return true;
    }

    private void compareObjects(String path, Map<Bytes, Bytes> from, Map<Bytes, Bytes> to) {
        from.forEach((name, _) -> {
            if (!to.containsKey(name) && !isTooLong()) {
                emit("remove", pathOf(path, name), Optional.empty());
            }
        });
        to.forEach((name, value) -> {
            if (isTooLong() || value.equals(from.get(name))) {
                return;
            } else if (from.containsKey(name)) {
                compare(pathOf(path, name), from.get(name), value);
            } else {
                emit("add", pathOf(path, name), Optional.of(value));
            }
        });
    }

    /** Invariant: the operations so far have turned the first {@code i} old elements into the first {@code j} new ones. */
    private void compareArrays(String path, List<Bytes> before, List<Bytes> after) {
        int shorter = Math.min(before.size(), after.size());
        int head = 0;
        while (head < shorter && before.get(head).equals(after.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter
                && before.get(before.size() - 1 - tail).equals(after.get(after.size() - 1 - tail))) {
            tail++;
        }
        Elements from = new Elements(before.subList(head, before.size() - tail));
        Elements to = new Elements(after.subList(head, after.size() - tail));
        int i = 0;
        int j = 0;
        while ((i < from.size() || j < to.size()) && !isTooLong()) {
            String place = path + "/" + (head + j);
            Step step = stepAt(from, i, to, j);
            if (step == Step.REMOVE) {
                emit("remove", place, Optional.empty());
                i++;
            } else if (step == Step.ADD) {
                emit("add", place, Optional.of(to.values.get(j++)));
            } else {
                compare(place, from.values.get(i++), to.values.get(j++));
            }
        }
    }

    private enum Step {
        PAIR,
        ADD,
        REMOVE
    }

    private record Elements(List<Bytes> values, Map<Bytes, Integer> lastIndex) {
        Elements(List<Bytes> values) {
            this(values, new HashMap<>());
            for (int at = 0; at < values.size(); at++) {
                lastIndex.put(values.get(at), at);
            }
        }

        int size() {
            return values.size();
        }

        boolean matches(int at, Elements other, int otherAt) {
            return at < size() && otherAt < other.size() && values.get(at).equals(other.values.get(otherAt));
        }

        boolean hasFrom(int at, Bytes value) {
            return lastIndex.getOrDefault(value, -1) >= at;
        }
    }

    /** Any step gives a correct patch. This one guesses which gives a short one. */
    private static Step stepAt(Elements from, int i, Elements to, int j) {
        if (i == from.size() || j == to.size()) {
            return i == from.size() ? Step.ADD : Step.REMOVE;
        } else if (from.matches(i, to, j) || from.matches(i + 1, to, j + 1)) {
            return Step.PAIR;
        }
        boolean oldStays = to.hasFrom(j, from.values.get(i));
        boolean newExisted = from.hasFrom(i, to.values.get(j));
        if (oldStays != newExisted) {
            return oldStays ? Step.ADD : Step.REMOVE;
        } else if (from.matches(i + 1, to, j)) {
            return Step.REMOVE;
        }
        return from.matches(i, to, j + 1) ? Step.ADD : Step.PAIR;
    }

    private void emit(String operation, String path, Optional<Bytes> value) {
        out.append(",{\"op\":\"").append(operation).append("\",\"path\":").append(Json.MAPPER.writeValueAsString(path));
        value.ifPresent(text -> out.append(",\"value\":").append(text.utf8()));
        out.append('}');
    }

    private static String pathOf(String parent, Bytes quotedName) {
        String name = Json.MAPPER.readValue(quotedName.utf8(), String.class);
        return parent + "/" + name.replace("~", "~0").replace("/", "~1");
    }

    private static Map<Bytes, Bytes> fieldsOf(List<Bytes> parts) {
        Map<Bytes, Bytes> fields = new LinkedHashMap<>();
        for (int at = 0; at < parts.size(); at += 2) {
            fields.put(parts.get(at), parts.get(at + 1));
        }
        return fields;
    }

    /** Returns the elements of an array, or the names and values of an object in turn. It stops after more than {@link #MAX_PARTS}. */
    private static List<Bytes> partsOf(Bytes json) {
        List<Bytes> parts = new ArrayList<>();
        int end = json.length() - 1;
        int start = 1;
        int depth = 0;
        boolean quoted = false;
        for (int at = 1; at < end && parts.size() <= MAX_PARTS; at++) {
            byte next = json.at(at);
            if (quoted) {
                quoted = next != '"';
                at += next == '\\' ? 1 : 0;
            } else if (next == '"') {
                quoted = true;
            } else if (next == '[' || next == '{') {
                depth++;
            } else if (next == ']' || next == '}') {
                depth--;
            } else if (depth == 0 && (next == ',' || next == ':')) {
                parts.add(json.slice(start, at - start));
                start = at + 1;
            }
        }
        if (start < end) {
            parts.add(json.slice(start, end - start));
        }
        return parts;
    }
}
