package io.quorate.tests.connections;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Forwards connections to a port on the loopback interface, and can forget, slow down or hold them. Thread-safe. */
final class Firewall implements AutoCloseable {
    private static final int FRAMES_PREFACE = 0xF1;

    private final ServerSocket port = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Session> sessions = new CopyOnWriteArrayList<>();
    private volatile int bytesPerSecond = Integer.MAX_VALUE;
    private volatile CompletableFuture<Void> flowing = CompletableFuture.completedFuture(null);

    /** One forwarded connection. */
    static final class Session {
        private final Socket caller;
        private final Socket target;
        private volatile int firstByte = -1;
        private volatile boolean forgotten;
        private volatile boolean closedByCaller;

        private Session(Socket caller, Socket target) {
            this.caller = caller;
            this.target = target;
        }

        boolean carriesFrames() {
            return firstByte == FRAMES_PREFACE;
        }

        boolean isClosedByCaller() {
            return closedByCaller;
        }

        private void close() throws IOException {
            caller.close();
            target.close();
        }
    }

    Firewall(int targetPort) throws IOException {
        threads.submit(() -> {
            while (true) {
                accept(port.accept(), targetPort);
            }
        });
    }

    private void accept(Socket caller, int targetPort) throws IOException {
        Session session;
        try {
            session = new Session(caller, new Socket(InetAddress.getLoopbackAddress(), targetPort));
        } catch (IOException down) {
            caller.close();
            return;
        }
        sessions.add(session);
        threads.submit(() -> forward(session, session.caller, session.target));
        threads.submit(() -> forward(session, session.target, session.caller));
    }

    private long forward(Session session, Socket from, Socket to) throws IOException {
        long total = 0;
        try {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            byte[] chunk = new byte[8192];
            for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
                if (total == 0 && from == session.caller) {
                    session.firstByte = chunk[0] & 0xFF;
                }
                total += length;
                flowing.join();
                if (!session.forgotten) {
                    to.getOutputStream().write(chunk, 0, length);
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(length) / bytesPerSecond);
            }
            return total;
        } finally {
            if (from == session.caller) {
                session.closedByCaller = true;
            }
            flowing.join();
            if (!session.forgotten) {
                session.close();
            }
        }
    }

    String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    /** Returns the open connections that have carried something. */
    List<Session> open() {
        return sessions.stream()
                .filter(session -> session.firstByte >= 0 && !session.closedByCaller && !session.forgotten)
                .toList();
    }

    /** Returns how many connections were accepted so far. */
    int accepted() {
        return sessions.size();
    }

    /** Drops all that the chosen connections carry from now on, including their end, and returns them. New connections work. */
    List<Session> forget(Predicate<Session> chosen) {
        List<Session> forgotten = open().stream().filter(chosen).toList();
        forgotten.forEach(session -> session.forgotten = true);
        return forgotten;
    }

    /** Limits each direction of each connection. */
    void limit(int rate) {
        bytesPerSecond = rate;
    }

    /** Acts like a paused process, whose kernel still accepts connections, until the result is completed. */
    CompletableFuture<Void> hold() {
        flowing = new CompletableFuture<>();
        return flowing;
    }

    @Override
    public void close() throws IOException {
        port.close();
        flowing.complete(null);
        threads.shutdownNow();
        for (Session session : sessions) {
            session.close();
        }
    }
}
