package io.quorate.server.http;

import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * The threads that serve the connections of one port. Nothing blocks them, so a few are enough.
 *
 * <p>After an answer that another thread has written, Jetty gives the connection to this pool, which would wake a worker to read from it and
 * then the selector to watch it. The connection goes straight to its selector instead, which wakes once for all that were answered together.
 */
final class ConnectionThreads extends QueuedThreadPool {
    static final int SELECTORS = Math.min(4, 1 + Runtime.getRuntime().availableProcessors() / 4);

    private static final int WORKERS = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);

    /** A socket that knows its selector. */
    private static final class Socket extends SocketChannelEndPoint {
        private final ManagedSelector selector;

        Socket(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
            super(channel, selector, key, scheduler);
            this.selector = selector;
        }
    }

    ConnectionThreads(int keepAliveMillis, int stopMillis) {
        super(SELECTORS + WORKERS, SELECTORS + 1, keepAliveMillis);
        setName("http-io");
        setDaemon(true);
        setReservedThreads(0);
        setStopTimeout(stopMillis);
    }

    /** Returns a connector that runs on these threads. */
    ServerConnector connector(Server server, ConnectionFactory... protocols) {
        return new ServerConnector(server, this, null, null, 0, SELECTORS, protocols) {
            @Override
            protected SocketChannelEndPoint newEndPoint(
                    SocketChannel channel, ManagedSelector selector, SelectionKey key) {
                Socket socket = new Socket(channel, selector, key, getScheduler());
                socket.setIdleTimeout(getIdleTimeout());
                return socket;
            }
        };
    }

    @Override
    public void execute(Runnable task) {
        if (task instanceof Connection connection && transportOf(connection.getEndPoint()) instanceof Socket socket) {
            socket.selector.submit(selector -> task.run());
        } else {
            super.execute(task);
        }
    }

    private static EndPoint transportOf(EndPoint end) {
        return end instanceof EndPoint.Wrapper secured ? secured.unwrap() : end;
    }
}
