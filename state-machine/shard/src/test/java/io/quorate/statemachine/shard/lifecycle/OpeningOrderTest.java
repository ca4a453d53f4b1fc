package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpeningOrderTest {
    @Test
    void aWantedShardOpensFirstAndNoneIsExpectedAfterTheStart() throws IOException {
        OpeningOrder order = new OpeningOrder();
        List<String> opened = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            order.expect(new ShardId(name));
            order.add(new ShardId(name), () -> opened.add(name));
        }

        assertThat(order.want(new ShardId("c"))).isTrue();
        assertThat(order.want(new ShardId("absent"))).isFalse();
        order.openAll(Thread::new, 1);

        assertThat(opened).containsExactly("c", "a", "b");
        assertThat(order.want(new ShardId("c"))).isFalse();
    }
}
