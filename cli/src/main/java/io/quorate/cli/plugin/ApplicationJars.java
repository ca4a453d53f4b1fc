package io.quorate.cli.plugin;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.statemachine.raft.ApplicationCatalog;
import java.io.Closeable;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.ServiceLoader.Provider;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The applications that {@link ServiceLoader} finds in users' jars. Each source, a jar or a directory of jars, has a class loader of its
 * own, which prefers Quorate's classes and libraries, and reads {@link JarCopies private copies}. Close this after the node.
 */
public final class ApplicationJars implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(ApplicationJars.class);

    private final List<URLClassLoader> loaders = new ArrayList<>();
    private final List<JarCopies> copies = new ArrayList<>();

    /** Where each application comes from, by name. */
    private final Map<String, String> origins = new HashMap<>();

    private ApplicationCatalog catalog;

    private ApplicationJars(ApplicationCatalog builtIn) {
        this.catalog = builtIn;
        builtIn.names().forEach(name -> origins.put(name, "a built-in application"));
    }

    /**
     * Loads the applications, and constructs each to check it.
     *
     * @throws ApplicationJarException for the first source that is unusable or has no application
     */
    public static ApplicationJars load(List<Path> sources, ApplicationCatalog builtIn) throws IOException {
        ApplicationJars jars = new ApplicationJars(builtIn);
        try {
            for (Path source : sources) {
                jars.add(source, JarFiles.of(source));
            }
            return jars;
        } catch (IOException e) {
            try (jars) {
                throw e;
            }
        }
    }

    /**
     * Loads jars from any places as one source, so they share a class loader.
     *
     * @param source names them in messages
     */
    public static ApplicationJars loadTogether(Path source, List<Path> files, ApplicationCatalog builtIn)
            throws IOException {
        ApplicationJars jars = new ApplicationJars(builtIn);
        try {
            jars.add(source, files);
            return jars;
        } catch (IOException e) {
            try (jars) {
                throw e;
            }
        }
    }

    /** Returns the built-in and the loaded applications. It constructs a new instance for each replica. */
    public ApplicationCatalog catalog() {
        return catalog;
    }

    private void add(Path source, List<Path> files) throws IOException {
        URLClassLoader loader = open(files);
        try {
            List<Provider<Application>> providers = providers(Application.class, source, loader);
            if (providers.isEmpty()) {
                throw new ApplicationJarException(
                        source,
                        "provides no application: name the class in " + JarFiles.SERVICE_FILE
                                + ". If this is a library, put it in one directory with the application's jar, and list that directory");
            }
            for (Provider<Application> provider : providers) {
                register(source, provider);
            }
        } catch (RuntimeException | Error e) {
            throw new ApplicationJarException(source, "cannot be loaded: " + explain(e), e);
        }
    }

    /** Adds the applications of a source, which may have none, and returns the constructor of its only generator. */
    public Supplier<WorkloadGenerator> addWithGenerator(Path source) throws IOException {
        URLClassLoader loader = open(JarFiles.of(source));
        try {
            for (Provider<Application> provider : providers(Application.class, source, loader)) {
                register(source, provider);
            }
            List<Provider<WorkloadGenerator>> generators = providers(WorkloadGenerator.class, source, loader);
            if (generators.size() != 1) {
                throw new ApplicationJarException(
                        source,
                        "provides " + generators.size() + " generators: name exactly one class in META-INF/services/"
                                + WorkloadGenerator.class.getName());
            }
            return () -> construct(generators.get(0));
        } catch (RuntimeException | Error e) {
            throw new ApplicationJarException(source, "cannot be loaded: " + explain(e), e);
        }
    }

    private <T> List<Provider<T>> providers(Class<T> service, Path source, URLClassLoader loader) throws IOException {
        List<Provider<T>> providers = ServiceLoader.load(service, loader).stream()
                .filter(provider -> provider.type().getClassLoader() == loader)
                .toList();
        for (Provider<T> provider : providers) {
            requireOneCopy(source, loader, provider.type());
        }
        return providers;
    }

    private URLClassLoader open(List<Path> files) throws IOException {
        JarCopies jars = JarCopies.of(files);
        copies.add(jars);
        ClassLoader parent = Application.class.getClassLoader();
        try (URLClassLoader alone = new URLClassLoader(jars.urls(), null)) {
            parent = alone.findResource(WithoutOpenTelemetry.MARK) == null ? parent : new WithoutOpenTelemetry(parent);
        }
        URLClassLoader loader = new URLClassLoader(jars.urls(), parent);
        loaders.add(loader);
        return loader;
    }

    /** If an old jar is left beside its successor, the class loader silently takes the first of them. */
    private void requireOneCopy(Path source, URLClassLoader loader, Class<?> type) throws IOException {
        List<URL> found = Collections.list(loader.findResources(type.getName().replace('.', '/') + ".class"));
        if (found.size() > 1) {
            List<String> originals =
                    found.stream().map(copies.getLast()::original).toList();
            throw new ApplicationJarException(
                    source, "has " + type.getName() + " in several jars; keep one of " + originals);
        }
    }

    private void register(Path source, Provider<Application> provider) throws ApplicationJarException {
        Application sample = provider.get();
        String origin = provider.type().getName() + " in " + source;
        String other = origins.putIfAbsent(sample.name(), origin);
        if (other != null) {
            throw new ApplicationJarException(
                    source, "provides '" + sample.name() + "', but that is already the name of " + other);
        }
        catalog = catalog.with(() -> construct(provider));
        log.info("application '{}', version {}, is {}", sample.name(), sample.version(), origin);
    }

    /** A node reports an {@link IllegalArgumentException} as the reason why a shard cannot be opened. */
    private static <T> T construct(Provider<T> provider) {
        try {
            return provider.get();
        } catch (ServiceConfigurationError e) {
            throw new IllegalArgumentException(explain(e), e);
        }
    }

    /** Describes a failure of the code in a user's jar. */
    public static String explain(Throwable failure) {
        String summary = message(failure).replace(Application.class.getName() + ": ", "");
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof ClassNotFoundException) {
            return "it needs the class " + root.getMessage()
                    + "; put the library in one directory with the jar, and list that directory";
        }
        return summary.endsWith(message(root)) || root == failure ? summary : summary + ": " + message(root);
    }

    private static String message(Throwable failure) {
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    }

    @Override
    public void close() throws IOException {
        try {
            for (URLClassLoader loader : loaders) {
                loader.close();
            }
        } finally {
            copies.forEach(JarCopies::close);
        }
    }
}
