package io.quorate.statemachine.client.net.silence;

import java.net.ConnectException;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.ConnectTimeoutException;
import org.apache.ratis.thirdparty.io.netty.channel.socket.DuplexChannel;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;

/**
 * Finds out whether a new connection to a port gets any reaction. The kernel accepts connections for a paused process too, so this one
 * ends its output at once, and waits for the process to close it. That works with and without TLS, and on every release.
 */
final class TrialConnection extends ChannelInboundHandlerAdapter {
    private static final int CONNECT_MILLIS = 1_000;
    private static final int REACTION_MILLIS = 5_000;

    private final CompletableFuture<Boolean> answered = new CompletableFuture<>();

    private TrialConnection() {}

    /**
     * Returns a future that completes on the event loop of {@code like}. Cancelling it closes the connection.
     *
     * @param accepted is told before that whether the host has accepted the connection
     */
    static CompletableFuture<Boolean> open(Channel like, SocketAddress remote, Consumer<Boolean> accepted) {
        TrialConnection trial = new TrialConnection();
        ChannelFuture connect = new Bootstrap()
                .group(like.eventLoop())
                .channel(like.getClass())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(trial)
                .connect(remote);
        connect.addListener(done -> {
            if (!trial.answered.isCancelled()) {
                accepted.accept(done.isSuccess());
            }
            if (!done.isSuccess()) {
                trial.answered.complete(isRefusal(done.cause()));
            }
        });
        trial.answered.whenComplete((result, cancelled) -> {
            if (connect.channel().isRegistered()) {
                connect.channel().close();
            }
        });
        return trial.answered;
    }

    private static boolean isRefusal(Throwable failure) {
        return failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ((DuplexChannel) context.channel()).shutdownOutput();
        context.executor().schedule(() -> answered.complete(false), REACTION_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
        answered.complete(true);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        answered.complete(true);
    }

    /** A reset is a reaction too. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        answered.complete(true);
    }
}
