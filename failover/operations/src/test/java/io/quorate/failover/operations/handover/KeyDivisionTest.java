package io.quorate.failover.operations.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeyShare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyDivisionTest {
    private static final ShardId OLD = new ShardId("s");
    private static final List<ShardId> HALVES = ring("ab").arcs();
    private static final Route RANGES = new KeyRanges(List.of(
            new KeyRanges.Range("", "2", OLD),
            new KeyRanges.Range("2", "4", new ShardId("t")),
            new KeyRanges.Range("4", "8", OLD)));

    private static HashRing ring(String owners) {
        return new HashRing(Stream.of(owners.split("")).map(ShardId::new).toList());
    }

    private static void checkKeysAndTimersAgree(Route division, Route before) {
        Route after = KeyDivision.apply(division, OLD, before);
        KeyShare first = Inheritance.decode(
                        new Inheritance(List.of(), Optional.of(new KeyShare(division, HALVES.get(0)))).encode())
                .timers()
                .orElseThrow();
        assertThat(before.moves(after)).isEqualTo(Map.of(OLD, Set.copyOf(HALVES)));
        for (int i = 0; i < 200; i++) {
            Bytes key = Bytes.utf8(Integer.toString(i));
            assertThat(after.shardOf(key.toArray()))
                    .isEqualTo(before.shardOf(key.toArray())
                            .map(owner -> owner.equals(OLD) ? HALVES.get(first.owns(key) ? 0 : 1) : owner));
        }
    }

    @Test
    void onlyTheShardsKeysMoveAndEachGoesWhereItsTimerFires() {
        for (String owners : List.of("s", "st", "tsu", "sts", "sstsu")) {
            checkKeysAndTimersAgree(KeyDivision.of(OLD, List.of(ring(owners)), HALVES, Optional.empty()), ring(owners));
        }
        for (String boundary : List.of("1", "2", "3", "4", "0x35")) {
            checkKeysAndTimersAgree(KeyDivision.of(OLD, List.of(RANGES), HALVES, Optional.of(boundary)), RANGES);
        }
    }

    @Test
    void aRingMayHaveGrownSinceThePlanAndGrowsNoMoreThanItMust() {
        checkKeysAndTimersAgree(KeyDivision.of(OLD, List.of(ring("st")), HALVES, Optional.empty()), ring("sssuvw"));
        assertThat(KeyDivision.apply(
                        KeyDivision.of(OLD, List.of(ring("sts")), HALVES, Optional.empty()), OLD, ring("sts")))
                .isEqualTo(ring("atb"));
    }

    @Test
    void whatCannotBeDividedIsRefused() {
        assertThatThrownBy(() -> KeyDivision.of(OLD, List.of(RANGES), HALVES, Optional.of("8")))
                .hasMessageContaining("no keys");
        assertThatThrownBy(() -> KeyDivision.of(OLD, List.of(RANGES), HALVES, Optional.of("0xz")))
                .hasMessageContaining("hexadecimal");
        assertThatThrownBy(() -> KeyDivision.of(OLD, List.of(RANGES), HALVES, Optional.empty()))
                .hasMessageContaining("needs --at");
        assertThatThrownBy(() -> KeyDivision.of(OLD, List.of(ring("s")), HALVES, Optional.of("5")))
                .hasMessageContaining("without --at");
        assertThatThrownBy(() -> KeyDivision.of(OLD, List.of(RANGES, ring("s")), HALVES, Optional.of("5")))
                .hasMessageContaining("both");
    }
}
