package io.quorate.statemachine.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RouteOrderTest {
    private static final ShardId WHOLE = new ShardId("whole");
    private static final ShardId HALF = new ShardId("half");

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final RouteOrder order = new RouteOrder(tasks::add);
    private final List<String> sent = new ArrayList<>();

    private RouteOrder.Call call(String key) {
        return order.add(AppendOrder.of(List.of(Bytes.utf8(key))), 1, System.nanoTime() + TimeUnit.HOURS.toNanos(1));
    }

    private CompletableFuture<Boolean> send(RouteOrder.Call call, String name, ShardId shard) {
        return call.send(shard, () -> CompletableFuture.completedFuture(sent.add(name + " to " + shard)));
    }

    private List<String> sentSince() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        List<String> since = List.copyOf(sent);
        sent.clear();
        return since;
    }

    @Test
    void appendsForOneKeyAndShardDoNotWaitForEachOther() {
        send(call("a"), "first", WHOLE);
        send(call("a"), "second", WHOLE);
        assertThat(sent).containsExactly("first to whole", "second to whole");
    }

    @Test
    void anAppendForTheNewShardWaitsForThoseThatTheOldOneHasAndOtherKeysDoNot() {
        RouteOrder.Call first = call("a");
        send(first, "first", WHOLE);
        RouteOrder.Call second = call("a");
        send(second, "second", WHOLE);
        first.refused();
        send(call("a"), "third", HALF);
        send(first, "first", HALF);
        send(call("b"), "other", HALF);
        assertThat(sentSince()).containsExactly("first to whole", "second to whole", "other to half");

        second.refused();
        send(second, "second", HALF);
        assertThat(sentSince()).containsExactly("first to half", "second to half", "third to half");
    }

    @Test
    void aRefusedAppendIsNotSentAgainAfterALaterOneHasTakenEffect() {
        RouteOrder.Call first = call("a");
        send(first, "first", WHOLE);
        RouteOrder.Call second = call("a");
        send(second, "second", WHOLE);
        first.refused();
        CompletableFuture<Boolean> again = send(first, "first", HALF);
        second.end(false);
        assertThat(sentSince()).containsExactly("first to whole", "second to whole");
        assertThatThrownBy(again::join).hasCauseInstanceOf(ReadUnavailableException.class);
    }

    @Test
    void anAppendThatWaitsEndsAtItsOwnDeadline() {
        send(call("a"), "first", WHOLE);
        RouteOrder.Call late = order.add(AppendOrder.of(List.of(Bytes.utf8("a"))), 1, System.nanoTime());
        assertThatThrownBy(send(late, "second", HALF)::join).hasMessageContaining("the deadline passed");
        assertThat(sentSince()).containsExactly("first to whole");
    }
}
