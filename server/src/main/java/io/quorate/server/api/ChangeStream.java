package io.quorate.server.api;

import io.quorate.server.http.EventText;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpStream;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.node.ChangePosition;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import java.io.ByteArrayOutputStream;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the changes of one shard, or of a route's shards, to one watcher as server-sent events. It asks for more only when the socket has
 * taken the last chunk, so its steps never overlap, and it holds no thread between them.
 */
final class ChangeStream {
    /** Joins the positions of several shards into one id. */
    static final String ID_SEPARATOR = "_";

    private static final Logger log = LoggerFactory.getLogger(ChangeStream.class);
    private static final long RETRY_MILLIS = 100;
    private static final long HEARTBEAT_NANOS = Duration.ofSeconds(4).toNanos();

    /** One shard of a stream. */
    static final class Source {
        private final ShardId shard;
        private final boolean routed;
        private final ChangeFeed feed;
        private final ChangeCursor cursor;
        private final WatchOutage outage;

        /** The reference is soft, so that a watcher that stalls pins no page. */
        private Optional<CompletableFuture<SoftReference<ChangePage>>> read = Optional.empty();

        Source(ShardId shard, boolean routed, ChangeFeed feed, ChangeCursor cursor) {
            this.shard = shard;
            this.routed = routed;
            this.feed = feed;
            this.cursor = cursor;
            this.outage = new WatchOutage(System::nanoTime, feed::answeredNanos);
        }

        private CompletableFuture<SoftReference<ChangePage>> ask() {
            if (read.isEmpty()) {
                outage.asked();
                read = Optional.of(feed.after(cursor.position()).thenApply(SoftReference::new));
            }
            return read.orElseThrow();
        }

        /** Returns the page that has arrived, if any, and throws if the stream must end. */
        private Optional<ChangePage> poll() {
            CompletableFuture<SoftReference<ChangePage>> answer = ask();
            if (answer.isDone()) {
                read = Optional.empty();
                try {
                    Optional<ChangePage> page =
                            Optional.ofNullable(answer.join().get());
                    page.ifPresent(arrived -> outage.received());
                    return page;
                } catch (CompletionException e) {
                    tolerate(e);
                }
            }
            if (outage.nanosLeft() <= 0) {
                throw new HttpProblem(
                        503,
                        "NO_ANSWER",
                        "this node has not reached a majority of shard " + shard + " for "
                                + WatchOutage.LIMIT.toSeconds() + " s; resume at another node");
            }
            return Optional.empty();
        }

        /** A shard in a route is a standby while a split is undecided. The watcher waits to learn whether it must start over. */
        private void tolerate(CompletionException failure) {
            if (!(failure.getCause() instanceof AdminException named
                    && (Attempts.mayPass(named)
                            || routed && named.kind() == AdminError.STANDBY && outage.nanosLeft() > 0))) {
                throw failure;
            }
            read = Optional.of(new CompletableFuture<SoftReference<ChangePage>>()
                    .completeOnTimeout(new SoftReference<>(null), RETRY_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    private final List<Source> sources;
    private final String idEnding;
    private final HttpStream out;
    private final Runnable check;
    private final Executor executor;

    /** The number of events after which it ends. */
    private long remaining;

    /** The source that was served last. While its event is incomplete, no other is served. */
    private int turn;

    private long sentNanos;

    /** @param check runs before each step, and throws if the stream may not go on */
    ChangeStream(List<Source> sources, String idEnding, long limit, HttpStream out, Runnable check, Executor executor) {
        this.sources = List.copyOf(sources);
        this.idEnding = idEnding;
        this.remaining = limit;
        this.out = out;
        this.check = check;
        this.executor = executor;
    }

    void start() {
        send(position());
    }

    static HttpProblem problem(Throwable failure) {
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

    /** Returns the id of the stream when one source has reached a position. */
    private String id(Source moved, ChangePosition position) {
        return sources.size() == 1
                ? position + idEnding
                : sources.stream()
                        .map(source -> (source == moved ? position : source.cursor.position()).toString())
                        .collect(Collectors.joining(ID_SEPARATOR, "", idEnding));
    }

    /** This event keeps the id of a watcher current while none of its keys change. */
    private Bytes position() {
        Source source = sources.get(turn);
        ChangePosition position = source.cursor.position();
        return Bytes.utf8(
                "event: position\nid: " + id(source, position) + "\ndata: {\"version\":" + position.lsn() + "}\n\n");
    }

    private boolean isBetweenEvents() {
        return sources.get(turn).cursor.isBetweenEvents();
    }

    private void send(Bytes chunk) {
        sentNanos = System.nanoTime();
        out.write(chunk).thenRun(this::read);
    }

    private void read() {
        if (remaining == 0) {
            out.close();
            return;
        }
        List<Source> wanted = isBetweenEvents() ? sources : List.of(sources.get(turn));
        CompletableFuture<?>[] reads = wanted.stream().map(Source::ask).toArray(CompletableFuture<?>[]::new);
        long waitNanos =
                wanted.stream().mapToLong(source -> source.outage.nanosLeft()).reduce(HEARTBEAT_NANOS, Math::min);
        CompletableFuture.anyOf(reads)
                .orTimeout(Math.max(0, waitNanos), TimeUnit.NANOSECONDS)
                .handleAsync((any, seenByPoll) -> chunk(), executor)
                .thenAcceptAsync(this::deliver, executor)
                .exceptionally(failure -> {
                    end(problem(failure));
                    return null;
                });
    }

    /** Serves the sources in turn, so that a busy shard hides neither the changes nor the failure of another. */
    private Bytes chunk() {
        check.run();
        ByteArrayOutputStream chunk = new ByteArrayOutputStream();
        for (int i = 0; i < sources.size() && chunk.size() == 0; i++) {
            if (isBetweenEvents()) {
                turn = (turn + 1) % sources.size();
            }
            Source source = sources.get(turn);
            ChangeCursor cursor = source.cursor;
            long before = cursor.events();
            Optional<ChangePage> page = source.poll();
            while (page.isPresent() && cursor.take(page.get(), chunk, before + remaining, at -> id(source, at))) {
                page = source.feed.cached(cursor.position());
            }
            remaining -= cursor.events() - before;
        }
        return Bytes.wrap(chunk.toByteArray());
    }

    private void deliver(Bytes chunk) {
        if (!chunk.isEmpty()) {
            send(chunk);
        } else if (isBetweenEvents() && System.nanoTime() - sentNanos >= HEARTBEAT_NANOS) {
            send(position());
        } else {
            read();
        }
    }

    /** A client discards an event that breaks off, and learns the reason when it reconnects. */
    private void end(HttpProblem problem) {
        if (isBetweenEvents()) {
            out.write(Bytes.utf8(EventText.end(problem)));
        }
        out.close();
    }
}
