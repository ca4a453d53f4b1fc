package io.quorate.tests.kit;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts a class of this class path in a JVM of its own, and waits for its end for a bounded time. */
final class ForkedJvm {
    private static final long TIMEOUT_SECONDS = 120;

    /** An application that needs these cannot run without them. */
    private static final List<String> INHERITED_OPTIONS = List.of("--enable-preview", "--add-opens=", "--add-exports=");

    private ForkedJvm() {}

    /** What is made in another JVM must be made without arguments. */
    static void checkConstructor(Class<?> type, String otherwise) {
        try {
            type.getDeclaredConstructor();
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(
                    type
                            + " has no constructor without arguments, so it cannot be made in another JVM; give it one, or do "
                            + "without that part by " + otherwise,
                    e);
        }
    }

    static Object make(String type) throws ReflectiveOperationException {
        return make(Class.forName(type));
    }

    static Object make(Class<?> type) throws ReflectiveOperationException {
        var constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }

    static Process start(Class<?> main, List<String> options, List<String> arguments, Path log) throws IOException {
        return start(main, options, Map.of(), arguments, log);
    }

    static Process start(
            Class<?> main, List<String> options, Map<String, String> environment, List<String> arguments, Path log)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-XX:TieredStopAtLevel=1");
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> INHERITED_OPTIONS.stream().anyMatch(option::startsWith))
                .forEach(command::add);
        command.addAll(options);
        command.add("-cp");
        command.add(classPath());
        command.add(main.getName());
        command.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** JUnit's console launcher, and Surefire without a fork, keep the classes of the tests in a loader of their own. */
    static String classPath() {
        List<String> entries = new ArrayList<>();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        while (loader != null) {
            if (loader instanceof URLClassLoader known) {
                entries.addAll(
                        0,
                        Stream.of(known.getURLs())
                                .flatMap(url -> file(url).stream())
                                .toList());
            }
            loader = loader.getParent();
        }
        entries.add(0, System.getProperty("java.class.path"));
        return String.join(File.pathSeparator, entries);
    }

    private static Optional<String> file(URL url) {
        if (!url.getProtocol().equals("file")) {
            return Optional.empty();
        }
        try {
            return Optional.of(new File(url.toURI()).getPath());
        } catch (URISyntaxException | IllegalArgumentException unescaped) {
            return Optional.of(url.getPath());
        }
    }

    /** Returns its exit code. The process is certainly gone afterwards. */
    static int await(Process process) {
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the other JVM did not finish within " + TIMEOUT_SECONDS + " s");
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the other JVM", e);
        } finally {
            process.destroyForcibly();
        }
    }
}
