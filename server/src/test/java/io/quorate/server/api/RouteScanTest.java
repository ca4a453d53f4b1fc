package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.KeyRanges.Range;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RouteScanTest {
    private static final ShardId A = new ShardId("a");
    private static final ShardId B = new ShardId("b");
    private static final Route RANGES =
            new KeyRanges(List.of(new Range("", "2", A), new Range("2", "35", B), new Range("4", "", A)));
    private static final List<Bytes> KEYS =
            IntStream.range(10, 60).mapToObj(key -> Bytes.utf8("" + key)).toList();

    /** Every shard has every key, with its own name as the value, and ends a page after seven of them. */
    private static CompletableFuture<RouteScan.Page<KvEntry>> read(ShardId shard, KvQuery.Range range) {
        List<Bytes> keys = KEYS.stream()
                .filter(key -> key.compareTo(range.from()) >= 0)
                .filter(key -> range.to().isEmpty() || key.compareTo(range.to().get()) < 0)
                .toList();
        int limit = Math.min(7, range.limit());
        return CompletableFuture.completedFuture(new RouteScan.Page<>(
                keys.stream()
                        .limit(limit)
                        .map(key -> new KvEntry(key, Bytes.utf8(shard.value()), 1))
                        .toList(),
                keys.stream().skip(limit).findFirst()));
    }

    private static List<KvEntry> readAll(Route route, KvQuery.Range range) {
        List<KvEntry> all = new ArrayList<>();
        Optional<Bytes> next = Optional.of(range.from());
        for (int pages = 0; next.isPresent(); pages++) {
            assertThat(pages).isLessThanOrEqualTo(KEYS.size());
            RouteScan.Page<KvEntry> page = RouteScan.ENTRIES
                    .page(route, range.continueAt(next.get()), RouteScanTest::read)
                    .join();
            assertThat(page.rows()).hasSizeLessThanOrEqualTo(range.limit());
            all.addAll(page.rows());
            next = page.next();
        }
        return all;
    }

    @Test
    void thePagesHaveEachRoutedKeyOnceInOrderAndFromItsOwnShard() {
        for (Route route : List.of(RANGES, new HashRing(List.of(A, B, new ShardId("c"))))) {
            for (Bytes prefix : List.of(Bytes.EMPTY, Bytes.utf8("3"), Bytes.utf8("36"))) {
                List<KvEntry> expected = KEYS.stream()
                        .filter(key -> key.startsWith(prefix))
                        .flatMap(key -> route.shardOf(key.toArray()).stream()
                                .map(shard -> new KvEntry(key, Bytes.utf8(shard.value()), 1)))
                        .toList();
                for (int limit : List.of(1, 3, 10, 100)) {
                    assertThat(readAll(route, KvQuery.prefix(prefix).withLimit(limit)))
                            .as("%s, %s, %d", route, prefix, limit)
                            .isEqualTo(expected);
                }
            }
        }
    }

    @Test
    void aPrefixReachesOnlyTheShardsOfItsRanges() {
        assertThat(RouteScan.shardsOf(RANGES, KvQuery.prefix(Bytes.utf8("1")))).containsOnlyKeys(A);
        assertThat(RouteScan.shardsOf(RANGES, KvQuery.prefix(Bytes.utf8("3")))).containsOnlyKeys(B);
        assertThat(RouteScan.shardsOf(RANGES, KvQuery.prefix(Bytes.utf8("36")))).isEmpty();
    }

    @Test
    void theFingerprintOfGapsChangesWithThemAndIsAbsentWithout() {
        Route narrower = new KeyRanges(List.of(new Range("", "2", A), new Range("2", "37", B), new Range("4", "", A)));
        KvQuery.Range all = KvQuery.prefix(Bytes.EMPTY);
        assertThat(RouteScan.gaps(RANGES, all)).isPresent().isNotEqualTo(RouteScan.gaps(narrower, all));
        assertThat(RouteScan.gaps(RANGES, KvQuery.prefix(Bytes.utf8("2")))).isEmpty();
        assertThat(RouteScan.gaps(new HashRing(List.of(A)), all)).isEmpty();
    }

    @Test
    void aNewRangeChangesTheRouteOnlyForItsKeys() {
        Route wider = new KeyRanges(List.of(new Range("", "2", A), new Range("2", "4", B), new Range("4", "", A)));
        assertThat(RouteScan.agree(RANGES, wider, KvQuery.prefix(Bytes.utf8("2"))))
                .isTrue();
        assertThat(RouteScan.agree(RANGES, wider, KvQuery.prefix(Bytes.utf8("3"))))
                .isFalse();
        assertThat(RouteScan.agree(new HashRing(List.of(A)), new HashRing(List.of(A, B)), KvQuery.prefix(Bytes.EMPTY)))
                .isFalse();
    }
}
