package io.quorate.cli.plugin;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;

/**
 * Shows an application all of Quorate's classes but those of OpenTelemetry. An application that brings its own copy then gets that whole, and
 * not a mix of two versions. No type of OpenTelemetry passes between an application and its node.
 */
final class WithoutOpenTelemetry extends ClassLoader {
    /** A class by which a jar is known to have the library. */
    static final String MARK = "io/opentelemetry/api/OpenTelemetry.class";

    private static final String PACKAGE = "io.opentelemetry.";

    static {
        registerAsParallelCapable();
    }

    WithoutOpenTelemetry(ClassLoader quorate) {
        super(quorate);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        // The bridges of OpenTelemetry's Java agent are in the same package, and come from the boot loader.
        return name.startsWith(PACKAGE) ? getPlatformClassLoader().loadClass(name) : super.loadClass(name, resolve);
    }

    @Override
    public URL getResource(String name) {
        return isHidden(name) ? null : super.getResource(name);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        return isHidden(name) ? Collections.emptyEnumeration() : super.getResources(name);
    }

    private static boolean isHidden(String resource) {
        return resource.startsWith("io/opentelemetry/") || resource.startsWith("META-INF/services/" + PACKAGE);
    }
}
