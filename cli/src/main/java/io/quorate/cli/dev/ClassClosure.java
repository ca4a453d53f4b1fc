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
 * Loads the classes of directories that an application refers to. The JVM would notice a missing or truncated one only in the handler that
 * first uses it. A library's class may be missing, as it may for a daemon, because the code that needs it may never run.
 *
 * @param looseFiles the paths of the files that came from directories
 * @param earlierFiles the same of the build that serves
 */
record ClassClosure(Set<String> looseFiles, Set<String> earlierFiles) {
    /** Returns the names of the missing classes of libraries. */
    Set<String> load(Class<?> application) throws IOException {
        ClassLoader loader = application.getClassLoader();
        Deque<String> pending = new ArrayDeque<>(List.of(application.getName()));
        Set<String> seen = new HashSet<>(pending);
        Set<String> absent = new HashSet<>();
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (loads(name, loader, absent) && looseFiles.contains(fileOf(name))) {
                try (InputStream in = loader.getResourceAsStream(fileOf(name))) {
                    for (PoolEntry entry :
                            ClassFile.of().parse(in.readAllBytes()).constantPool()) {
                        if (entry instanceof ClassEntry used && seen.add(nameOf(used))) {
                            pending.add(nameOf(used));
                        }
                    }
                }
            }
        }
        return absent;
    }

    private boolean loads(String name, ClassLoader loader, Set<String> absent) throws UnusableBuildException {
        try {
            Class.forName(name, false, loader);
            return true;
        } catch (ClassNotFoundException e) {
            absent.add(ofLibrary(name));
        } catch (LinkageError e) {
            if (!looseFiles.contains(fileOf(name))) {
                absent.add(name);
            } else if (e.getCause() instanceof ClassNotFoundException supertype) {
                absent.add(ofLibrary(supertype.getMessage()));
            } else {
                throw UnusableBuildException.ofLoading("the class " + name + " cannot be loaded: " + e, e);
            }
        }
        return false;
    }

    /** A missing class is the build's own if the last build had it, or if its package has other classes in a directory. */
    private String ofLibrary(String missing) throws UnusableBuildException {
        String file = fileOf(missing);
        if (earlierFiles.contains(file)
                || looseFiles.stream()
                        .anyMatch(other ->
                                other.endsWith(".class") && packageOf(other).equals(packageOf(file)))) {
            throw UnusableBuildException.ofIncomplete("the build lacks the class " + missing);
        }
        return missing;
    }

    /** Returns the name of the class, or of an array's elements. */
    private static String nameOf(ClassEntry entry) {
        return entry.asInternalName().replaceAll("^\\[+L|;$", "").replace('/', '.');
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    private static String packageOf(String file) {
        return file.substring(0, file.lastIndexOf('/') + 1);
    }
}
