package io.quorate.statemachine.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvEntry;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RouteCacheTest {
    private static final String NAME = "users";
    private static final Route OLD = new HashRing(List.of(new ShardId("a")));
    private static final Route NEW = new HashRing(List.of(new ShardId("b")));
    private static final RuntimeException DOWN = new ReadUnavailableException(RejectReason.DEADLINE, "no leader");

    /** The reads that have begun. Each waits for the test's answer. */
    private final BlockingQueue<CompletableFuture<List<KvEntry>>> reads = new LinkedBlockingQueue<>();

    private final AtomicLong nanos = new AtomicLong();

    /** The time that passes with each look at the clock. */
    private final AtomicLong tick = new AtomicLong();

    private final ThreadOwner threads = new ThreadOwner();
    private final RouteCache cache =
            new RouteCache(this::read, threads, "routes", Runnable::run, () -> nanos.getAndAdd(tick.get()));

    private List<KvEntry> read() {
        CompletableFuture<List<KvEntry>> answer = new CompletableFuture<>();
        reads.add(answer);
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    private static List<KvEntry> stored(Route route) {
        Bytes json = Bytes.utf8(RouteJson.write(route).toString());
        return List.of(new KvEntry(Bytes.utf8(RouteJson.PREFIX + NAME), json, route == OLD ? 1 : 2));
    }

    private KnownRoute known() {
        return cache.known().get(NAME);
    }

    @BeforeEach
    void learnTheRoute() {
        cache.learn(stored(OLD), 0);
    }

    @AfterEach
    void noFurtherReadHasBegun() {
        assertThat(threads.stopAndAwait()).isEmpty();
        assertThat(reads).isEmpty();
    }

    @Test
    void requestsInSteadyUseNeverWaitAndShareOneRead() throws InterruptedException {
        KnownRoute old = known();
        assertThat(cache.recent(NAME)).isCompletedWithValue(old);
        nanos.set(RouteCache.REFRESH_NANOS);
        assertThat(cache.recent(NAME)).isCompletedWithValue(old);
        assertThat(cache.recent(NAME)).isCompletedWithValue(old);
        CompletableFuture<RouteReading> running = cache.notOlderThan(1);
        reads.take().complete(stored(NEW));
        assertThat(running.join().byShard()).containsOnlyKeys(new ShardId("b"));
        assertThat(cache.recent(NAME).getNow(old).route()).contains(NEW);
    }

    @Test
    void aDamagedRecordFailsTheReadingButHoldsUpNoOtherRoute() throws InterruptedException {
        for (String damaged : List.of("{\"hash\": [", "{\"hash\": [\"not a name\"]}", "{}")) {
            CompletableFuture<RouteReading> running = cache.fresh();
            KvEntry other = new KvEntry(Bytes.utf8(RouteJson.PREFIX + "other"), Bytes.utf8(damaged), 7);
            reads.take().complete(List.of(other, stored(NEW).getFirst()));

            assertThat(running.join().routes()).isEqualTo(Map.of(NAME, NEW));
            assertThat(running.join().failure().orElseThrow()).hasMessageContaining("route 'other' is damaged");
            assertThat(running.join().askedNanos()).hasValue(0);
        }
    }

    @Test
    void aNameThatIsNoRouteCausesNoRead() {
        nanos.set(RouteCache.VALID_NANOS);
        assertThat(cache.recent("a")).isCompletedWithValue(KnownRoute.NONE);
    }

    @Test
    void theKnownRouteServesWhileTheMetadataFailsAndEndsWhenItIsRemoved() throws InterruptedException {
        KnownRoute old = known();
        nanos.set(RouteCache.VALID_NANOS);
        CompletableFuture<RouteReading> failing = cache.notOlderThan(1);
        CompletableFuture<KnownRoute> waiting = cache.recent(NAME);
        reads.take().completeExceptionally(DOWN);
        assertThat(waiting.join()).isEqualTo(old);
        assertThat(failing.join().failure()).contains(DOWN);
        nanos.addAndGet(RouteCache.VALID_NANOS);
        assertThat(cache.recent(NAME)).isCompletedWithValue(old);
        CompletableFuture<RouteReading> running = cache.notOlderThan(1);
        reads.take().complete(List.of());
        running.join();
        assertThat(cache.recent(NAME)).isCompletedWithValue(KnownRoute.NONE);
    }

    @Test
    void onlyOneRequestWaitsForMetadataThatHangs() throws InterruptedException {
        KnownRoute old = known();
        nanos.set(RouteCache.VALID_NANOS);
        assertThat(cache.recent(NAME).join()).isEqualTo(old);
        assertThat(cache.recent(NAME)).isCompletedWithValue(old);
        reads.take().complete(stored(OLD));
    }

    @Test
    void aFreshRouteIsNeverThatOfAnEarlierRead() throws InterruptedException {
        cache.fresh();
        CompletableFuture<List<KvEntry>> earlier = reads.take();
        CompletableFuture<RouteReading> later = cache.fresh();
        earlier.complete(stored(OLD));
        reads.take().complete(stored(NEW));
        assertThat(later.join().get(NAME).route()).contains(NEW);
    }

    @Test
    void aRefusedRequestOutlastsAFailedReadAndIsSentOnlyByAnotherRoute() throws InterruptedException {
        List<Route> attempts = new ArrayList<>();
        CompletableFuture<Route> answer = request(attempts::add, false).send(known());
        reads.take().completeExceptionally(DOWN);
        reads.take().complete(stored(OLD));
        reads.take().complete(stored(NEW));
        assertThat(answer.join()).isEqualTo(NEW);
        assertThat(attempts).containsExactly(OLD, NEW);
    }

    /** A tick of a whole poll stands for a thread that pauses while it prepares its wait. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRequestThatRepeatsOnTheSameRouteGoesOnWithoutTheMetadata(int pollsInATick) throws InterruptedException {
        tick.set(pollsInATick * RouteCache.POLL_NANOS);
        List<Route> attempts = new CopyOnWriteArrayList<>();
        Consumer<Route> expireAtTheSecond = route -> {
            attempts.add(route);
            if (attempts.size() == 2) {
                nanos.set(TimeUnit.DAYS.toNanos(1));
            }
        };
        CompletableFuture<Route> answer = request(expireAtTheSecond, true).send(known());
        CompletableFuture<List<KvEntry>> hanging = reads.take();
        assertThat(answer).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(OLD);
        assertThat(attempts).containsExactly(OLD, OLD);
        hanging.complete(stored(OLD));
    }

    @Test
    void stoppingTheThreadsAnswersWaitingRequestsWithTheirRefusal() throws InterruptedException {
        CompletableFuture<Route> waiting = request(_ -> {}, false).send(known());
        threads.stop();
        reads.take().complete(stored(OLD));
        assertThat(waiting).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(OLD);
        assertThat(request(_ -> {}, true).send(known())).isCompletedWithValue(OLD);
    }

    /** Its answer is the route of its last attempt. The old route leads to a shard that is handing over. */
    private RoutedRequest<Route> request(Consumer<Route> attempts, boolean repeats) {
        return new RoutedRequest<>(cache, NAME, TimeUnit.DAYS.toNanos(1)) {
            @Override
            protected CompletableFuture<Route> attempt(KnownRoute route) {
                attempts.accept(route.route().orElseThrow());
                return CompletableFuture.completedFuture(route.route().orElseThrow());
            }

            @Override
            protected RouteRetry judge(KnownRoute route, Route value, Throwable failure) {
                return value.equals(OLD) ? RouteRetry.AFTER_HAND_OVER : RouteRetry.NONE;
            }

            @Override
            protected boolean repeatsOnSameRoute() {
                return repeats;
            }
        };
    }
}
