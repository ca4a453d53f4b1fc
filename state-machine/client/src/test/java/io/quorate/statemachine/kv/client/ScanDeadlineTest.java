package io.quorate.statemachine.kv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A scan of many pages ends by one deadline. */
class ScanDeadlineTest {
    private static final int PAGES = 3;
    private static final KvQuery.Range ALL = KvQuery.prefix(Bytes.utf8("k"));

    private Duration timeout = Duration.ofMinutes(1);
    /** Those that pages were asked for with. */
    private final List<Duration> asked = new ArrayList<>();
    /** What happens before a page is answered. */
    private Runnable before = () -> {};

    private final KvClient kv = KvClient.of((ShardClient) Proxy.newProxyInstance(
            ShardClient.class.getClassLoader(), new Class<?>[] {ShardClient.class}, this::answer));

    private Object answer(Object proxy, Method called, Object[] args) {
        return switch (called.getName()) {
            case "defaultTimeout" -> timeout;
            case "query" -> CompletableFuture.completedFuture(page((Duration) args[args.length - 1]));
            case "queryAndWait" -> page((Duration) args[args.length - 1]);
            default -> throw new AssertionError("not expected: " + called);
        };
    }

    private QueryResult page(Duration wanted) {
        asked.add(wanted);
        before.run();
        Optional<Bytes> next =
                asked.size() % PAGES == 0 ? Optional.empty() : Optional.of(Bytes.utf8("k" + asked.size()));
        return new QueryResult(new Lsn(1), new KvResult.Page(List.of(), next).encode());
    }

    @Test
    void eachPageHasWhatTheOnesBeforeItHaveLeft() {
        kv.scan(ALL, 10);
        kv.scanAsync(ALL, 10).join();
        assertThat(asked).hasSize(2 * PAGES);
        for (List<Duration> scan : List.of(asked.subList(0, PAGES), asked.subList(PAGES, 2 * PAGES))) {
            assertThat(scan.get(1)).isLessThan(scan.get(0));
            assertThat(scan.get(2)).isLessThan(scan.get(1));
        }
    }

    @Test
    void noPageIsAskedForBehindTheDeadline() {
        timeout = Duration.ofMillis(1);
        before = () -> {
            long began = System.nanoTime();
            while (System.nanoTime() - began < timeout.toNanos()) {
                Thread.onSpinWait();
            }
        };
        assertThatThrownBy(() -> kv.scan(ALL, 10))
                .isInstanceOf(ReadUnavailableException.class)
                .hasMessageContaining("0 entries in PT0.001S and is not done");
        assertThatThrownBy(() -> kv.scanAsync(ALL, 10).join()).hasCauseInstanceOf(ReadUnavailableException.class);
        assertThat(asked).as("one page each").hasSize(2);
    }
}
