package io.quorate.tests.tables;

import static io.quorate.tests.tables.ForkableRoute.A;
import static io.quorate.tests.tables.ForkableRoute.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.wire.Counts.Loss;
import io.quorate.tables.wire.Messages;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A recovery keeps uncommitted messages, although the lost majority has delivered others in their place. */
class ForkedMessagesTest extends PostalRouteFixture {
    @Test
    void aRecoveryAfterARollingUpgradeDeliversWhatItKeeps() {
        route.shards.get(B).level = VersionSupport.OUTCOMES;
        postAndDeliver(1);
        route.shards.get(B).level = level();
        route.settle();
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(2);
        goBack(A, survivor);
        route.settle();

        checkExact("after the recovery");
    }

    @Test
    void anIdleLaneFindsAReceiverThatHasGoneBackToBeforeTheRepairOfAFork() {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postAndDeliver(4);
        postUncommitted(survivor, "ann", "bob");
        goBack(A, survivor);
        ForkableShard receiver = route.shards.get(B).image();
        route.settle();
        goBack(B, receiver);
        route.settle();

        assertThat(listed()).hasSize(4);
        checkExact("after both have gone back");
    }

    @Test
    void aSenderThatGoesBackToBeforeTheRepairOfAForkStillHasItsMessages() {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(4);
        goBack(A, survivor);
        route.settle();
        goBack(A, survivor);
        route.nowMillis += 5000;
        stepAlone(B);
        route.settle();

        assertThat(listed()).hasSize(4);
        checkExact("after the second recovery");
    }

    @Test
    void keptMessagesHideNoUndoneOnesFromAReceiverThatGoesBackDuringTheRepair() {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(4);
        postUncommitted(survivor, "bob", "zoe");
        goBack(A, survivor);
        ForkableShard receiver = route.shards.get(B).image();
        while (route.shards.get(B).ledger().losses().isEmpty()) {
            stepAlone(A);
            if (level() >= VersionSupport.SAFE_DEFAULTS) {
                stepAlone(B);
            }
        }
        goBack(B, receiver);
        route.settle();

        assertThat(listed()).hasSize(4);
        checkExact("after both have gone back");
    }

    @Test
    void restoresAfterARecoveryRepeatAKeptMessageOnlyIfItWasRelabelledAndThenListIt() {
        postAndDeliver(3);
        ForkableShard receiver = route.shards.get(B).image();
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(4);
        goBack(A, survivor);
        route.settle();
        goBack(B, receiver);
        route.settle();
        goBack(A, survivor);
        route.settle();

        boolean relabelled = level() < VersionSupport.SAFE_DEFAULTS;
        assertThat(received()).hasSize(relabelled ? 3 + 2 : 3 + 1);
        assertThat(listed()).isEqualTo(relabelled ? Set.of(survivor.notes.getLast()) : Set.of());
    }

    /** Below level 14, only the receiver's journal can tell the two histories apart. */
    private void checkDeliveredOrReported(ForkableShard survivor) {
        if (level() < VersionSupport.SAFE_DEFAULTS) {
            assertThat(route.reported)
                    .filteredOn(text -> text.contains(UNDECIDED + " 1 message,"))
                    .hasSize(1);
        } else {
            assertThat(received()).contains(survivor.notes.getLast());
            assertThat(route.reported).noneMatch(text -> text.contains(UNDECIDED));
        }
        assertThat(received()).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKeptMessageOfAPeriodThatTheReceiverHasForgottenIsNotLostSilently(boolean withLaterOne) {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "bob", "zoe");
        ForkableShard kept = survivor.image();
        route.nowMillis++;
        postAndDeliver(4);
        route.nowMillis += Duration.ofHours(25).toMillis();
        route.settle();
        if (withLaterOne) {
            postUncommitted(survivor, "eve", "zoe");
        }
        goBack(A, survivor);
        route.settle();

        checkDeliveredOrReported(kept);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "true, 1"})
    void aKeptMessageForAReceiverThatWasBeingUpgradedIsNotLostSilently(boolean upgraded, int later) {
        route.shards.get(B).level = VersionSupport.OUTCOMES;
        postAndDeliver(1);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(2);
        route.shards.get(B).level = upgraded ? level() : VersionSupport.OUTCOMES;
        route.settle();
        postAndDeliver(later);
        goBack(A, survivor);
        route.settle();

        checkDeliveredOrReported(survivor);
    }

    @Test
    void aNewLeaderRepeatsMessagesThatTheReceiverHasForgottenWithoutAReport() {
        post("ann", "zoe");
        ForkableShard unsettled = route.shards.get(A).image();
        route.settle();
        route.nowMillis += Duration.ofHours(25).toMillis();
        route.settle();
        route.serve(A, unsettled);
        route.settle();

        assertThat(route.reported).isEmpty();
        checkExact("after the election");
    }

    @Test
    void aRecoveryAfterDaysStillFindsTheReceiversJournal() {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "ann", "zoe");
        route.nowMillis++;
        IntStream.range(0, 2).forEach(i -> post("bob", "zoe"));
        route.settle();
        route.down.add(A);
        route.nowMillis += Duration.ofDays(3).toMillis();
        route.settle();
        route.down.clear();
        goBack(A, survivor);
        route.settle();

        assertThat(listed()).hasSize(2);
        checkExact("after the recovery");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUncommittedMessagesThatARecoveryKeepsAreNotTakenForRepeats(boolean splitFirst) {
        postAndDeliver(3);
        post("ann", "zoe");
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "ann", "zoe");
        postUncommitted(survivor, "ann", "zoe");
        route.nowMillis++;
        postAndDeliver(10);
        goBack(A, survivor);
        if (splitFirst) {
            route.split(A, "d");
        }
        route.settle();

        assertThat(listed()).hasSize(10);
        assertThat(received()).hasSize(4 + 10 + 2).doesNotHaveDuplicates().containsAll(sent());
        assertThat(route.audit()).isEmpty();
    }

    @Test
    void undoneMessagesAreListedAlthoughAnUncommittedOneIsYounger() {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postAndDeliver(10);
        postUncommitted(survivor, "ann", "bob");
        goBack(A, survivor);
        route.settle();

        assertThat(listed()).hasSize(10);
        checkExact("after the recovery");
    }

    @Test
    void aLongQueueOfAppliedMessagesIsNotAppliedAgainAfterItsSenderGoesBack() {
        IntStream.range(0, 2500).forEach(i -> post("ann", "zoe"));
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "ann", "zoe");
        route.nowMillis++;
        postAndDeliver(1);
        goBack(A, survivor);
        route.settle();

        assertThat(listed()).hasSize(1);
        assertThat(received()).hasSize(2502).doesNotHaveDuplicates();
    }

    @Test
    void anUncommittedMessageIsDeliveredAlthoughManyUndoneOnesAreOlder() {
        postAndDeliver(1);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postAndDeliver(1100);
        postUncommitted(survivor, "ann", "zoe");
        route.nowMillis++;
        postAndDeliver(1);
        goBack(A, survivor);
        route.settle();

        assertThat(received()).hasSize(1103).containsAll(sent());
        assertThat(route.shards.get(B).ledger().losses().stream()
                        .mapToLong(Loss::listed)
                        .sum())
                .isEqualTo(1101);
    }

    /** Takes the owner of "ann" to a survivor that lacks some committed entries, and has others in their place. */
    private void recoverWithUncommittedEntries(SplittableRandom random) {
        ForkableShard lost = route.ownerOf("ann");
        ForkableShard survivor = lost.cutOff();
        for (int i = random.nextInt(1, 20); i > 0; i--) {
            route.nowMillis++;
            if (random.nextInt(3) == 0) {
                postUncommitted(survivor, "ann", PEOPLE.get(random.nextInt(PEOPLE.size())));
            } else {
                post("bob", PEOPLE.get(random.nextInt(PEOPLE.size())));
            }
            route.runFor(Duration.ofMillis(random.nextInt(60)));
        }
        List.copyOf(route.shards.keySet()).stream()
                .filter(name -> route.shards.get(name) == lost)
                .forEach(name -> goBack(name, survivor));
    }

    /** What follows a recovery. */
    enum Sequel {
        THE_RECEIVER_GOES_BACK_TO_BEFORE_THE_REPAIR,
        THE_RECEIVER_GOES_BACK_TO_BEFORE_THE_FORK,
        THE_SENDER_GOES_BACK_TO_BEFORE_THE_REPAIR,
        THE_SENDER_GOES_BACK_TO_BEFORE_THE_FORK,
        BOTH_GO_BACK_TO_BEFORE_THE_REPAIR,
        THE_RECEIVER_SPLITS,
        THE_SENDER_SPLITS,
        ANOTHER_RECOVERY
    }

    @Test
    void whateverFollowsARecoveryEachMessageIsAppliedOnceOrIsListed() {
        EnumSet.allOf(Sequel.class).forEach(this::checkRecoveriesFollowedBy);
    }

    private void checkRecoveriesFollowedBy(Sequel sequel) {
        long first = Long.getLong("quorate.seed", 0);
        for (long seed = first; seed < first + Long.getLong("quorate.seeds", 12); seed++) {
            posted = 0;
            route = newRoute();
            SplittableRandom random = new SplittableRandom(seed);
            postAndDeliver(random.nextInt(4));
            ForkableShard oldSender = route.shards.get(A).image();
            ForkableShard oldReceiver = route.shards.get(B).image();
            recoverWithUncommittedEntries(random);
            ForkableShard sender = route.shards.get(A).image();
            ForkableShard receiver = route.shards.get(B).image();
            route.runFor(Duration.ofMillis(random.nextBoolean() ? 8000 : random.nextInt(100)));
            switch (sequel) {
                case THE_RECEIVER_GOES_BACK_TO_BEFORE_THE_REPAIR -> goBack(B, receiver);
                case THE_RECEIVER_GOES_BACK_TO_BEFORE_THE_FORK -> goBack(B, oldReceiver);
                case THE_SENDER_GOES_BACK_TO_BEFORE_THE_REPAIR -> goBack(A, sender);
                case THE_SENDER_GOES_BACK_TO_BEFORE_THE_FORK -> goBack(A, oldSender);
                case BOTH_GO_BACK_TO_BEFORE_THE_REPAIR -> {
                    goBack(A, sender);
                    goBack(B, receiver);
                }
                case THE_RECEIVER_SPLITS -> route.split(B, "t");
                case THE_SENDER_SPLITS -> route.split(A, "d");
                case ANOTHER_RECOVERY -> recoverWithUncommittedEntries(random);
                default -> throw new IllegalArgumentException(sequel.name());
            }
            postAndDeliver(random.nextInt(3));
            checkExact(sequel + ", seed " + seed);

            List<Messages.Request> commands = new ArrayList<>();
            route.beforeCommit = commands::add;
            route.settle();
            assertThat(commands)
                    .as("the commands of a repaired route, seed " + seed)
                    .isEmpty();
        }
    }

    @Test
    void afterARecoveryWithUncommittedEntriesEachMessageIsAppliedOnceOrIsListed() {
        long first = Long.getLong("quorate.seed", 0);
        for (long seed = first; seed < first + Long.getLong("quorate.seeds", 12); seed++) {
            posted = 0;
            route = newRoute();
            SplittableRandom random = new SplittableRandom(seed);
            Map<ShardId, List<ForkableShard>> pasts = new HashMap<>();
            IntStream.range(0, 300).forEach(i -> act(random, pasts));
            recoverWithUncommittedEntries(random);
            route.settle();
            checkExact("seed " + seed);
            assertThat(route.reported).as("seed " + seed).noneMatch(text -> text.contains(UNDECIDED));
        }
    }
}
