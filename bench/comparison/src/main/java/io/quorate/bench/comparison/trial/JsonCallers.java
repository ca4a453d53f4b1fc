package io.quorate.bench.comparison.trial;

import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.DefaultFullHttpRequest;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.FullHttpRequest;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.FullHttpResponse;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpClientCodec;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpHeaderNames;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpHeaderValues;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpMethod;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpObjectAggregator;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpResponseStatus;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http.HttpVersion;
import org.apache.ratis.util.NettyUtils;

/** Sends commands as JSON to a node on loopback, each with a new idempotency key. A connection carries one call at a time. Thread-safe. */
public final class JsonCallers implements AutoCloseable {
    private static final int MAX_ANSWER_BYTES = 1 << 20;

    private final EventLoopGroup loop = NettyUtils.newEventLoopGroup("json-callers", 1, false);
    private final Queue<Caller> idle = new ConcurrentLinkedQueue<>();
    private final ShardId shard;
    private final String host;

    /** Opens the connections. */
    public JsonCallers(int port, ShardId shard, int connections) {
        this.shard = shard;
        this.host = "127.0.0.1:" + port;
        for (int i = 0; i < connections; i++) {
            Caller caller = new Caller();
            ChannelFuture connected = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .handler(caller)
                    .connect("127.0.0.1", port)
                    .awaitUninterruptibly();
            if (!connected.isSuccess()) {
                close();
                throw new IllegalStateException("cannot connect to " + host, connected.cause());
            }
            caller.channel = connected.channel();
            caller.channel.pipeline().addFirst(new HttpClientCodec(), new HttpObjectAggregator(MAX_ANSWER_BYTES));
            idle.add(caller);
        }
    }

    /** The future fails unless the answer has status 200. */
    public CompletableFuture<Void> command(String name, String json) {
        Caller caller = idle.poll();
        if (caller == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("no connection is free"));
        }
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.POST,
                "/api/v1/shards/" + shard + "/commands/" + name,
                Unpooled.wrappedBuffer(json.getBytes(StandardCharsets.UTF_8)));
        RandomGenerator random = ThreadLocalRandom.current();
        request.headers()
                .add(HttpHeaderNames.HOST, host)
                .add(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
                .addInt(HttpHeaderNames.CONTENT_LENGTH, request.content().readableBytes())
                .add("Idempotency-Key", new UUID(random.nextLong(), random.nextLong()));
        return caller.send(request);
    }

    private final class Caller extends SimpleChannelInboundHandler<FullHttpResponse> {
        private volatile Channel channel;
        private volatile CompletableFuture<Void> answer = new CompletableFuture<>();

        CompletableFuture<Void> send(FullHttpRequest request) {
            CompletableFuture<Void> next = new CompletableFuture<>();
            answer = next;
            channel.writeAndFlush(request, channel.voidPromise());
            return next;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            CompletableFuture<Void> answered = answer;
            idle.add(this);
            if (response.status().equals(HttpResponseStatus.OK)) {
                answered.complete(null);
            } else {
                answered.completeExceptionally(new IOException(
                        response.status() + ": " + response.content().toString(StandardCharsets.UTF_8)));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            answer.completeExceptionally(cause);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            answer.completeExceptionally(new IOException(host + " has closed the connection"));
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
