package io.quorate.tables;

import io.quorate.tables.codec.CodecException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The renames and drops of a schema's parts. A part is a {@link Table}, an {@link Outbox} or the class of a request. Keys, the log and the wire
 * always have its first name, so a rename rewrites nothing, and clients and shards of any version understand each other.
 *
 * @param renames in the order of their versions
 * @param drops the version that dropped a part
 */
record PartChanges(List<Rename> renames, Map<Object, Integer> drops) {
    /** A version before all renames. */
    static final int FIRST_NAMES = 0;

    private static final Pattern JAVA_NAME =
            Pattern.compile("\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*");

    /** @param name the new name of a table, whose constant has the first; or the former name of a request, whose class has the last */
    record Rename(Object part, int version, String name) {}

    /** Returns the names that a table has had up to a version, the oldest first. */
    List<String> namesUpTo(Table<?, ?> table, int version) {
        return Stream.concat(
                        Stream.of(table.name()),
                        of(table).filter(it -> it.version <= version).map(Rename::name))
                .toList();
    }

    String nameAt(Table<?, ?> table, int version) {
        List<String> names = namesUpTo(table, version);
        return names.get(names.size() - 1);
    }

    String nameAt(Class<?> request, int version) {
        return of(request)
                .filter(it -> it.version > version)
                .map(Rename::name)
                .findFirst()
                .orElse(request.getSimpleName());
    }

    /** Returns the names that a request has in any version. */
    List<String> names(Class<?> request) {
        return Stream.concat(of(request).map(Rename::name), Stream.of(request.getSimpleName()))
                .toList();
    }

    boolean isDropped(Object part, int version) {
        return drops.getOrDefault(part, Integer.MAX_VALUE) <= version;
    }

    private Stream<Rename> of(Object part) {
        return renames.stream().filter(it -> it.part == part);
    }

    /** Returns the former name of a field or a request, if a class could have had it. */
    static String checkedName(String former, String present) {
        if (!JAVA_NAME.matcher(former).matches()) {
            throw new IllegalArgumentException(
                    "the former name " + CodecException.quote(former) + " of " + present + " is no Java identifier");
        }
        return former;
    }

    /** Collects the changes in the order of their versions. Only a part that the previous version has can be changed. */
    static final class Builder {
        private final Map<Object, Integer> additions = new HashMap<>();
        private final List<Rename> renames = new ArrayList<>();
        private final Map<Object, Integer> drops = new HashMap<>();

        void add(Object part, int version) {
            additions.put(part, version);
        }

        void rename(Object part, String otherName, int version) {
            checkOlder(part, version, "rename");
            if (renames.stream().anyMatch(it -> it.part == part && it.version == version)) {
                throw new IllegalArgumentException("version " + version + " renames " + describe(part) + " twice");
            }
            renames.add(new Rename(part, version, otherName));
        }

        void drop(Object part, int version) {
            checkOlder(part, version, "drop");
            drops.put(part, version);
        }

        boolean hasDropped(Object part) {
            return drops.containsKey(part);
        }

        String adviceOnReuse() {
            return renames.isEmpty() && drops.isEmpty() ? "" : "; a name cannot be used again after a rename or a drop";
        }

        PartChanges build() {
            return new PartChanges(List.copyOf(renames), Map.copyOf(drops));
        }

        private void checkOlder(Object part, int version, String verb) {
            if (additions.getOrDefault(part, version) >= version || hasDropped(part)) {
                throw new IllegalArgumentException(
                        "version " + (version - 1) + " has no " + describe(part) + " to " + verb);
            }
        }

        private static String describe(Object part) {
            return part instanceof Class<?> type ? "request " + type.getSimpleName() : part.toString();
        }
    }
}
