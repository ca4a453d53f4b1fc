package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RouteTableTest {
    private static final ShardId NAME = new ShardId("users");
    private static final Optional<Route> OLD = Optional.of(new HashRing(List.of(new ShardId("a"))));
    private static final Optional<Route> NEW = Optional.of(new HashRing(List.of(new ShardId("b"))));

    private final List<CompletableFuture<Optional<Route>>> reads = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final RouteTable table = new RouteTable(
            name -> {
                reads.add(new CompletableFuture<>());
                return reads.get(reads.size() - 1);
            },
            nanos::get);

    @BeforeEach
    void learnTheRoute() {
        table.fresh(NAME);
        reads.get(0).complete(OLD);
    }

    @Test
    void requestsInSteadyUseNeverWaitAndShareOneRead() {
        assertThat(table.recent(NAME)).isCompletedWithValue(OLD);
        assertThat(reads).hasSize(1);
        nanos.set(RemoteShards.REFRESH_NANOS);
        assertThat(table.recent(NAME)).isCompletedWithValue(OLD);
        assertThat(table.recent(NAME)).isCompletedWithValue(OLD);
        assertThat(reads).hasSize(2);
        reads.get(1).complete(NEW);
        assertThat(table.recent(NAME)).isCompletedWithValue(NEW);
    }

    @Test
    void theKnownRouteServesWhileTheMetadataFailsAndEndsWhenItIsRemoved() {
        nanos.set(RemoteShards.VALID_NANOS);
        CompletableFuture<Optional<Route>> waiting = table.recent(NAME);
        reads.get(1).completeExceptionally(ClusterGateway.notServing());
        assertThat(waiting.join()).isEqualTo(OLD);
        nanos.addAndGet(RemoteShards.VALID_NANOS);
        assertThat(table.recent(NAME)).isCompletedWithValue(OLD);
        reads.get(2).complete(Optional.empty());
        assertThat(table.recent(NAME)).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aRequestThatWaitsForASplitGoesOnWithoutTheMetadata() {
        CompletableFuture<Optional<Route>> waiting = table.freshOrKnown(NAME);
        reads.get(1).completeExceptionally(ClusterGateway.notServing());
        assertThat(waiting).isCompletedWithValue(OLD);
    }

    @Test
    void aFreshRouteIsNeverThatOfAnEarlierRead() {
        table.fresh(NAME);
        CompletableFuture<Optional<Route>> later = table.fresh(NAME);
        reads.get(1).complete(OLD);
        reads.get(2).complete(NEW);
        assertThat(later).isCompletedWithValue(NEW);
    }
}
