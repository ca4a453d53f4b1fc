package io.quorate.statemachine.client.net.silence;

import io.quorate.wal.engine.Ticker;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelDuplexHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPromise;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection that this process has opened when {@link SilenceDetector} finds it dead. It comes first in the pipeline, so that it sees
 * parts of messages too. The connection's event loop owns it.
 */
public final class SilenceWatch extends ChannelDuplexHandler {
    private static final Logger log = LoggerFactory.getLogger(SilenceWatch.class);

    private final SilenceDetector silence;
    private final Wire wire;
    private final ConnectionObserver observer;
    private SocketAddress remote;
    private Future<?> checks = CompletableFuture.completedFuture(null);
    private CompletableFuture<Boolean> trial = CompletableFuture.completedFuture(false);
    private boolean progressed;
    private boolean hostAccepts;

    public SilenceWatch(ConnectionUse use, Wire wire, ConnectionObserver observer) {
        this.silence = new SilenceDetector(use);
        this.wire = wire;
        this.observer = observer;
    }

    /** Notes that the other end sends {@link ProgressReports}, so that a large message no longer excuses a long silence. */
    public void peerReportsProgress() {
        silence.peerReportsProgress();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
            start(context, context.channel().remoteAddress());
        }
    }

    @Override
    public void connect(ChannelHandlerContext context, SocketAddress to, SocketAddress from, ChannelPromise promise) {
        start(context, to);
        noteHost(false);
        context.connect(to, from, promise);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        noteHost(true);
        context.fireChannelActive();
    }

    private void noteHost(boolean accepts) {
        hostAccepts = accepts;
        observer.hostAccepts(accepts);
    }

    private void start(ChannelHandlerContext context, SocketAddress address) {
        remote = address;
        scheduleCheck(context);
        context.channel().closeFuture().addListener(closed -> {
            checks.cancel(false);
            trial.cancel(false);
        });
    }

    /** All connections are checked at the same instants, so that an event loop wakes once for them. */
    private void scheduleCheck(ChannelHandlerContext context) {
        Runnable once = () -> {
            scheduleCheck(context);
            check(context);
        };
        checks = context.executor()
                .schedule(once, Ticker.nanosToSharedInstant(SilenceDetector.CHECK_MILLIS), TimeUnit.NANOSECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        progressed |= silence.read(wire.writtenBytes());
        if (!hostAccepts) {
            noteHost(true);
        }
        abandonTrial();
        context.fireChannelRead(message);
    }

    private void abandonTrial() {
        if (!trial.isDone()) {
            trial.cancel(false);
        }
    }

    private void check(ChannelHandlerContext context) {
        if (!context.channel().config().isAutoRead()) { // This end does not listen at present.
            silence.restart();
            abandonTrial();
            return;
        }
        SilenceDetector.Step step = silence.check(wire.writtenBytes());
        if (step == SilenceDetector.Step.PROBE) {
            wire.signal();
        } else if (step == SilenceDetector.Step.START_TRIAL) {
            trial = TrialConnection.open(context.channel(), remote, this::noteHost);
            trial.thenAccept(silence::trialEnded);
        } else if (step == SilenceDetector.Step.CLOSE) {
            close(context);
        }
        if (progressed) {
            progressed = false;
            observer.progressed();
        }
    }

    /** An orderly close would wait for the other end, and the kernel would go on resending what is unsent. */
    private void close(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
            log.debug("closing the connection to {}, which has fallen silent", remote);
            context.channel().config().setOption(ChannelOption.SO_LINGER, 0);
        }
        context.fireExceptionCaught(new IOException("the other end of the connection has stopped answering"));
        context.close();
    }
}
