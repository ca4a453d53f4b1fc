package io.quorate.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Forwards TCP connections on the loopback interface, each with a limited rate. */
public final class SlowProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 1024;

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final int bytesPerSecond;
    private volatile boolean cut;

    public SlowProxy(int targetPort, int bytesPerSecond) throws IOException {
        this.bytesPerSecond = bytesPerSecond;
        threads.submit(() -> {
            while (true) {
                Socket client = server.accept();
                sockets.add(client);
                Socket target;
                try {
                    target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                } catch (IOException down) {
                    client.close();
                    continue;
                }
                sockets.add(target);
                threads.submit(() -> forward(client, target));
                threads.submit(() -> forward(target, client));
            }
        });
    }

    /** Drops all bytes from now on, without closing a connection. */
    public void cut() {
        cut = true;
    }

    /** Ends a cut, and the connections that it has damaged. */
    public void heal() throws IOException {
        cut = false;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private long forward(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            byte[] chunk = new byte[CHUNK_BYTES];
            long total = 0;
            for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
                if (!cut) {
                    to.getOutputStream().write(chunk, 0, length);
                }
                total += length;
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(length) / bytesPerSecond);
            }
            return total;
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
