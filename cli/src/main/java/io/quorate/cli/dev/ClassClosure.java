package io.quorate.cli.dev;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Loads the classes that an application refers to. The JVM would notice a missing or truncated one only in the handler that first uses it.
 * It follows only the classes of directories, because a library's jar may refer to optional ones.
 */
final class ClassClosure {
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
                try (InputStream in = loader.getResourceAsStream(name + ".class")) {
                    for (PoolEntry entry :
                            ClassFile.of().parse(in.readAllBytes()).constantPool()) {
                        if (entry instanceof ClassEntry used && seen.add(used.asInternalName())) {
                            pending.add(used.asInternalName());
                        }
                    }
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
}
