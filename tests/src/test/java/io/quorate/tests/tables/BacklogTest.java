package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Inspectable.Backlog;
import io.quorate.tables.TableClient;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Library.Announce;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BacklogTest {
    private final ShardDriver shard = ShardDriver.of(Library::new);
    private final TableClient library = TableClient.of(Library.SCHEMA, shard.route());

    @AfterEach
    void close() {
        shard.close();
    }

    private static Backlog backlog(ShardDriver shard) {
        return Reserved.Pending.CODEC
                .decode(shard.query(new Reserved.CountEvents().encode()))
                .backlogs()
                .get(0);
    }

    private Optional<Long> ageSeconds() {
        return backlog(shard).ageSeconds(shard.now().toEpochMilli());
    }

    @Test
    void aBacklogHasTheAgeOfItsOldestEventWhicheverKeyThatHas() {
        assertThat(backlog(shard)).isEqualTo(new Backlog("notices", 0, false, Optional.empty(), 0, 0));
        library.call(new Announce("z", List.of("one", "two")));
        shard.advanceTime(Duration.ofSeconds(70));
        library.call(new Announce("a", List.of("three")));
        shard.advanceTime(Duration.ofSeconds(30));

        assertThat(backlog(shard).events()).isEqualTo(3);
        assertThat(ageSeconds()).contains(100L);

        library.deliver(Library.NOTICES, event -> {});
        library.call(new Announce("a", List.of("four")));
        assertThat(ageSeconds()).contains(0L);
    }

    @Test
    void anAgeIsNeverOverstatedAfterMoreEventsThanAReplicaRemembers() {
        for (int second = 0; second < 1100; second++) {
            library.call(new Announce("a", List.of("tick")));
            if (second == 0) {
                library.deliver(Library.NOTICES, event -> {});
            }
            shard.advanceTime(Duration.ofSeconds(1));
        }

        assertThat(ageSeconds().orElseThrow()).isBetween(1097L, 1099L);
        shard.restart();
        assertThat(backlog(shard)).isEqualTo(new Backlog("notices", 1099, false, Optional.empty(), 0, 0));
    }

    @Test
    void aHalfCountsOnlyItsOwnEvents() {
        library.call(new Announce("a", List.of("one", "two")));
        library.call(new Announce("z", List.of("three")));
        shard.deferTrims();

        assertThat(shard.splitAt("m"))
                .extracting(half -> backlog(half).events())
                .containsExactly(2L, 1L);
    }
}
