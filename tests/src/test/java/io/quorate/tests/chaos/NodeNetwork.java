package io.quorate.tests.chaos;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.JavaProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Cuts directions of links between node processes that share the loopback address. Each node runs under a group id of its own, by
 * which the kernel tells whose packet it is: what a node sends to another's port as a client is dropped at the sender's socket, what
 * it answers there at the receiver's. Clients of the test have no such group and reach every node. Needs root and nftables; its table is
 * its own and concerns these group ids only. Thread-safe.
 */
final class NodeNetwork implements AutoCloseable {
    private static final int FIRST_GROUP = 42_000;
    private static final String ESTABLISHED = "01";

    private final String table = "quorate_chaos_" + ProcessHandle.current().pid();
    /** By node, from 1. */
    private final List<Integer> ports;
    /** How many faults cut a link. */
    private final Map<Link, Integer> cuts = new HashMap<>();

    /** One direction between two nodes. */
    record Link(int from, int to) {}

    private NodeNetwork(List<Integer> ports) {
        this.ports = ports;
    }

    /** Puts a whole network before the nodes that listen at these ports. */
    static NodeNetwork create(List<Integer> ports) throws IOException {
        NodeNetwork network = new NodeNetwork(List.copyOf(ports));
        network.nft("""
                table inet %s {
                  set calls { type gid . inet_service; }
                  set answers { type gid . inet_service; }
                  # A closed socket has no group, but still sends what it has queued, so its ports are remembered.
                  set blocked { type inet_service . inet_service; flags dynamic; }
                  set silent { type inet_service . inet_service; }
                    chain out {
                        type filter hook output priority 0;
                    meta skgid . tcp dport @calls add @blocked { tcp sport . tcp dport } drop;
                    tcp sport . tcp dport @blocked drop;
                  }
                  chain in {
                        type filter hook input priority 0;
                        meta skgid . tcp sport @answers drop;
                        tcp sport . tcp dport @silent drop;
                    }
                }
                """.formatted(network.table));
        return network;
    }

    /** Starts a node under its group id, with all other rights kept. */
    static JavaProcessSpec inItsGroup(JavaProcessSpec spec) {
        int group = groupOf(NodeProcesses.number(spec.name()));
        return spec.withLauncher(List.of("setpriv", "--regid", Integer.toString(group), "--keep-groups"));
    }

    private static int groupOf(int node) {
        return FIRST_GROUP + node;
    }

    /** From now on nothing that one node sends reaches the other, on connections of either. May be repeated. */
    synchronized void cut(Link link) throws IOException {
        if (cuts.merge(link, 1, Integer::sum) == 1) {
            change("add", link);
        }
    }

    /** Undoes one cut of this link; it is whole again once all are undone. */
    synchronized void mend(Link link) throws IOException {
        if (cuts.merge(link, -1, Integer::sum) == 0) {
            change("delete", link);
            nft("flush set inet " + table + " blocked\n");
        }
    }

    /** Returns the callers' ports of the established connections to a node. */
    List<Integer> callerPorts(int node) throws IOException {
        String target = ":%04X".formatted(portOf(node));
        List<String> sockets = new ArrayList<>(Files.readAllLines(Path.of("/proc/net/tcp")));
        if (Files.exists(Path.of("/proc/net/tcp6"))) {
            sockets.addAll(Files.readAllLines(Path.of("/proc/net/tcp6")));
        }
        return sockets.stream()
                .map(line -> line.strip().split(" +"))
                .filter(fields -> fields[2].endsWith(target) && fields[3].equals(ESTABLISHED))
                .map(fields -> Integer.parseInt(fields[1].substring(fields[1].indexOf(':') + 1), 16))
                .toList();
    }

    /** Drops both directions of one connection to a node permanently, as a firewall does that has forgotten it. */
    void silence(int callerPort, int node) throws IOException {
        int port = portOf(node);
        nft("add element inet %s silent { %d . %d, %d . %d }%n".formatted(table, callerPort, port, port, callerPort));
    }

    private void change(String verb, Link link) throws IOException {
        nft(verb + " element inet " + table + " calls { " + groupOf(link.from()) + " . " + portOf(link.to()) + " }\n"
                + verb + " element inet " + table + " answers { " + groupOf(link.to()) + " . " + portOf(link.from())
                + " }\n");
    }

    private int portOf(int node) {
        return ports.get(node - 1);
    }

    private void nft(String commands) throws IOException {
        Shell.run(commands, List.of("nft", "-f", "-"));
    }

    @Override
    public void close() throws IOException {
        nft("delete table inet " + table + "\n");
    }
}
