package io.quorate.wal.engine;

import java.io.IOException;

/**
 * Chooses the context class loader for Quorate's work. Ratis, Jetty and {@link java.util.ServiceLoader} find classes through it, and that of
 * the caller may not see them: in a Spring Boot jar, the threads of the common pool have the system class loader.
 */
public final class ContextLoader {
    /** Work that loads classes or starts threads, which inherit the loader. */
    public interface Work<T> {
        T run() throws IOException;
    }

    private ContextLoader() {}

    /** Returns the calling thread's loader if that sees Quorate, because it may also see more of the application. Otherwise it returns Quorate's. */
    static ClassLoader usable() {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        ClassLoader own = ContextLoader.class.getClassLoader();
        try {
            return context == own || Class.forName(ContextLoader.class.getName(), false, context) == ContextLoader.class
                    ? context
                    : own;
        } catch (ClassNotFoundException e) {
            return own;
        }
    }

    /** Does the work with a usable loader, and then restores the caller's. */
    public static <T> T call(Work<T> work) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(usable());
        try {
            return work.run();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
