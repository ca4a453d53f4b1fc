package io.quorate.cli.local;

import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The ports of the nodes of {@code quorate dev}. */
public record DevPorts(List<Integer> listen, List<Integer> http) {
    static final int NODES = 3;
    private static final int LAST_PORT = 65_535;

    /**
     * Takes three consecutive ports from each first port that is given, and free ports otherwise.
     *
     * @throws IllegalArgumentException naming the option, if its ports do not exist or overlap with the others
     * @throws IOException naming the port, if a fixed port cannot be bound
     */
    public static DevPorts of(Optional<Integer> firstListen, Optional<Integer> firstHttp) throws IOException {
        return of(NODES, firstListen, firstHttp);
    }

    /** Does the same for another number of nodes. */
    public static DevPorts of(int nodes, Optional<Integer> firstListen, Optional<Integer> firstHttp)
            throws IOException {
        List<Integer> listen = consecutive(nodes, "--port", firstListen);
        List<Integer> http = consecutive(nodes, "--http-port", firstHttp);
        if (!Collections.disjoint(listen, http)) {
            throw new IllegalArgumentException(
                    "--http-port: the ports " + http + " overlap with " + listen + " of --port");
        }
        requireFree("--port", listen);
        requireFree("--http-port", http);
        List<Integer> free = FreePorts.pick(2 * nodes).stream()
                .filter(port -> !listen.contains(port) && !http.contains(port))
                .toList();
        return new DevPorts(
                listen.isEmpty() ? free.subList(0, nodes) : listen,
                http.isEmpty() ? free.subList(free.size() - nodes, free.size()) : http);
    }

    private static List<Integer> consecutive(int nodes, String option, Optional<Integer> first) {
        int highest = LAST_PORT - nodes + 1;
        if (first.filter(port -> port < 1 || port > highest).isPresent()) {
            throw new IllegalArgumentException(option + ": " + first.get() + " is not within 1 and " + highest);
        }
        return first.map(port -> IntStream.range(port, port + nodes).boxed().toList())
                .orElse(List.of());
    }

    private static void requireFree(String option, List<Integer> ports) throws IOException {
        for (int port : ports) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress("127.0.0.1", port));
            } catch (IOException e) {
                throw new IOException(
                        option + " needs the ports " + ports + ", but " + port + " cannot be used (" + e.getMessage()
                                + "); stop the program that has it, or choose other ports",
                        e);
            }
        }
    }
}
