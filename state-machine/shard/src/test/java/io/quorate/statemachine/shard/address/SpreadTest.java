package io.quorate.statemachine.shard.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.retry.Backoff;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Rounds whose calls end only when the test ends them. */
class SpreadTest {
    private static final Set<String> PEERS = new TreeSet<>(Set.of("a", "b"));

    private final Spread<String> spread = new Spread<>(new Backoff(4, 4), Spread.NO_REFRESH);
    private final Map<String, CompletableFuture<Boolean>> calls = new HashMap<>();

    /** Returns the peers that the round has called. */
    private List<String> round(long now, long revision) {
        List<String> called = new ArrayList<>();
        spread.round(now, PEERS, revision, peer -> {
            called.add(peer);
            calls.put(peer, new CompletableFuture<>());
            return calls.get(peer);
        });
        return called;
    }

    @Test
    void aPeerThatHangsDelaysNoOtherAndGetsTheChangeThatItMissed() {
        assertThat(round(0, 0)).containsExactly("a", "b");
        calls.get("b").complete(true);

        assertThat(round(1, 1)).containsExactly("b");

        calls.get("a").complete(true);
        assertThat(round(2, 1)).containsExactly("a");
    }

    @Test
    void onlyAPeerThatHasNotConfirmedIsCalledAgainAfterThePause() {
        round(-10, 0);
        calls.get("a").complete(true);
        calls.get("b").completeExceptionally(new IOException("unreachable"));

        assertThat(round(-7, 0)).isEmpty();
        assertThat(round(-6, 0)).containsExactly("b");
        assertThat(round(1_000_000, 0)).isEmpty();
    }

    @Test
    void aChangeEndsThePause() {
        round(0, 0);
        calls.values().forEach(call -> call.complete(false));

        assertThat(round(0, 1)).containsExactly("a", "b");
    }

    @Test
    void aRepetitionOutlastsTheConfirmationOfACallUnderWay() {
        round(0, 0);
        spread.repeat("a");
        calls.values().forEach(call -> call.complete(true));

        assertThat(round(0, 0)).containsExactly("a");
    }

    @Test
    void aCallThatCannotBeginDelaysNoOtherAndIsTriedAgain() {
        spread.round(0, PEERS, 0, peer -> {
            if (peer.equals("a")) {
                throw new IllegalArgumentException("the message is too large");
            }
            return CompletableFuture.completedFuture(true);
        });

        assertThat(round(4, 0)).containsExactly("a");
    }
}
