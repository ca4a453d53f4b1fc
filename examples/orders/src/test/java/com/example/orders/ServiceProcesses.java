package com.example.orders;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Three processes of {@link OrderService} on the loopback address. They append their output to one file, which keeps its order. */
final class ServiceProcesses {
    static final List<String> NAMES = List.of("n1", "n2", "n3");

    private final Path directory;
    private final Path output;
    private final List<String> addresses;
    private final Map<String, Process> started = new ConcurrentHashMap<>();

    ServiceProcesses(Path directory) {
        this.directory = directory;
        this.output = directory.resolve("output");
        // Outgoing connections get higher ports, so none takes the port of a node that is down.
        this.addresses = new Random()
                .ints(1000, 10_000, 30_000)
                .distinct()
                .filter(ServiceProcesses::isFree)
                .limit(NAMES.size())
                .mapToObj(port -> "127.0.0.1:" + port)
                .toList();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    List<String> addresses() {
        return addresses;
    }

    void start(String name, String classPath) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                classPath,
                OrderService.class.getName(),
                name,
                addresses.get(NAMES.indexOf(name))));
        command.addAll(addresses);
        ProcessBuilder process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(Redirect.appendTo(output.toFile()))
                .redirectError(Redirect.INHERIT);
        try {
            started.put(name, process.start());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start node " + name, e);
        }
    }

    /** Sends SIGTERM, and waits for the end. */
    void stop(String name) {
        end(name, Process::destroy);
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill(String name) {
        end(name, Process::destroyForcibly);
    }

    private void end(String name, Consumer<Process> signal) {
        Optional.ofNullable(started.get(name)).ifPresent(process -> {
            signal.accept(process);
            process.onExit().orTimeout(2, TimeUnit.MINUTES).join();
        });
    }

    List<String> printed() throws IOException {
        return Files.readAllLines(output);
    }
}
