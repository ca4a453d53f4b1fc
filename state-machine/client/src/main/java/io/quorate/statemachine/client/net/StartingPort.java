package io.quorate.statemachine.client.net;

import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node's port until Ratis has opened all its groups, which can take minutes, so that callers can tell the node from one that is
 * down. A connection that sends anything is closed unanswered. Peers and clients of every release therefore see a failed connection, as
 * they would without this port, and know that no request has arrived. A connection that ends its output without a byte is told
 * {@code "quorate: starting\n"}. Thread-safe.
 */
public final class StartingPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StartingPort.class);
    private static final byte[] ANSWER = "quorate: starting\n".getBytes(StandardCharsets.US_ASCII);

    /** One thread takes the connections in turn, so a silent one delays the others for this long. */
    private static final int SILENCE_MILLIS = 250;

    private static final int ASK_MILLIS = 1_000;

    private final ServerSocket port = new ServerSocket();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Begins to listen. If the address cannot be bound, it does nothing, and leaves that error to the real port. */
    public StartingPort(InetSocketAddress address, ThreadOwner threads, String threadName) throws IOException {
        try {
            port.setReuseAddress(true);
            port.bind(new InetSocketAddress(address.getHostString(), address.getPort()));
        } catch (IOException e) {
            log.debug("cannot listen at {} while starting", address, e);
            port.close();
            ended.complete(null);
            return;
        }
        threads.task(threadName, ThreadOwner.Stop.FINISH, this::serve).start();
    }

    /** Returns true if a starting node holds the port at {@code host:port}. It waits for about two seconds at most. */
    public static boolean isAt(String address) {
        NodeAddress node = NodeAddress.parse(address);
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(node.host(), node.port()), ASK_MILLIS);
            socket.shutdownOutput();
            socket.setSoTimeout(ASK_MILLIS);
            return Arrays.equals(socket.getInputStream().readNBytes(ANSWER.length), ANSWER);
        } catch (IOException e) {
            log.debug("no starting node answers at {}", address, e);
            return false;
        }
    }

    private void serve() {
        try (port) {
            while (!port.isClosed()) {
                answer(port.accept());
            }
        } catch (IOException e) {
            log.debug("no longer listening at {} while starting", port.getLocalSocketAddress(), e);
        } finally {
            ended.complete(null);
        }
    }

    private static void answer(Socket socket) {
        try (socket) {
            socket.setSoTimeout(SILENCE_MILLIS);
            if (socket.getInputStream().read() < 0) {
                socket.getOutputStream().write(ANSWER);
            }
        } catch (IOException e) {
            log.debug("a caller of the starting node is silent or has left", e);
        }
    }

    /** Frees the port, and may be repeated. It waits for its thread, because the system keeps the port while that is accepting. */
    @Override
    public void close() {
        try {
            port.close();
        } catch (IOException e) {
            log.warn("cannot close the port at {}", port.getLocalSocketAddress(), e);
        }
        ended.join();
    }
}
