package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;

/** A build of Quorate. Its nodes and clients run in processes of their own, and its commands in this JVM. */
record Build(String name, String classPath) {
    static final String MAIN = "io.quorate.cli.command.Main";

    /** Names a source tree in which the last release has been built. */
    private static final String PROPERTY = "quorate.release.tree";

    /** The classes of each other build, by its class path. Starting a JVM for each command would double the tests' time. */
    private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

    static Build current() {
        return new Build("current", System.getProperty("java.class.path"));
    }

    /** Returns the build that the system property names, or else builds the last release; either has this module's test classes, too. */
    static Build release(Path directory) throws IOException, InterruptedException {
        String script = Baselines.DIRECTORY.resolve("release.sh").toString();
        String commit = Baselines.RELEASE;
        CommandReply built;
        // The test JVMs run side by side, and two builds in one directory would damage each other.
        try (FileChannel lock = FileChannel.open(
                Path.of("target", commit + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            built = finish(List.of("sh", script, System.getProperty(PROPERTY, commit)), directory);
        }
        assertThat(built.status())
                .withFailMessage(
                        "There is no build of %s; -D%s=DIRECTORY names one.%n%s", commit, PROPERTY, built.err())
                .isZero();
        Path testClasses = Path.of("target", "test-classes").toAbsolutePath();
        return new Build(
                "release", String.join(File.pathSeparator, built.out().strip(), testClasses.toString(), jackson()));
    }

    /** Returns the jars with which the test classes read answers. Releases before 0.10 lack them. */
    private static String jackson() {
        return Stream.of(JsonParser.class, JsonNode.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .map(jar -> Path.of(URI.create(jar.toString())).toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the source tree of a release, whose class path begins with its jar in {@code bench/target}. */
    Path tree() {
        return Path.of(classPath.split(File.pathSeparator)[0])
                .resolve("../../..")
                .normalize();
    }

    /** Returns this build with one more feature level, which adds nothing. It stands for the release that adds a level. */
    static Build withNextLevel(Path directory) throws IOException {
        String source = Files.readString(Path.of("../wal/src/main/java/io/quorate/wal/log/VersionSupport.java"));
        String patched = source.replaceFirst("(FEATURE_LEVELS = new VersionRange\\(1, \\w+)", "$1 + 1");
        assertThat(patched).as("the patch of FEATURE_LEVELS applies").isNotEqualTo(source);
        Path classes = Files.createDirectory(directory.resolve("next-level"));
        Path file = Files.writeString(classes.resolve("VersionSupport.java"), patched);
        String present = current().classPath();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", present, "-d", classes.toString(), file.toString());
        assertThat(status).as("the compiler's exit status").isZero();
        return new Build("next", classes + File.pathSeparator + present);
    }

    /** Starts a class. Its standard input ends with this JVM. */
    Process start(Path out, Path err, String mainClass, String... args) throws IOException {
        return new ProcessBuilder(java(mainClass, args))
                .redirectOutput(Redirect.appendTo(out.toFile()))
                .redirectError(Redirect.appendTo(err.toFile()))
                .start();
    }

    /** Runs a command that must succeed, and returns its answer. */
    JsonNode run(String line, Path directory) throws IOException {
        CommandReply answer = equals(current()) ? CommandReply.of(line, directory) : runIsolated(line, directory);
        assertThat(answer.status())
                .as("'%s' of the %s build: %s", line, name, answer)
                .isZero();
        return answer.json();
    }

    private CommandReply runIsolated(String line, Path directory) throws IOException {
        ClassLoader loader = LOADERS.computeIfAbsent(classPath, Build::isolated);
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            Method parts =
                    loader.loadClass(CommandReply.class.getName()).getDeclaredMethod("parts", String.class, Path.class);
            parts.setAccessible(true);
            String[] reply = (String[]) parts.invoke(null, line, directory);
            return new CommandReply(Integer.parseInt(reply[0]), reply[1], reply[2]);
        } catch (ReflectiveOperationException e) {
            throw new IOException("the " + name + " build cannot run '" + line + "'", e);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private static ClassLoader isolated(String classPath) {
        List<URL> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator)) {
            try {
                entries.add(Path.of(entry).toUri().toURL());
            } catch (MalformedURLException e) {
                throw new IllegalArgumentException("the class path has the entry " + entry, e);
            }
        }
        return new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private List<String> java(String mainClass, String... args) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(
                List.of(java, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath, mainClass));
        command.addAll(List.of(args));
        return command;
    }

    private static CommandReply finish(List<String> command, Path directory) throws IOException, InterruptedException {
        Path out = directory.resolve("command.out");
        Path err = directory.resolve("command.err");
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(20, TimeUnit.MINUTES))
                    .as("%s ends", command)
                    .isTrue();
            return new CommandReply(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
