package io.quorate.tables.codec;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntBiFunction;

/** Says that a version gives a field another name. Fields are stored by position, so only shapes and messages show that. */
record FieldRename(int version, Class<?> type, String from, String to) {

    /** Returns the name that a field of the class had at a version. The renames are in the order of their versions. */
    static String nameAt(List<FieldRename> renames, Class<?> type, String field, int version) {
        String name = field;
        for (int i = renames.size() - 1; i >= 0 && renames.get(i).version > version; i--) {
            FieldRename rename = renames.get(i);
            if (rename.type == type && rename.to.equals(name)) {
                name = rename.from;
            }
        }
        return name;
    }

    /**
     * Follows the renames of a record back from its class. No name may come twice, or the JSON of an older caller could mean another field.
     *
     * @param since the version that added a field, or 0
     */
    static void check(List<FieldRename> renames, Class<?> type, ToIntBiFunction<Class<?>, String> since) {
        List<String> fields = ElementBuilder.memberNames(type);
        List<String> names = new ArrayList<>(fields);
        Set<String> used = new HashSet<>(fields);
        for (int i = renames.size() - 1; i >= 0; i--) {
            FieldRename rename = renames.get(i);
            int position = names.indexOf(rename.to);
            if (rename.type != type) {
                continue;
            } else if (position < 0) {
                throw rename.bad("the record has no field " + rename.to + " in that version, but only " + names);
            } else if (!used.add(rename.from)) {
                throw rename.bad("the record has a field " + rename.from
                        + " in that version or a later one, and a name cannot be used again");
            } else if (since.applyAsInt(type, fields.get(position)) >= rename.version) {
                throw rename.bad("version " + (rename.version - 1) + " does not have that field");
            }
            names.set(position, rename.from);
        }
    }

    private IllegalArgumentException bad(String problem) {
        return new IllegalArgumentException("version " + version + " cannot rename " + type.getSimpleName() + "." + from
                + " to " + to + ": " + problem);
    }
}
