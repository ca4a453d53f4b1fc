package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.KeyRanges.Range;
import io.quorate.topology.route.Route;
import io.quorate.wal.ship.OwnedKeys.Rule;
import io.quorate.wal.ship.OwnedKeys.Stage;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MissingRuleTest {
    private static final ShardId A = new ShardId("a");
    private static final ShardId B = new ShardId("b");
    private static final ShardId C = new ShardId("c");
    private static final Route TWO = new KeyRanges(List.of(new Range("", "m", A), new Range("m", "", B)));
    private static final Route THREE =
            new KeyRanges(List.of(new Range("", "m", A), new Range("m", "t", B), new Range("t", "", C)));

    private static OwnedKeys keys(ShardId shard, Route route) {
        return OwnedKeys.ALL.narrowedBy(new Rule(shard, List.of(route)));
    }

    @Test
    void onlyAShardThatSharesItsRouteNeedsARule() {
        assertThat(OwnedKeys.ALL.missingRule(A, List.of(TWO))).contains(new Rule(A, List.of(TWO)));
        assertThat(OwnedKeys.ALL.missingRule(C, List.of(TWO))).isEmpty();
        assertThat(OwnedKeys.ALL.missingRule(A, List.of(TWO, new HashRing(List.of(A)))))
                .isEmpty();
    }

    @Test
    void aRuleStillSufficesAfterAnotherShardWasSplit() {
        assertThat(keys(A, TWO).missingRule(A, List.of(THREE))).isEmpty();
        assertThat(keys(A, new HashRing(List.of(A, B))).missingRule(A, List.of(new HashRing(List.of(A, A, B, C)))))
                .isEmpty();
    }

    @Test
    void aSplitDoesNotTellAHalfAboutTheShardsThatWereDeclaredBesideItsParent() {
        // This split has given the first half all keys below t.
        Route division = new KeyRanges(List.of(new Range("", "t", B), new Range("t", "", C)));

        assertThat(keys(B, division).missingRule(B, List.of(THREE))).isPresent();
        assertThat(keys(C, division).missingRule(C, List.of(THREE))).isEmpty();
    }

    @Test
    void aShardThatFillsAGapIsUnknownToTheOthers() {
        Route gap = new KeyRanges(List.of(new Range("", "m", A), new Range("m", "t", B)));

        assertThat(keys(A, gap).missingRule(A, List.of(gap))).isEmpty();
        assertThat(keys(A, gap).missingRule(A, List.of(THREE))).isPresent();
    }

    @Test
    void aSplitDoesNotInheritAClaimThatIsStillBeingChecked() {
        Rule split = new Rule(B, List.of(THREE));

        assertThat(keys(A, TWO).at(Stage.CHECKING).narrowedBy(split).rules()).containsExactly(split);
    }

    @Test
    void aClaimKeepsItsBytes() {
        Route ring = new HashRing(List.of(A, B));
        KeysCommand claim = new KeysCommand(KeysCommand.Operation.CLAIM, Optional.of(new Rule(A, List.of(ring))));

        assertThat(HexFormat.of().formatHex(claim.encode().toArray())).isEqualTo("010401026102040261026201040002");
        assertThat(HexFormat.of()
                        .formatHex(keys(A, ring).at(Stage.CHECKING).encode().toArray()))
                .isEqualTo("010302026102040261026201040002");
    }
}
