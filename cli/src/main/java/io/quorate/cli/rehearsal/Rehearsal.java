package io.quorate.cli.rehearsal;

import io.quorate.cli.command.Main;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A short life of a cluster in one process: three nodes, the commands that are used most, calls of a table, a change of leader by hand and one by the
 * end of a node. A JVM that archives its classes at exit (CDS) has then those of leaders, followers, clients and commands.
 */
public final class Rehearsal {
    private static final int NODES = 3;

    /** On a busy machine a command may meet an election. Each command here is safe to repeat. */
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);

    private final Path directory;
    /** Where nodes listen, then where their pages are. */
    private final List<String> addresses;

    private final List<NodeDaemon> nodes = new ArrayList<>();

    private int steps;

    private Rehearsal(Path directory) {
        this.directory = directory;
        this.addresses = FreePorts.pick(2 * NODES).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
    }

    /**
     * Runs it in a directory.
     *
     * @param args the directory, which must not exist and is removed again
     */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectory(Path.of(args[0]));
        try {
            new Rehearsal(directory).run();
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private void run() throws IOException {
        try {
            for (int node = 1; node <= NODES; node++) {
                start(node);
            }
            quorate("init");
            quorate("shards", "create", "r", "--nodes", "n1,n2,n3");
            quorate("kv", "put", "r", "key", "value");
            quorate("kv", "get", "r", "key");
            quorate("shards", "create", "p", "--nodes", "n1,n2,n3", "--consensus", "paxos");
            quorate("kv", "put", "p", "key", "value");
            quorate("leader", "transfer", "p", "n3");
            quorate("status");
            quorate("leader", "transfer", "r", "n2");
            quorate("leader", "transfer", "r", "n3");
            quorate("snapshot", "take", "r");
            quorate("shards", "create", "t", "--nodes", "n1,n2,n3", "--application", "counters");
            quorate("leader", "transfer", "t", "n1");
            report("calling a table");
            new CounterCalls(new ShardId("t"), addresses.get(0), addresses.get(NODES)).run();
            quorate("kv", "put", "r", "key", "another", "--concern", "all");
            nodes.remove(NODES - 1).close();
            quorate("kv", "put", "r", "key", "a third");
            start(NODES);
            quorate("log", "tail", "r", "--from", "1");
            report("stopping the nodes and writing the archive");
        } finally {
            for (NodeDaemon node : nodes) {
                node.close();
            }
        }
    }

    /** The launcher shows these lines, and ends a rehearsal that stops printing them. */
    private void report(String step) {
        System.out.println("step " + ++steps + ": " + step);
    }

    private void start(int node) throws IOException {
        report("starting n" + node);
        Path file = directory.resolve("n" + node + ".yaml");
        Files.writeString(
                file,
                "node: n" + node + "\nlisten: " + addresses.get(node - 1) + "\nhttp: " + addresses.get(NODES + node - 1)
                        + "\ndataDirectory: n" + node + "-data\ndrain: 1s\n");
        nodes.add(NodeDaemon.start(
                ConfigFile.read(file),
                ApplicationCatalog.of(List.of(KvApplication::new, LogApplication::new, Counters::new))));
    }

    private void quorate(String... command) {
        report(String.join(" ", command));
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of("--server", String.join(",", addresses.subList(0, NODES))));
        StringWriter err = new StringWriter();
        long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
        int status = Attempts.settled(
                deadline,
                command[0],
                () -> Main.commandLine(new PrintWriter(new StringWriter()), new PrintWriter(err))
                        .execute(words.toArray(String[]::new)),
                exit -> exit == 0);
        if (status != 0) {
            throw new IllegalStateException(words + " ended with status " + status + ": " + err);
        }
    }
}
