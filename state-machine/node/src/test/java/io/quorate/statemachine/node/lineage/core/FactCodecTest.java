package io.quorate.statemachine.node.lineage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FactCodecTest {
    private static final UUID GROUP = new UUID(0, 7);
    private static final Side SIDE = new Side(new ClusterId(new UUID(0, 1)), new ShardId("s"));

    /** The item, subject, value and example of each fact, with G for the group. They are stored, and must never change. */
    private static final Map<Fact, String> STORED = Map.ofEntries(
            Map.entry(new Fact.Voters(3), "VOTERS||3|"),
            Map.entry(new Fact.Secret(GROUP), "VOTERS|secret/G|1|"),
            Map.entry(new Fact.StripedFiles(true), "FILES||1|"),
            Map.entry(new Fact.OpenLosses(2, "damage"), "LOSSES||2|damage"),
            Map.entry(new Fact.LossesReported(5), "REPORTED||5|"),
            Map.entry(new Fact.RecoveredStandby(GROUP), "RECOVERED_STANDBY|G|1|"),
            Map.entry(new Fact.Returned(5), "RESTORED||5|"),
            Map.entry(new Fact.Descent(2, 3, GROUP), "OF_COPY|2|3|G"),
            Map.entry(new Fact.GivenUp("former-1", 5), "GIVEN_UP|former-1|5|"),
            Map.entry(new Fact.Split(GROUP, 3, OptionalInt.empty()), "SPLIT|G|3|"),
            Map.entry(new Fact.Split(GROUP, 3, OptionalInt.of(2)), "SPLIT|G|3|2"),
            Map.entry(new Fact.Replaced(GROUP, 2, false), "REPLACED|G|2|"),
            Map.entry(new Fact.Replaced(GROUP, 2, true), "REPLACED|G|2|fenceable"),
            Map.entry(new Fact.LocalStandby(new ShardId("t"), true), "VOTERS|standby/t|1|"),
            Map.entry(new Fact.Whole(GROUP, 2), "VOTERS|whole/G|2|"),
            Map.entry(new Fact.Half(GROUP, 2), "VOTERS|half/G|2|"),
            Map.entry(new Fact.Guard(GROUP, 8, 9), "VOTERS|guard/G|8|9"),
            Map.entry(new Fact.ArbiterLost(GROUP, false, false), "ARBITER|G|1|"),
            Map.entry(new Fact.ArbiterLost(GROUP, false, true), "ARBITER|G|1|lasting"),
            Map.entry(new Fact.ArbiterLost(GROUP, true, false), "ARBITER|G|2|"),
            Map.entry(new Fact.ArbiterRemoved(GROUP), "VOTERS|unguarded/G|1|"),
            Map.entry(new Fact.BackupPeriod(1000, "/backups"), "FILES|schedule|1000|/backups"),
            Map.entry(new Fact.BackupsKept(24), "FILES|schedule-keep|24|"),
            Map.entry(new Fact.ScheduleReported(5), "REPORTED|schedule|5|"));

    private static List<Fact> factsIn(Declaration stored) {
        return Stream.of(Fact.class.getPermittedSubclasses())
                .<Fact>flatMap(kind -> FactCodec.decode(List.of(stored), kind.asSubclass(Fact.class))
                        .map(Declared::fact))
                .toList();
    }

    @Test
    void eachKindOfFactKeepsItsStoredFormAndIsReadAsNoOtherKind() {
        assertThat(STORED.keySet().stream().<Class<?>>map(Fact::getClass))
                .contains(Fact.class.getPermittedSubclasses());
        STORED.forEach((fact, text) -> {
            Declaration stored = FactCodec.encode(SIDE, 1, fact);

            assertThat(stored.item() + "|" + stored.subject() + "|" + stored.value() + "|" + stored.example())
                    .isEqualTo(text.replaceAll("\\bG\\b", GROUP.toString()));
            assertThat(factsIn(stored)).containsExactly(fact);
        });
    }

    @Test
    void aDeclarationThatThisBuildCannotReadIsNoFactButIsPassedOn() {
        for (Declaration unknown : List.of(
                new Declaration(SIDE, Declaration.Item.VOTERS, "later", 1, 1, ""),
                new Declaration(SIDE, Declaration.Item.VOTERS, "standby/ /", 1, 1, ""),
                new Declaration(SIDE, Declaration.Item.SPLIT, "no group", 1, 1, ""))) {
            assertThat(factsIn(unknown)).isEmpty();
            assertThat(Family.EMPTY
                            .with(unknown)
                            .declare(SIDE, new Fact.Voters(3), 5)
                            .declarations())
                    .contains(unknown);
        }
    }
}
