package io.quorate.statemachine.client.net.frames;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The event loops of a node's port and frame sockets. They use NIO, whose sockets any thread may write to safely. Thread-safe. */
final class FrameThreads implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FrameThreads.class);
    private static final int MAX_OWN_THREADS = 64;

    private final Set<EventLoopGroup> own = new HashSet<>();
    /** Null until first use. */
    private EventLoopGroup shared;

    /** Null until first use. */
    private EventLoopGroup control;

    private boolean closed;

    /** Returns false if the loop has stopped, which has closed its sockets. */
    static boolean offer(EventLoop loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    synchronized EventLoopGroup shared() {
        if (shared == null) {
            shared = new NioEventLoopGroup(
                    Math.max(2, Runtime.getRuntime().availableProcessors()),
                    new DefaultThreadFactory("quorate-port", true));
        }
        return shared;
    }

    /** Returns a loop for as long as the channel is open, or empty if none is left. */
    synchronized Optional<EventLoop> loopFor(NioSocketChannel channel, Delivery delivery) {
        if (closed) {
            return Optional.empty();
        }
        if (delivery == Delivery.EVENT_LOOP) {
            return Optional.of(channel.isRegistered() ? channel.eventLoop() : shared().next());
        }
        if (delivery == Delivery.OWN_THREAD && own.size() >= MAX_OWN_THREADS) {
            return Optional.empty();
        }
        try {
            if (delivery == Delivery.CONTROL_LOOP) {
                if (control == null) {
                    control = new NioEventLoopGroup(1, new DefaultThreadFactory("quorate-control", true));
                }
                return Optional.of(control.next());
            }
            EventLoopGroup group = new NioEventLoopGroup(1, new DefaultThreadFactory("quorate-frames", true));
            own.add(group);
            channel.closeFuture().addListener(done -> release(group));
            return Optional.of(group.next());
        } catch (IllegalStateException noSelector) {
            log.debug("a stream stays on gRPC", noSelector);
            return Optional.empty();
        }
    }

    private synchronized void release(EventLoopGroup group) {
        own.remove(group);
        // The quiet period lets the stream's last callbacks run on its thread.
        group.shutdownGracefully(200, 2000, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        List<EventLoopGroup> groups;
        synchronized (this) {
            closed = true;
            groups = Stream.concat(own.stream(), Stream.of(shared, control).filter(Objects::nonNull))
                    .toList();
        }
        groups.forEach(group -> group.shutdownGracefully(0, 1, TimeUnit.SECONDS));
        // NIO frees the port only when the selector has let go of it.
        groups.forEach(group -> group.terminationFuture().awaitUninterruptibly(2, TimeUnit.SECONDS));
    }
}
