package io.quorate.statemachine.client.net.silence;

import io.quorate.wal.engine.Ticker;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Tells the other end of an accepted connection that its bytes arrive, unless an answer does. On a slow link its probe waits behind a large
 * message, and it could not tell that from silence. An idle connection costs nothing. The connection's event loop owns this handler.
 */
public final class ProgressReports extends ChannelInboundHandlerAdapter {
    private final Wire wire;
    private boolean scheduled;

    public ProgressReports(Wire wire) {
        this.wire = wire;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!scheduled) {
            schedule(context.channel());
        }
        context.fireChannelRead(message);
    }

    private void schedule(Channel channel) {
        scheduled = true;
        long written = wire.writtenBytes();
        channel.eventLoop()
                .schedule(
                        () -> report(channel, written),
                        Ticker.nanosToSharedInstant(SilenceDetector.CHECK_MILLIS),
                        TimeUnit.NANOSECONDS);
    }

    private void report(Channel channel, long writtenBefore) {
        scheduled = false;
        if (channel.isWritable() && wire.writtenBytes() == writtenBefore) {
            wire.signal();
        }
        if (channel.isActive() && !channel.config().isAutoRead()) { // Probes are not read under back-pressure.
            schedule(channel);
        }
    }
}
