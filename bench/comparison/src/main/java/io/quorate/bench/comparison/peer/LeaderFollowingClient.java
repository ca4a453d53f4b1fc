package io.quorate.bench.comparison.peer;

import io.quorate.bench.system.KeyValueCluster;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each request straight to the leader. After a failure, all requests wait for one shared search, so that retries do not take
 * CPU time from the election.
 */
final class LeaderFollowingClient<E extends PeerEndpoint> implements KeyValueCluster {
    private static final Logger log = LoggerFactory.getLogger(LeaderFollowingClient.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long POLL_MILLIS = 2;
    private static final long READ_SECONDS = 5;

    private final List<E> servers;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("leader-search"));
    private volatile CompletableFuture<Integer> leader = CompletableFuture.completedFuture(0);

    LeaderFollowingClient(List<E> servers) {
        this.servers = List.copyOf(servers);
    }

    @Override
    public CompletableFuture<Void> put(long key, byte[] value) {
        return call(server -> server.put(key, value));
    }

    @Override
    public CompletableFuture<byte[]> get(long key) {
        return call(server -> server.get(key));
    }

    <T> CompletableFuture<T> call(Function<E, CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(request, result, System.nanoTime() + TIMEOUT.toNanos());
        return result;
    }

    private <T> void attempt(Function<E, CompletableFuture<T>> request, CompletableFuture<T> result, long deadline) {
        CompletableFuture<Integer> tried = leader;
        // A search can outlast the deadline. By then the caller may have repeated the request, and gone on to later
        // ones.
        CompletableFuture<T> answer = tried.thenCompose(server -> System.nanoTime() - deadline > 0
                ? CompletableFuture.failedFuture(
                        new TimeoutException("no leader took the request within " + TIMEOUT.toSeconds() + " s"))
                : request.apply(servers.get(server)));
        answer.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else if (timer.isShutdown() || System.nanoTime() - deadline > 0) {
                result.completeExceptionally(failure);
            } else {
                searchAfter(tried);
                timer.execute(() -> attempt(request, result, deadline));
            }
        });
    }

    /** Starts a search, unless one has been started since the stale one ended. */
    private synchronized CompletableFuture<Integer> searchAfter(CompletableFuture<Integer> stale) {
        if (leader == stale && stale.isDone()) {
            CompletableFuture<Integer> search =
                    new CompletableFuture<Integer>().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            leader = search;
            IntStream.range(0, servers.size()).forEach(server -> timer.execute(() -> poll(server, search)));
        }
        return leader;
    }

    private void poll(int server, CompletableFuture<Integer> search) {
        servers.get(server).confirmLeader().whenComplete((confirmed, failure) -> {
            if (failure == null) {
                search.complete(server);
            } else if (!search.isDone()) {
                timer.schedule(() -> poll(server, search), POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    @Override
    public int leader() {
        try {
            return searchAfter(leader).join();
        } catch (CompletionException timeout) {
            throw new ProcessFailedException("no server became leader within " + TIMEOUT.toSeconds() + " s");
        }
    }

    @Override
    public void transferTo(int server) {
        try {
            servers.get(leader.join())
                    .transferTo(server)
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            log.warn("the transfer failed: {}", e.getMessage());
        }
        leader();
    }

    /** A follower answers a linearizable read only once it has applied what was committed before. */
    @Override
    public boolean hasCaughtUp() {
        return servers.stream()
                .allMatch(server -> server.confirmLeader()
                        .handle((leads, follows) ->
                                server.get(0)) // The first call also ends a pause between reconnections.
                        .thenCompose(read -> read)
                        .orTimeout(READ_SECONDS, TimeUnit.SECONDS)
                        .handle((value, failure) -> failure == null)
                        .join());
    }

    @Override
    public void close() {
        timer.shutdownNow();
        servers.forEach(PeerEndpoint::close);
    }
}
