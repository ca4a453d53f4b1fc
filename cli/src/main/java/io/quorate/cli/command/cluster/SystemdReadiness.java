package io.quorate.cli.command.cluster;

import io.quorate.server.QuorateServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells systemd when a node is ready. Java has no Unix datagram sockets, so {@code systemd-notify} sends the messages. */
final class SystemdReadiness {
    private static final Logger log = LoggerFactory.getLogger(SystemdReadiness.class);
    private static final long CHECK_MILLIS = 200;
    /** Only one check in ten seconds asks the other nodes, so that elections can end before a shard counts as down. */
    private static final int CHECKS_PER_SURVEY = 50;

    private static final long SEND_SECONDS = 10;

    private SystemdReadiness() {}

    /**
     * Blocks until systemd has been told or the node stops. A node outside any cluster counts as ready, because the operator can run
     * {@code quorate init} or {@code nodes add} only after it has started.
     */
    static void report(QuorateServer server, CountDownLatch stop) throws InterruptedException {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        String shown = "";
        for (long check = 1;
                !isReady(server, check) && server.node().identity().cluster().isPresent();
                check++) {
            String status = server.node().problem().orElse("waiting until every shard has a leader and has caught up");
            if (!status.equals(shown)) {
                send("--status=" + status.replace('\n', ' '));
                shown = status;
            }
            if (stop.await(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
        send("--ready", "--status=");
    }

    private static boolean isReady(QuorateServer server, long check) {
        return check % CHECKS_PER_SURVEY == 0 ? server.isServing() : server.isReady();
    }

    private static void send(String... arguments) throws InterruptedException {
        ProcessBuilder command = new ProcessBuilder("systemd-notify").inheritIO();
        command.command().addAll(List.of(arguments));
        try {
            Process sender = command.start();
            if (!sender.waitFor(SEND_SECONDS, TimeUnit.SECONDS) || sender.exitValue() != 0) {
                sender.destroy();
                log.warn("systemd may not know this node's state, because {} failed", command.command());
            }
        } catch (IOException e) {
            log.warn("NOTIFY_SOCKET is set, but systemd cannot be told this node's state: {}", e.getMessage());
        }
    }
}
