package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.resource.HeapShares;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamPlacesTest {
    private static final int SMALL = 13 << 10;

    private static List<Runnable> open(StreamPlaces places, String caller, int streams, int bytes) {
        return Stream.generate(() -> places.enter(caller, false, bytes))
                .limit(streams)
                .toList();
    }

    @Test
    void oneCallerGetsThousandsOfStreamsAndLocksOutNoOther() {
        StreamPlaces places = new StreamPlaces(new HeapShares(384 << 20));
        List<Runnable> backend = open(places, "backend", 4096, SMALL);

        assertThatThrownBy(() -> places.enter("backend", false, SMALL)).hasMessageContaining("has 4096 open streams");
        assertThat(places.refusesAny()).isTrue();
        assertThat(open(places, "other", 800, SMALL)).hasSize(800);

        backend.forEach(Runnable::run);

        assertThat(places.refusesAny()).isFalse();
    }

    @Test
    void aSmallHeapAdmitsFewerStreamsWithLargeRequests() {
        StreamPlaces places = new StreamPlaces(new HeapShares(64 << 20));

        assertThatThrownBy(() -> open(places, "backend", 300, 64 << 10))
                .hasMessageContaining("has 204 open streams, which is its share of the node's 16 MiB");
        assertThat(open(places, "other", 100, SMALL)).hasSize(100);
    }

    @Test
    void aUserHasAFewStreamsAndLeavesTheRestToOthers() {
        StreamPlaces places = new StreamPlaces(new HeapShares(1L << 30));
        List<Runnable> open = Stream.generate(() -> places.enter("user ann", true, SMALL))
                .limit(StreamPlaces.MAX_PER_USER)
                .toList();

        assertThatThrownBy(() -> places.enter("user ann", true, SMALL)).hasMessageContaining("128 open streams");
        places.enter("user bob", true, SMALL);
        open.getFirst().run();
        places.enter("user ann", true, SMALL);
    }
}
