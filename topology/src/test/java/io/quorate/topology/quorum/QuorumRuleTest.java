package io.quorate.topology.quorum;

import static io.quorate.topology.quorum.Quorums.among;
import static io.quorate.topology.quorum.Quorums.first;
import static io.quorate.topology.quorum.Quorums.flaw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumRuleTest {
    private static final int MOST = 9;

    @Test
    void inEverySizeWriteQuorumsIntersect() {
        for (int voters = 1; voters <= MOST; voters++) {
            for (int n = 1; n <= voters; n++) {
                QuorumRule rule = QuorumRule.flexible(voters, n);
                int[] writes = writes(rule);
                assertThat(writes).as("%s", rule).isNotEmpty();
                assertThat(flaw(writes, writes, (1 << voters) - 1, 1))
                        .as("%s", rule)
                        .isEmpty();
            }
        }
    }

    /** So a wrong rule cannot be made, and the enumeration above would find one. */
    @Test
    void refusesExactlyTheRulesThatEnumerationFindsAFlawIn() {
        int refused = 0;
        for (int voters = 1; voters <= MOST; voters++) {
            for (int write = 1; write <= voters; write++) {
                int[] writes = ofSize(voters, write);
                boolean wrong = flaw(writes, writes, (1 << voters) - 1, 1).isPresent();
                assertThat(isRefused(voters, write))
                        .as("voters %d, write %d", voters, write)
                        .isEqualTo(wrong);
                refused += wrong ? 1 : 0;
            }
        }
        assertThat(refused).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 5})
    void whileAConfigurationChangesQuorumsMeetThoseOfTheOldAndOfTheNewVoters(int n) {
        IntFunction<QuorumRule> mode = voters -> QuorumRule.flexible(voters, n);
        for (int current = 1; current < 1 << 5; current++) {
            for (int previous = 1; previous < 1 << 5; previous++) {
                VoterSets<Integer> joint = new VoterSets<>(Quorums.set(current), Quorums.set(previous));
                int[] jointWrites = among(5, peers -> joint.isWriteQuorum(peers, mode));
                for (int alone : new int[] {current, previous}) {
                    VoterSets<Integer> voters = VoterSets.of(Quorums.set(alone));
                    int[] writes = among(5, peers -> voters.isWriteQuorum(peers, mode));
                    assertThat(flaw(jointWrites, writes, alone, 1)).isEmpty();
                }
            }
        }
    }

    @Test
    void aMajorityOfOldAndNewVotersTakenTogetherIsFoundToBeWrong() {
        int previous = 0b00111;
        int[] together = among(5, peers -> peers.size() >= VoterSets.majority(5));
        VoterSets<Integer> before = VoterSets.of(Quorums.set(previous));
        assertThat(flaw(together, among(5, before::isMajority), previous, 1))
                .hasValue("[0, 3, 4] and [1, 2] share fewer than 1");
    }

    @ParameterizedTest
    @CsvSource({"5, 4, 4", "5, 1, 3", "3, 5, 3"})
    void aWriteConcernIsAtLeastAMajorityAndAtMostAll(int voters, int n, int write) {
        assertThat(QuorumRule.flexible(voters, n)).isEqualTo(new QuorumRule(voters, write));
    }

    @Test
    void saysWhyARuleIsNone() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new QuorumRule(4, 2))
                .withMessage("two write quorums of 2 among 4 voters need not share one");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new QuorumRule(5, 6))
                .withMessage("no rule for 5 voters: write quorum 6");
        assertThatIllegalArgumentException().isThrownBy(() -> QuorumRule.flexible(0, 1));
    }

    private static boolean isRefused(int voters, int write) {
        try {
            return new QuorumRule(voters, write).voters() != voters;
        } catch (IllegalArgumentException refused) {
            return true;
        }
    }

    private static int[] writes(QuorumRule rule) {
        return among(rule.voters(), peers -> isWrite(rule, peers));
    }

    private static boolean isWrite(QuorumRule rule, Set<Integer> peers) {
        return VoterSets.of(first(rule.voters())).isWriteQuorum(peers, voters -> rule);
    }

    private static int[] ofSize(int voters, int size) {
        return among(voters, peers -> peers.size() == size);
    }
}
