package io.quorate.cli.dev;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Loads the classes that an application refers to. The JVM would notice a missing or truncated one only in the handler that first uses it.
 * It follows only the classes of directories, because a library's jar may refer to optional ones.
 */
final class ClassClosure {
    private static final int HEADER_BYTES = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;

    /** The size of a constant after its tag, by that tag (JVMS 4.4). */
    private static final int[] CONSTANT_BYTES = {0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

    private ClassClosure() {}

    /** @param looseFiles the paths, within a jar, of the classes to follow */
    static void require(Class<?> application, Set<String> looseFiles) throws IOException {
        ClassLoader loader = application.getClassLoader();
        Deque<String> pending = new ArrayDeque<>(List.of(application.getName().replace('.', '/')));
        Set<String> seen = new HashSet<>(pending);
        while (!pending.isEmpty()) {
            String name = pending.remove();
            load(name.replace('/', '.'), loader);
            if (looseFiles.contains(name + ".class")) {
                try (DataInputStream in = new DataInputStream(loader.getResourceAsStream(name + ".class"))) {
                    references(in).stream().filter(seen::add).forEach(pending::add);
                }
            }
        }
    }

    private static void load(String name, ClassLoader loader) throws UnusableBuildException {
        try {
            Class.forName(name, false, loader);
        } catch (ClassNotFoundException e) {
            throw new UnusableBuildException(
                    "the build lacks the class " + name + "; if that is a library's, name its jar too", e);
        } catch (LinkageError e) {
            throw new UnusableBuildException("the class " + name + " cannot be loaded: " + e, e);
        }
    }

    /** Returns the classes in the constant pool of a class file that the JVM has accepted. */
    private static List<String> references(DataInputStream in) throws IOException {
        in.skipNBytes(HEADER_BYTES);
        String[] texts = new String[in.readUnsignedShort()];
        List<Integer> classes = new ArrayList<>();
        int index = 1;
        while (index < texts.length) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case UTF8 -> texts[index] = in.readUTF();
                case CLASS -> classes.add(in.readUnsignedShort());
                default -> in.skipNBytes(CONSTANT_BYTES[tag]);
            }
            index += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        return classes.stream().map(at -> texts[at]).toList();
    }
}
