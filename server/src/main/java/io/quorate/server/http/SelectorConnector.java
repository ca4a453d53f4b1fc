package io.quorate.server.http;

import io.quorate.statemachine.client.SendingThread;
import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * A connector whose connections can return to their selectors. After an answer that another thread has written, Jetty gives the connection
 * to its pool, which would wake a worker to read from it, and then the selector to watch it. The selector alone wakes once for all that were
 * answered together.
 */
final class SelectorConnector extends ServerConnector {
    /** A socket that knows its selector. */
    private static final class Socket extends SocketChannelEndPoint {
        private final ManagedSelector selector;

        Socket(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
            super(channel, selector, key, scheduler);
            this.selector = selector;
        }

        /** Runs a task on the selector's thread, once that has served the sockets for which it last woke. */
        void afterReads(Runnable task) {
            selector.submit(any -> task.run());
        }
    }

    SelectorConnector(Server server, Executor threads, int selectors, ConnectionFactory... protocols) {
        super(server, threads, null, null, 0, selectors, protocols);
    }

    /** Hands a task to its selector if it is one of these connections, and returns whether it is. */
    static boolean resume(Runnable task) {
        if (task instanceof Connection connection && transportOf(connection.getEndPoint()) instanceof Socket socket) {
            DeferredWakeups.wake(() -> socket.afterReads(task));
            return true;
        }
        return false;
    }

    /** Runs a request's handler. Its calls to shards are sent by its selector, together with those of all requests that have arrived. */
    static void handle(Request request, Runnable handler) {
        EndPoint end = request.getConnectionMetaData().getConnection().getEndPoint();
        SendingThread.collect(((Socket) transportOf(end))::afterReads, handler);
    }

    private static EndPoint transportOf(EndPoint end) {
        return end instanceof EndPoint.Wrapper secured ? secured.unwrap() : end;
    }

    @Override
    protected SocketChannelEndPoint newEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key) {
        Socket socket = new Socket(channel, selector, key, getScheduler());
        socket.setIdleTimeout(getIdleTimeout());
        return socket;
    }
}
