package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.KeysCommand.Operation;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShippedEntries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What replicas make of the keys of a split. */
class HalfKeysTest extends KvReplicas {
    @Test
    void aHalfRefusesTheOtherHalfsKeysAlsoAfterARestoreAndARecovery() {
        Replica low = primary("a", "z").half(AT_M, LOW);
        Replica recovered = low.copy().promoted(NOON.plusSeconds(1));
        recovered.machine.continueIn(UUID.randomUUID(), 1, 99, Optional.of(NOON.plusSeconds(2)));
        Bytes foreign = Bytes.utf8("z");
        for (Replica half : List.of(low, recovered.restart())) {
            Lsn before = half.last();
            assertRefused(half.commit(put("m")), HIGH);
            assertRefused(half.commit(KvCommand.delete(foreign)), HIGH);
            assertRefused(
                    half.commit(KvCommand.transaction()
                            .put(KEY, KEY)
                            .delete(foreign)
                            .build()),
                    HIGH);
            assertRefused(
                    half.commit(KvCommand.transaction()
                            .ifPresent(foreign)
                            .put(KEY, KEY)
                            .build()),
                    HIGH);
            assertThat(half.last()).isEqualTo(before);
            assertThatThrownBy(() -> half.get(foreign))
                    .isInstanceOfSatisfying(
                            ReadUnavailableException.class,
                            e -> assertThat(e.owner()).contains(HIGH));
            assertThat(half.commit(put("l"))).isInstanceOf(Committed.class);
            assertThat(half.scan(KvQuery.prefix(Bytes.EMPTY))).containsExactly("a", "l");
        }
    }

    @Test
    void aRepeatFromBeforeTheSplitKeepsItsAnswerAndAMirrorKeepsItsPosition() {
        Replica whole = primary(".quorate/subscriptions/m", "a");
        LogRecord once =
                LogRecord.sessionless(EntryKind.USER, put("b").encode()).keyedBy(new IdempotencyKey("once"));
        AppendOutcome first = whole.commit(once);
        Replica high = whole.half(AT_M, HIGH);
        high.change(Operation.DROP);
        assertThat(high.commit(once)).isEqualTo(first);
        assertThat(high.rows()).containsExactly(".quorate/subscriptions/m");
        assertThat(high.commit(put(".quorate/subscriptions/m"))).isInstanceOf(Committed.class);
    }

    @Test
    void afterTwoSplitsEachKeyIsInExactlyOneShard() {
        String[] keys = IntStream.range(0, 78)
                .mapToObj(i -> (char) ('a' + i % 26) + "" + i)
                .toArray(String[]::new);
        ShardId first = new ShardId("first");
        ShardId second = new ShardId("second");
        for (List<Route> divisions : List.of(
                List.of(AT_M, ranges("f", first, second)),
                List.<Route>of(RING, new HashRing(List.of(first, second, first, first))))) {
            Replica whole = primary(keys);
            Replica low = whole.half(divisions.get(0), LOW);
            List<String> shown = new ArrayList<>();
            for (Replica part : List.of(
                    whole.half(divisions.get(0), HIGH),
                    low.half(divisions.get(1), first),
                    low.half(divisions.get(1), second))) {
                List<String> own = part.scan(KvQuery.prefix(Bytes.EMPTY));
                assertThat(part.scan(KvQuery.range(Bytes.utf8("e"), Bytes.utf8("p"))))
                        .isEqualTo(own.stream()
                                .filter(key -> key.matches("[e-o].*"))
                                .toList());
                part.change(Operation.DROP);
                assertThat(part.rows()).isNotEmpty().isEqualTo(own);
                shown.addAll(own);
            }
            assertThat(shown).containsExactlyInAnyOrder(keys);
        }
    }

    @Test
    void keysAreDroppedOnlyOnRequestInBoundedStepsAndEquallyOnAStandby() {
        Replica whole = primary("a");
        KvCommand.TransactionBuilder many = KvCommand.transaction();
        IntStream.range(0, 2500).forEach(i -> many.put(Bytes.utf8("z" + i), KEY));
        whole.commit(many.put(Bytes.utf8("z"), KEY, Duration.ofHours(1)).build());
        Replica low = whole.half(AT_M, LOW);
        Replica standby = low.copy();
        low.change(Operation.CONTINUE);
        assertThat(low.rows()).hasSize(2502);

        low.change(Operation.DROP);
        assertThat(low.rows()).hasSize(2502 - 1023);
        low.restart().change(Operation.CONTINUE);
        assertThat(low.rows()).hasSize(2502 - 1023 - 1024);
        low.change(Operation.CONTINUE);
        low.shipTo(standby);
        for (Replica replica : List.of(low, standby)) {
            assertThat(replica.rows()).containsExactly("a");
            assertThat(replica.machine.ownedKeys().stage()).isEqualTo(OwnedKeys.Stage.DROPPED);
            assertThat(replica.machine.timers().pending()).isZero();
        }
    }

    @Test
    void aSecondSplitStopsTheDropThatItsHalvesInherit() {
        Replica whole = primary("g");
        KvCommand.TransactionBuilder many = KvCommand.transaction();
        IntStream.range(0, 1500).forEach(i -> many.put(Bytes.utf8("a" + i), KEY));
        whole.commit(many.build());
        Replica high = whole.half(ranges("b", LOW, HIGH), HIGH);
        high.change(Operation.DROP);
        Replica top = high.half(AT_M, HIGH);
        top.change(Operation.CONTINUE);
        assertThat(top.rows()).contains("g");
    }

    @Test
    void newRoutesNeverShowTheOldValuesOfAnotherShard() {
        Replica low = primary("a", "n", "z").half(AT_M, LOW);
        LogRecord wider = new KeysCommand(
                        Operation.ASSIGN, Optional.of(new OwnedKeys.Rule(LOW, List.of(AT_M, ranges("p", LOW, HIGH)))))
                .record();
        assertThat(((Committed) low.commit(wider)).result().refused()).isTrue();
        low.change(Operation.DROP);
        low.commit(wider);
        assertThat(low.get(Bytes.utf8("n"))).isEmpty();
        assertRefused(low.commit(put("z")), HIGH);
        low.change(Operation.ACCEPT_ALL);
        assertThat(low.restart().commit(put("z"))).isInstanceOf(Committed.class);
    }

    @Test
    void prefixesAndRoutesAreJudgedByAllTheirKeys() {
        OwnedKeys high = OwnedKeys.ALL.narrowedBy(new OwnedKeys.Rule(HIGH, List.of(ranges("mm", LOW, HIGH))));
        assertThat(high.otherOwnerOfPrefix(Bytes.utf8("ma"))).contains(LOW);
        assertThat(high.otherOwnerOfPrefix(Bytes.utf8("m"))).isEmpty();
        assertThat(high.otherOwnerOfPrefix(Bytes.EMPTY)).isEmpty();
        ShardId copy = new ShardId("copy");
        assertThat(high.ownsAllOf(ranges("n", LOW, copy), copy)).isTrue();
        assertThat(high.ownsAllOf(AT_M, HIGH)).isFalse();
        assertThat(high.ownsAllOf(RING, HIGH)).isFalse();
    }

    @Test
    void formatsStayAsTheyWereWritten() {
        String rule = "066c6f77" + "02" + "04066c6f770868696768" + "01" + "040002";
        String clock = "0006ba20a332d000";
        Replica half = primary("a").half(RING, LOW);
        assertThat(hex(inheritance(RING, LOW).encode())).isEqualTo("020000" + "01" + rule + "01" + clock + "00");
        assertThat(hex(half.store.view(Keyspace.SYSTEM).get(Bytes.utf8("keys1")).orElseThrow()))
                .isEqualTo("010002" + rule);
        String steps = "02" + "0000000000000001" + clock + "00";
        assertThat(hex(half.store
                        .view(Keyspace.SYSTEM)
                        .get(Bytes.utf8("numbering1"))
                        .orElseThrow()))
                .isEqualTo("01" + steps);
        assertThat(hex(new ShippedEntries(
                                half.machine.standing().history(),
                                0,
                                List.of(),
                                Set.of(),
                                half.machine.numbering().steps())
                        .encode(Compression.NONE)))
                .startsWith("02")
                .endsWith("0000" + steps);
        assertThat(hex(new KeysCommand(Operation.ASSIGN, Optional.of(new OwnedKeys.Rule(LOW, List.of(AT_M)))).encode()))
                .isEqualTo(
                        "010201" + "066c6f77" + "02" + "04066c6f770868696768" + "00" + "04" + "00026d00" + "026d0002");
    }
}
