package io.quorate.cli.command;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One bash session, in which {@code quorate} runs this build's classes and {@code mvn} compiles a jar against them. The nodes are real
 * processes. They keep the tutorial's ports, on a loopback address of their own.
 */
public final class TutorialTerminal implements AutoCloseable {
    private static final String QUORATE = """
            case "$*" in node*|dev*|certs*|*--timeout*) ;; *) set -- "$@" --timeout 2m ;; esac
            exec java --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \\
              -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m %s "$@"
            """.formatted(Main.class.getName());
    private static final String MAVEN = """
            javac -J-XX:TieredStopAtLevel=1 -proc:none -d target/classes src/main/java/com/example/locks/*.java &&
              cp -r src/main/resources/. target/classes && case "$*" in *package)
                jar -cf target/locks.jar -C target/classes . && echo "$CLASSPATH" > target/classpath ;; esac
            """;

    private final String host = "127.7." + ThreadLocalRandom.current().nextInt(256) + ".1";
    private final Path directory;
    private final Path screen;
    private final Process bash;
    private int blocks;

    public TutorialTerminal(Path directory) throws IOException {
        this.directory = directory;
        Path programs = Files.createDirectory(directory.resolve("bin"));
        install(programs.resolve("quorate"), QUORATE);
        install(programs.resolve("mvn"), MAVEN);
        screen = directory.resolve("screen");
        ProcessBuilder builder = new ProcessBuilder("bash")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(screen.toFile());
        Map<String, String> environment = builder.environment();
        Path jdk = Path.of(System.getProperty("java.home"), "bin");
        environment.put("PATH", programs + ":" + jdk + ":" + System.getenv("PATH"));
        environment.put("CLASSPATH", absoluteClassPath());
        environment.put("QUORATE_SERVER", host + ":7001");
        environment.put("clone", Path.of("..").toAbsolutePath().normalize().toString());
        bash = builder.start();
    }

    /** Returns the address that stands for 127.0.0.1 in all blocks and files. */
    public String host() {
        return host;
    }

    public void save(String file, String text) throws IOException {
        Files.writeString(directory.resolve(file), text.replace("127.0.0.1", host));
    }

    /** Runs a block, and returns its standard output and standard error. */
    public String type(String block) throws IOException {
        int start = Files.readString(screen).length();
        String prompt = "end of block " + ++blocks + "\n";
        bash.getOutputStream()
                .write((block.replace("127.0.0.1", host) + "echo " + prompt).getBytes(StandardCharsets.UTF_8));
        bash.getOutputStream().flush();
        await(block)
                .atMost(Duration.ofMinutes(5))
                .until(() -> Files.readString(screen).contains(prompt));
        return Files.readString(screen).substring(start);
    }

    @Override
    public void close() {
        List<ProcessHandle> started = bash.descendants().toList();
        bash.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
        await("the nodes have ended")
                .atMost(TwoClusters.PATIENCE)
                .until(() -> started.stream()
                        .allMatch(process -> process.info().command().isEmpty()));
    }

    private static String absoluteClassPath() {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return String.join(
                File.pathSeparator,
                List.of(classPath.split(File.pathSeparator)).stream()
                        .map(entry -> Path.of(entry).toAbsolutePath().toString())
                        .toList());
    }

    private static void install(Path program, String script) throws IOException {
        Files.writeString(program, "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }
}
