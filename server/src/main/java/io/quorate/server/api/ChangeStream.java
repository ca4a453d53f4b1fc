package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.server.http.HttpStream;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.concurrent.Completions;
import io.quorate.statemachine.node.ChangePosition;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a shard's changes to one watcher as server-sent events. It asks for more only when the socket has taken the last chunk, so its
 * steps never overlap, and it holds no thread between them.
 */
final class ChangeStream {
    static final Set<String> PARAMETERS = Set.of("after", "prefix", "encoding", "slot", "limit");

    private static final Logger log = LoggerFactory.getLogger(ChangeStream.class);
    private static final long HEARTBEAT_NANOS = Duration.ofSeconds(4).toNanos();

    /** The stream outlasts elections, but then ends, because another node may be able to reach the shard. */
    private static final long OUTAGE_NANOS = Duration.ofSeconds(30).toNanos();

    private final ChangeFeed feed;
    private final ChangeCursor cursor;
    private final HttpStream out;
    private final Runnable authorize;
    private final Executor executor;
    private long sentNanos;
    private long readNanos = System.nanoTime();

    private ChangeStream(ChangeFeed feed, ChangeCursor cursor, HttpStream out, Runnable authorize, Executor executor) {
        this.feed = feed;
        this.cursor = cursor;
        this.out = out;
        this.authorize = authorize;
        this.executor = executor;
    }

    static CompletableFuture<HttpReply> open(ShardTarget shard, HttpCall call) {
        if (shard.isGossip()) {
            throw new HttpProblem(
                    409,
                    "WRONG_ENGINE",
                    "shard " + shard.id() + " is a gossip shard, whose writes have no order to follow");
        }
        Bytes prefix = ByteEncoding.key(call, "prefix");
        if (!prefix.isEmpty()) {
            shard.requireKv();
        }
        long limit = call.number("limit", 0, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
        // A client that reconnects repeats its URL, so the header is the newer position.
        Optional<ChangePosition> after = HttpProblem.validated(() -> call.header("Last-Event-ID")
                .filter(id -> !id.isEmpty())
                .or(() -> call.text("after"))
                .map(ChangePosition::parse));
        AccessRole role = LogOps.CHANGES.role(shard.id().value());
        ChangeFeeds feeds = shard.cluster().changes();
        return CompletableFuture.supplyAsync(() -> feeds.join(shard.descriptor(), call.text("slot")), call.executor())
                .thenCompose(feed -> feed.open(after, prefix)
                        .handleAsync(
                                (start, failure) -> {
                                    if (failure != null) {
                                        feeds.leave(feed);
                                        throw problem(failure);
                                    }
                                    return HttpReply.stream("text/event-stream; charset=utf-8", out -> {
                                        out.closed().thenRun(() -> feeds.leave(feed));
                                        ChangeStream stream = new ChangeStream(
                                                feed,
                                                new ChangeCursor(start, prefix, limit),
                                                out,
                                                () -> call.reauthorize(role),
                                                feeds.senders());
                                        stream.send(stream.position());
                                    });
                                },
                                call.executor()));
    }

    private static HttpProblem problem(Throwable failure) {
        Throwable cause = Completions.cause(failure);
        if (cause instanceof AdminException named) {
            return ApiErrors.of(named, false);
        }
        if (cause instanceof ReadUnavailableException refused) {
            return ApiErrors.of(refused);
        }
        if (cause instanceof HttpProblem problem) {
            return problem;
        }
        if (cause instanceof RejectedExecutionException) {
            return ClusterGateway.notServing();
        }
        log.error("a stream of changes failed", cause);
        return new HttpProblem(500, "INTERNAL", "the stream failed; see the node's log");
    }

    /** This event keeps the id of a watcher current while none of its keys change. */
    private Bytes position() {
        return Bytes.utf8("event: position\nid: " + cursor.position() + "\ndata: {\"version\":"
                + cursor.position().lsn() + "}\n\n");
    }

    private void send(Bytes chunk) {
        sentNanos = System.nanoTime();
        out.write(chunk).thenRun(this::read);
    }

    private void read() {
        if (cursor.isDone()) {
            out.close();
            return;
        }
        feed.after(cursor.position())
                .copy()
                .orTimeout(HEARTBEAT_NANOS, TimeUnit.NANOSECONDS)
                .handleAsync(
                        (page, failure) -> {
                            authorize.run();
                            return failure == null ? chunk(page) : tolerate(failure);
                        },
                        executor)
                .thenAcceptAsync(this::deliver, executor)
                .exceptionally(failure -> {
                    end(problem(failure));
                    return null;
                });
    }

    private Bytes chunk(ChangePage first) {
        readNanos = System.nanoTime();
        ByteArrayOutputStream chunk = new ByteArrayOutputStream();
        Optional<ChangePage> page = Optional.of(first);
        while (page.isPresent() && cursor.take(page.get(), chunk)) {
            page = feed.cached(cursor.position());
        }
        return Bytes.wrap(chunk.toByteArray());
    }

    private Bytes tolerate(Throwable failure) {
        Throwable cause = Completions.cause(failure);
        boolean passes = cause instanceof AdminException named && Attempts.mayPass(named);
        if (cause instanceof TimeoutException || passes && System.nanoTime() - readNanos < OUTAGE_NANOS) {
            return Bytes.EMPTY;
        }
        throw problem(cause);
    }

    private void deliver(Bytes chunk) {
        if (!chunk.isEmpty()) {
            send(chunk);
        } else if (cursor.isBetweenEvents() && System.nanoTime() - sentNanos >= HEARTBEAT_NANOS) {
            send(position());
        } else {
            read();
        }
    }

    /** A client discards an event that breaks off, and learns the reason when it reconnects. */
    private void end(HttpProblem problem) {
        if (cursor.isBetweenEvents()) {
            out.write(Bytes.utf8("event: end\ndata: " + problem.line() + "\n"));
        }
        out.close();
    }
}
