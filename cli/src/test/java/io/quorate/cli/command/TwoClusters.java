package io.quorate.cli.command;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Two clusters in this JVM: {@code a} for a primary {@code orders}, {@code b} for its standby. */
public final class TwoClusters implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(120);
    public static final byte[] KEY = "0123456789abcdef0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    public final LocalCluster a;
    public final LocalCluster b;
    private final int nodes;
    private String options = "";

    /** Starts nothing. Settings are further lines of each configuration file, which may name the file {@code ../key}. */
    public TwoClusters(Path directory, int nodes, String settingsOfA, String settingsOfB) throws IOException {
        Files.write(directory.resolve("key"), KEY);
        this.nodes = nodes;
        this.a = LocalCluster.daemons(Files.createDirectory(directory.resolve("a")), settingsOfA);
        this.b = LocalCluster.daemons(Files.createDirectory(directory.resolve("b")), settingsOfB);
    }

    /** Starts all nodes, and makes the two clusters of them. */
    public void found(String... optionsOfEachCommand) throws IOException {
        options = " " + String.join(" ", optionsOfEachCommand);
        a.startAll(nodes);
        b.startAll(nodes);
        atA("init");
        atB("init");
    }

    /** The primary and its standby, which is not attached. */
    public void createOrders(String application) {
        String create = " create orders --application " + application + " --replicas " + nodes;
        atA("shards" + create);
        atB("standby" + create);
    }

    /** What a command prints that has to succeed. */
    public String atA(String command) {
        return at(a, command);
    }

    public String atB(String command) {
        return at(b, command);
    }

    private String at(LocalCluster cluster, String command) {
        return run(command + " --server " + cluster.servers(nodes) + options)
                .out()
                .strip();
    }

    /** Until all standbys of a cluster's primary have everything. */
    public void awaitSentBy(LocalCluster cluster) {
        awaitAll("standby list orders --server " + cluster.servers(nodes) + options);
    }

    /** The same by a command that lists them. */
    public static void awaitAll(String list) {
        await("the standbys have everything")
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(run(list).out().lines())
                        .isNotEmpty()
                        .allMatch(line -> line.contains(", 0 entries behind")));
    }

    @Override
    public void close() throws IOException {
        try (b) {
            a.close();
        }
    }
}
