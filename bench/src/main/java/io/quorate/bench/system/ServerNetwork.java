package io.quorate.bench.system;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * How the three servers of a benchmark are reached. Servers are counted from zero.
 *
 * @param apart whether each has its own network namespace, which requires that this process was started through {@link #withRoundTrip}
 * @param certificates the directory that {@code quorate certs init} has filled; empty without TLS
 * @param httpPorts where the nodes serve HTTP; empty if they do not
 */
public record ServerNetwork(boolean apart, Optional<Path> certificates, List<Integer> httpPorts) {
    public static final ServerNetwork LOOPBACK = new ServerNetwork(false, Optional.empty(), List.of());

    /** Returns the start of a command line that runs the rest where servers can be apart. It needs root, Python 3 and iproute2. */
    public static List<String> withRoundTrip(long millis) throws IOException {
        try (InputStream script = ServerNetwork.class.getResourceAsStream("distance.py")) {
            String source = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            return List.of("unshare", "--net", "--mount", "python3", "-c", source, Long.toString(millis));
        }
    }

    /** Issues certificates into a new directory, and returns this network with TLS. */
    public ServerNetwork withTls(Path directory) throws IOException, InterruptedException {
        String hosts = IntStream.range(0, KeyValueCluster.SERVERS)
                .mapToObj(this::host)
                .distinct()
                .collect(Collectors.joining(","));
        List<String> arguments = List.of("certs", "init", directory.toString(), "--hosts", hosts);
        Process issuer = new ProcessBuilder(
                        new JavaProcessSpec("certs", NodeProcesses.MAIN, List.of(), arguments, Map.of(), directory)
                                .command())
                .redirectErrorStream(true)
                .start();
        String output = new String(issuer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (issuer.waitFor() != 0) {
            throw new IOException("no certificates were issued: " + output.strip());
        }
        return new ServerNetwork(apart, Optional.of(directory), httpPorts);
    }

    public ServerNetwork withHttp(List<Integer> ports) {
        return new ServerNetwork(apart, certificates, List.copyOf(ports));
    }

    public String host(int server) {
        return apart ? "10.77.0." + (server + 1) : "127.0.0.1";
    }

    /** Returns the start of a server's command line. */
    public List<String> launcher(int server) {
        return apart ? List.of("nsenter", "--net=/run/netns/" + NodeProcesses.name(server + 1)) : List.of();
    }

    public Optional<TlsFiles> serverTls(int server) {
        return tls(NodeProcesses.name(server + 1));
    }

    public Optional<TlsFiles> clientTls() {
        return tls("operator");
    }

    /** Returns the lines that a node's configuration file needs. */
    public String nodeSettings(int server) throws IOException {
        String http = httpPorts.isEmpty() ? "" : "http: " + host(server) + ":" + httpPorts.get(server) + "\n";
        return certificates.isEmpty()
                ? http
                : http + Files.readString(certificates.get().resolve(NodeProcesses.name(server + 1) + ".snippet.yaml"));
    }

    private Optional<TlsFiles> tls(String holder) {
        return certificates.map(files -> new TlsFiles(
                files.resolve(holder + ".crt"), files.resolve(holder + ".key"), files.resolve("ca.crt"), true));
    }
}
