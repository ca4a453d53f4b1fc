package io.quorate.tests.tables;

import static io.quorate.tables.messages.Origins.KEPT_BY_RECEIVER;
import static io.quorate.tests.tables.ForkableRoute.A;
import static io.quorate.tests.tables.ForkableRoute.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.wire.Messages;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From feature level 14, each leader's messages have an origin of their own, and the shards fold the old origins. */
class EpochOriginsTest extends PostalRouteFixture {
    @Override
    int level() {
        return VersionSupport.SAFE_DEFAULTS;
    }

    /** Lets each of some new leaders post one letter. */
    private void postInEpochs(int epochs, String from, String to) {
        for (int i = 0; i < epochs; i++) {
            route.nowMillis++;
            route.ownerOf(from).elect();
            post(from, to);
        }
    }

    private void deliverInEpochs(int epochs) {
        postInEpochs(epochs, "ann", "zoe");
        route.settle();
    }

    private void forEachSeed(BiConsumer<SplittableRandom, String> run) {
        long first = Long.getLong("quorate.seed", 0);
        for (long seed = first; seed < first + Long.getLong("quorate.seeds", 12); seed++) {
            posted = 0;
            route = newRoute();
            run.accept(new SplittableRandom(seed), "seed " + seed);
        }
    }

    private List<Integer> ledgerRows() {
        MessageLedger sender = route.shards.get(A).ledger();
        return List.of(
                sender.sent().size(),
                sender.channels().getFirst().delivered().size(),
                route.shards.get(B).ledger().marks().size());
    }

    @Test
    void theLedgersDoNotGrowWithTheElections() {
        deliverInEpochs(100);
        List<Integer> rows = ledgerRows();
        deliverInEpochs(200);

        assertThat(ledgerRows()).isEqualTo(rows).containsExactly(66, 1, 17);
        assertThat(route.reported).isEmpty();
        checkExact("after the elections");
    }

    @Test
    void aQuietReceiverListsNothingAfterItsSenderHasFoldedItsOrigin() {
        deliverInEpochs(2);
        postInEpochs(100, "ann", "bob");
        route.settle();

        assertThat(route.reported).isEmpty();
        checkExact("after the elections");
    }

    @ParameterizedTest
    @CsvSource({"3, 5", "3, 100", "100, 5", "100, 100"})
    void aSenderThatGoesBackOverManyEpochsCausesOneExactLoss(int before, int after) {
        deliverInEpochs(before);
        ForkableShard backup = route.shards.get(A).image();
        deliverInEpochs(after);
        goBack(A, backup);
        route.settle();

        assertThat(route.reported).singleElement().asString().contains("before it sent " + after + " messages");
        checkExact("after the restore");
    }

    @ParameterizedTest
    @CsvSource({"3, 5", "3, 100", "100, 5", "100, 100"})
    void aReceiverThatGoesBackOverManyEpochsGetsWhatIsKeptAndCountsTheRest(int before, int after) {
        deliverInEpochs(before);
        ForkableShard backup = route.shards.get(B).image();
        deliverInEpochs(after);
        route.nowMillis += Duration.ofHours(25).toMillis();
        route.settle();
        deliverInEpochs(after);
        goBack(B, backup);
        route.settle();

        assertThat(received()).hasSize(before + after).doesNotHaveDuplicates();
        assertThat(route.reported).singleElement().asString().contains("lost " + after + " messages");
        assertThat(route.audit()).isEmpty();
    }

    private ForkableShard recoverAfterEpochs(int epochs) {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "bob", "zoe");
        deliverInEpochs(epochs);
        goBack(A, survivor);
        route.settle();
        return survivor;
    }

    @Test
    void aRecoveryIsExactUntilTheReceiverFoldsAnOriginOfTheOtherHistory() {
        recoverAfterEpochs(KEPT_BY_RECEIVER);

        assertThat(route.reported).noneMatch(text -> text.contains(UNDECIDED));
        checkExact("after the recovery");
    }

    @Test
    void aRecoveryFromBeforeTheFoldedOriginsReportsWhatItCannotDecide() {
        recoverAfterEpochs(KEPT_BY_RECEIVER + 1);

        assertThat(route.reported)
                .filteredOn(text -> text.contains(UNDECIDED + " 1 message,"))
                .hasSize(1);
        assertThat(listed()).hasSize(KEPT_BY_RECEIVER + 1);
    }

    @Test
    void aNewLeaderRepeatsTheMessagesOfFoldedOriginsWithoutAReport() {
        postInEpochs(40, "ann", "zoe");
        ForkableShard unsettled = route.shards.get(A).image();
        route.settle();
        route.serve(A, unsettled);
        route.settle();

        assertThat(route.reported).isEmpty();
        checkExact("after the election");
    }

    @ParameterizedTest
    @CsvSource({"13, 13", "13, 14", "14, 13"})
    void aRecoveryDuringTheUpgradeDeliversWhatItKeepsFromBothLevels(int senderLevel, int receiverLevel) {
        route.shards.values().forEach(shard -> shard.level = VersionSupport.SERVICES);
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).cutOff();
        postUncommitted(survivor, "bob", "zoe");
        survivor.level = VersionSupport.SAFE_DEFAULTS;
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(2);
        route.shards.get(A).level = senderLevel;
        route.shards.get(B).level = receiverLevel;
        postAndDeliver(2);
        goBack(A, survivor);
        route.settle();

        assertThat(listed()).hasSize(4);
        checkExact("after the recovery");
    }

    @Test
    void withManyElectionsAndUpgradesEachMessageIsAppliedOnceOrIsListed() {
        forEachSeed((random, seed) -> {
            route.shards.values().forEach(shard -> shard.level -= random.nextInt(2));
            Map<ShardId, List<ForkableShard>> pasts = new HashMap<>();
            for (int i = 0; i < 1000; i++) {
                act(random, pasts);
                String from = PEOPLE.get(random.nextInt(PEOPLE.size()));
                if (random.nextInt(100) == 0) {
                    route.ownerOf(from).level = level();
                    postInEpochs(random.nextInt(80), from, PEOPLE.get(random.nextInt(PEOPLE.size())));
                }
            }
            route.settle();
            checkExact(seed);
        });
    }

    @Test
    void whatARecoveryKeepsIsAppliedOnceWhateverTheReceiverForgetsOrRestores() {
        forEachSeed((random, seed) -> {
            route.shards.get(B).level -= random.nextInt(2);
            List<Messages.Request> commands = new ArrayList<>();
            route.beforeCommit = commands::add;
            deliverInEpochs(random.nextInt(30));
            List<ForkableShard> receivers =
                    new ArrayList<>(List.of(route.shards.get(B).image()));
            ForkableShard survivor = route.shards.get(A).cutOff();
            for (int i = random.nextInt(1, KEPT_BY_RECEIVER); i > 0; i--) {
                postUncommitted(survivor, "bob", PEOPLE.get(random.nextInt(PEOPLE.size())));
                postInEpochs(random.nextInt(2), "ann", "zoe");
                route.runFor(Duration.ofMillis(random.nextInt(100)));
                receivers.add(route.shards.get(B).image());
            }
            route.nowMillis += Duration.ofHours(25).toMillis() * random.nextInt(2);
            route.settle();
            goBack(A, survivor);
            for (int i = random.nextInt(5); i > 0; i--) {
                route.runFor(Duration.ofMillis(random.nextBoolean() ? 4000 : random.nextInt(100)));
                receivers.add(route.shards.get(B).image());
                if (random.nextBoolean()) {
                    goBack(A, survivor);
                } else {
                    goBack(B, receivers.get(random.nextInt(receivers.size())));
                }
            }
            route.settle();

            assertThat(received()).as(seed).doesNotHaveDuplicates().containsAll(sent());
            assertThat(commands).as(seed).noneMatch(Messages.Relabel.class::isInstance);
            assertThat(route.audit()).as(seed).isEmpty();
        });
    }
}
