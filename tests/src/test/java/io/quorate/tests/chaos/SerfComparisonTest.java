package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.wal.membership.MemberState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs five nodes beside five agents of HashiCorp's Serf, both with their defaults, and kills one of each at the same moment. It reports
 * when all four survivors have logged the death, and requires only that they do.
 */
@Tag("chaos")
class SerfComparisonTest {

    private static final int MEMBERS = 5;
    private static final int ROUNDS = Integer.getInteger("chaos.rounds", 7);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final List<Integer> ports = new ArrayList<>();
    private final Map<Integer, Process> agents = new HashMap<>();
    private Report report;

    /** Serf also listens on UDP, where {@code FreePorts} holds the ports that it hands out. */
    @BeforeEach
    void pickPorts() throws IOException {
        while (ports.size() < 2 * MEMBERS) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                if (!ports.contains(socket.getLocalPort())) {
                    ports.add(socket.getLocalPort());
                }
            }
        }
    }

    @AfterEach
    void stopAgents() {
        agents.values().forEach(Process::destroyForcibly);
    }

    @Test
    void allSurvivorsNoticeAKillAndAReturn() throws Exception {
        report = Report.begin("serf", 0);
        ProcessCluster processes = ProcessCluster.open(report.directory().resolve("nodes"), true);
        List<String> jvmArgs = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        try (NodeProcesses nodes = new NodeProcesses(processes, MEMBERS, jvmArgs, "log: {level: debug}\n");
                ClusterAdmin admin = new ClusterAdmin(nodes.addresses(3), Optional.empty(), TIMEOUT, line -> {})) {
            for (int member = 1; member <= MEMBERS; member++) {
                startAgent(member);
            }
            nodes.found(admin, 3, MEMBERS);
            for (int round = 0; round < ROUNDS; round++) {
                long start = System.nanoTime();
                awaitAllAlive(nodes);
                report.add("all are alive after " + millisSince(start) + " ms");
                killLast(nodes, processes);
                nodes.restart(MEMBERS);
                startAgent(MEMBERS);
            }
        }
    }

    private void startAgent(int member) throws IOException {
        agents.put(
                member,
                new ProcessBuilder(
                                "serf",
                                "agent",
                                "-node=n" + member,
                                "-bind=127.0.0.1:" + ports.get(member - 1),
                                rpcOption(member),
                                "-retry-join=127.0.0.1:" + ports.get(0),
                                "-retry-interval=1s")
                        .redirectErrorStream(true)
                        .redirectOutput(agentLog(member).toFile())
                        .start());
    }

    private String rpcOption(int member) {
        return "-rpc-addr=127.0.0.1:" + ports.get(MEMBERS + member - 1);
    }

    private Path agentLog(int member) {
        return report.directory().resolve("serf" + member + ".log");
    }

    private void awaitAllAlive(NodeProcesses nodes) {
        IntStream.rangeClosed(1, MEMBERS).forEach(member -> {
            try (ClusterAdmin one =
                    new ClusterAdmin(List.of(nodes.address(member)), Optional.empty(), TIMEOUT, line -> {})) {
                Awaitility.await("the views of n" + member)
                        .atMost(TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(() -> {
                            assertThat(one.membership().members())
                                    .hasSize(MEMBERS)
                                    .allMatch(status -> status.member().state() == MemberState.ALIVE);
                            assertThat(Shell.run("serf", "members", "-status=alive", rpcOption(member)))
                                    .hasLineCount(MEMBERS);
                        });
            }
        });
    }

    private void killLast(NodeProcesses nodes, ProcessCluster processes) throws IOException {
        Map<String, Callable<Boolean>> noticed = Map.of(
                "quorate",
                        allLog(member -> processes.logOf(NodeProcesses.name(member)), "member n5\\S* at \\S+ is DEAD"),
                "serf", allLog(this::agentLog, "EventMemberFailed: n5"));
        Map<String, Long> millis = new ConcurrentSkipListMap<>();
        long start = System.nanoTime();
        agents.get(MEMBERS).destroyForcibly();
        nodes.kill(MEMBERS);
        Awaitility.await("the death in all logs")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    for (Map.Entry<String, Callable<Boolean>> system : noticed.entrySet()) {
                        if (system.getValue().call()) {
                            millis.putIfAbsent(system.getKey(), millisSince(start));
                        }
                    }
                    return millis.size() == noticed.size();
                });
        report.add("milliseconds until all survivors know of the death: " + millis);
    }

    /** Returns a check that each survivor has logged a matching line since this call. */
    private static Callable<Boolean> allLog(IntFunction<Path> logOf, String regex) throws IOException {
        Pattern line = Pattern.compile(regex);
        Map<Path, Integer> offsets = new HashMap<>();
        for (int member = 1; member < MEMBERS; member++) {
            offsets.put(
                    logOf.apply(member), Files.readString(logOf.apply(member)).length());
        }
        return () -> {
            for (Map.Entry<Path, Integer> log : offsets.entrySet()) {
                if (!line.matcher(Files.readString(log.getKey())).find(log.getValue())) {
                    return false;
                }
            }
            return true;
        };
    }

    private static long millisSince(long startNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
