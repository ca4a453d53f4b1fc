package io.quorate.bench.comparison.peer;

import static io.quorate.bench.system.KeyValueCluster.SERVERS;

import io.quorate.bench.system.KeyValueCluster;
import io.quorate.bench.system.ServerNetwork;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessSpec;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Starts three servers of another system on free ports. Only etcd can leave loopback, or use TLS. */
public record PeerServers(ProcessCluster processes, ServerNetwork network, long electionMillis) {
    private static final String JRAFT_MAIN = "io.quorate.bench.peers.jraft.JraftServer";
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    /** The version of SOFAJRaft in a build directory of the module bench/peers, or empty if it has not been built. */
    public static Optional<String> jraftVersion(Path build) throws IOException {
        if (!Files.isDirectory(build.resolve("lib")) || !Files.isDirectory(build.resolve("classes"))) {
            return Optional.empty();
        }
        try (Stream<Path> jars = Files.list(build.resolve("lib"))) {
            Pattern core = Pattern.compile("jraft-core-(.+)\\.jar");
            return jars.map(jar -> core.matcher(jar.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> name.group(1))
                    .findFirst();
        }
    }

    /** Whether a build of the module bench/peers is recent enough to run the ledger. */
    public static boolean jraftHasLedger(Path build) throws IOException {
        return jraftVersion(build).isPresent()
                && Files.exists(build.resolve("classes/io/quorate/bench/peers/jraft/LedgerOptions.class"));
    }

    /** The version of the etcd on the PATH, or empty if there is none. */
    public static Optional<String> etcdVersion() throws IOException {
        if (Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .noneMatch(directory -> Files.isExecutable(Path.of(directory, "etcd")))) {
            return Optional.empty();
        }
        try (BufferedReader out =
                new ProcessBuilder("etcd", "--version").start().inputReader()) {
            return out.lines().findFirst().map(line -> line.substring(line.lastIndexOf(' ') + 1));
        }
    }

    public KeyValueCluster jraft(Path build, List<String> jvmArgs, String stateMachine)
            throws IOException, InterruptedException {
        return startJraft(build, jvmArgs, stateMachine, List.of());
    }

    public CommandCluster jraftLedger(Path build, List<String> jvmArgs, long memtableBytes)
            throws IOException, InterruptedException {
        return new JraftCommands(startJraft(build, jvmArgs, "ledger", List.of(String.valueOf(memtableBytes))), this);
    }

    private LeaderFollowingClient<JraftEndpoint> startJraft(
            Path build, List<String> jvmArgs, String stateMachine, List<String> storeArgs)
            throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.pick(2 * SERVERS);
        String raftPorts = ports.stream().skip(SERVERS).map(String::valueOf).collect(Collectors.joining(","));
        List<JraftEndpoint> endpoints = new ArrayList<>();
        for (int server = 0; server < SERVERS; server++) {
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(jvmArgs);
            // Bolt's logs and RocksDB's unpacked library would otherwise outlive the run.
            command.addAll(List.of("-Dlogging.path=" + data(server), "-Djava.io.tmpdir=" + processes.directory()));
            command.addAll(List.of("-cp", build.resolve("classes") + File.pathSeparator + build.resolve("lib/*")));
            command.addAll(List.of(JRAFT_MAIN, data(server), String.valueOf(server), raftPorts));
            command.addAll(List.of(ports.get(server).toString(), stateMachine, String.valueOf(electionMillis)));
            command.addAll(storeArgs);
            start(server, command);
            endpoints.add(new JraftEndpoint(ports.get(server)));
        }
        awaitListening(ports);
        return new LeaderFollowingClient<>(endpoints);
    }

    /** The servers end when the calling thread does, even if this process is killed. */
    public KeyValueCluster etcd() throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.pick(2 * SERVERS);
        String scheme = network.clientTls().isPresent() ? "https://" : "http://";
        List<String> urls = IntStream.range(0, 2 * SERVERS)
                .mapToObj(port -> scheme + network.host(port % SERVERS) + ":" + ports.get(port))
                .toList();
        String members = IntStream.range(0, SERVERS)
                .mapToObj(server -> name(server) + "=" + urls.get(SERVERS + server))
                .collect(Collectors.joining(","));
        List<EtcdEndpoint> endpoints = new ArrayList<>();
        for (int server = 0; server < SERVERS; server++) {
            List<String> command = new ArrayList<>(network.launcher(server));
            command.addAll(List.of(
                    "setpriv",
                    "--pdeathsig=KILL",
                    "etcd",
                    "--name=" + name(server),
                    "--data-dir=" + data(server),
                    "--listen-client-urls=" + urls.get(server),
                    "--advertise-client-urls=" + urls.get(server),
                    "--listen-peer-urls=" + urls.get(SERVERS + server),
                    "--initial-advertise-peer-urls=" + urls.get(SERVERS + server),
                    "--initial-cluster=" + members,
                    "--election-timeout=" + electionMillis,
                    "--heartbeat-interval=" + electionMillis / 10,
                    "--pre-vote=true",
                    "--quota-backend-bytes=" + (8L << 30),
                    "--logger=zap",
                    "--log-level=error"));
            network.serverTls(server).ifPresent(files -> command.addAll(etcdTls(files)));
            start(server, command);
            endpoints.add(
                    new EtcdEndpoint(network.host(server), ports.get(server), network.clientTls(), endpoints::get));
        }
        awaitListening(ports);
        return new LeaderFollowingClient<>(endpoints);
    }

    private static List<String> etcdTls(TlsFiles files) {
        return Stream.of("--", "--peer-")
                .flatMap(side -> Stream.of(
                        side + "cert-file=" + files.certificate(),
                        side + "key-file=" + files.privateKey(),
                        side + "trusted-ca-file=" + files.trusted(),
                        side + "client-cert-auth=true"))
                .toList();
    }

    private void start(int server, List<String> command) throws IOException {
        processes.start(new ProcessSpec.External(name(server), command, Map.of(), processes.logOf(name(server))));
    }

    private void awaitListening(List<Integer> ports) throws InterruptedException {
        for (int server = 0; server < SERVERS; server++) {
            int port = ports.get(server);
            String host = network.host(server);
            processes.get(name(server)).awaitStarted(() -> NodeProcesses.canConnect(host, port), START_TIMEOUT);
        }
    }

    private static String name(int server) {
        return NodeProcesses.name(server + 1);
    }

    String data(int server) {
        return processes.directory().resolve(name(server) + "-data").toString();
    }
}
