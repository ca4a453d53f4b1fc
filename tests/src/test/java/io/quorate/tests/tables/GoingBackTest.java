package io.quorate.tests.tables;

import static io.quorate.tests.tables.ForkableRoute.A;
import static io.quorate.tests.tables.ForkableRoute.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.TableApplication;
import io.quorate.tables.messages.Imbalance;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.AdvanceLoss;
import io.quorate.tables.wire.Messages.Hold;
import io.quorate.tables.wire.Messages.LossStep;
import io.quorate.tables.wire.Messages.Release;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One shard of a route goes back in time while messages flow. */
class GoingBackTest extends PostalRouteFixture {
    @Test
    void afterShardsGoBackEachMessageIsAppliedOnceOrIsListed() {
        long first = Long.getLong("quorate.seed", 0);
        for (long seed = first; seed < first + Long.getLong("quorate.seeds", 12); seed++) {
            posted = 0;
            route = newRoute();
            SplittableRandom random = new SplittableRandom(seed);
            Map<ShardId, List<ForkableShard>> pasts = new HashMap<>();
            for (int i = 0; i < 1500; i++) {
                act(random, pasts);
            }
            route.settle();
            checkExact("seed " + seed);
        }
    }

    @Test
    void anIdleReceiverGetsAgainWhatItHasLostAndNothingIsReported() {
        ForkableShard empty = route.shards.get(B).image();
        postAndDeliver(10);
        goBack(B, empty);
        assertThat(route.audit()).containsExactly(new Imbalance.Behind("a", "b", 10));

        route.settle();
        assertThat(received()).hasSize(10);
        assertThat(route.reported).isEmpty();
        checkExact("after the repair");
    }

    @Test
    void undoneMessagesAreReportedOnceAndCanBeDiscarded() {
        postAndDeliver(3);
        ForkableShard earlier = route.shards.get(A).image();
        postAndDeliver(10);
        goBack(A, earlier);
        assertThat(route.audit()).singleElement().isInstanceOf(Imbalance.Undone.class);

        postAndDeliver(2);
        checkExact("after the report");
        route.serve(B, route.shards.get(B));
        route.settle();
        ForkableShard receiver = route.shards.get(B);
        receiver.append(
                new AdvanceLoss(receiver.ledger().losses().get(0).id(), LossStep.DISCARD).encode(), route.nowMillis);
        route.settle();
        assertThat(listed()).isEmpty();
        assertThat(route.reported)
                .containsExactly(
                        "a has gone back to before it sent 10 messages that b has applied; 'quorate tables lost b' lists them");
    }

    @Test
    void aSenderOnAnOldDiskImageCannotHideUndoneMessagesUnderNewOnes() {
        postAndDeliver(3);
        ForkableShard image = route.shards.get(A).image();
        postAndDeliver(10);
        route.serve(A, image);
        postAndDeliver(2);

        assertThat(listed()).hasSize(10);
        checkExact("after the image");
    }

    @Test
    void undoneMessagesAreListedAgainIfTheReceiverGoesBackToBeforeItListedThem() {
        // The largest number makes the rewind take several steps.
        List.of(0, 3, 20_000).forEach(this::checkAnOldImageAndThenAnOldReceiver);
    }

    private void checkAnOldImageAndThenAnOldReceiver(int shared) {
        route = newRoute();
        postAndDeliver(shared);
        ForkableShard sender = route.shards.get(A).image();
        postAndDeliver(10);
        ForkableShard receiver = route.shards.get(B).image();
        route.serve(A, sender);
        postAndDeliver(shared + 2);
        goBack(B, receiver);
        route.settle();

        assertThat(listed()).hasSize(10);
        checkExact("after both have gone back");
    }

    @Test
    void aMessageThatWasAppliedBeforeTheReceiversUpgradeIsNotAppliedAgain() {
        route.shards.get(B).level = VersionSupport.OUTCOMES;
        post("ann", "zoe");
        ForkableShard backup = route.shards.get(A).image();
        route.settle();
        route.shards.get(B).level = level();
        route.settle();
        postAndDeliver(2);
        goBack(A, backup);
        route.settle();

        assertThat(listed()).hasSize(2);
        checkExact("after the restore");
    }

    @Test
    void anImageFromBeforeTheFirstMessageToAReceiverHidesNoUndoneOnes() {
        post("ann", "bob");
        ForkableShard image = route.shards.get(A).image();
        route.nowMillis++;
        postAndDeliver(4);
        route.serve(A, image);
        IntStream.range(0, 5).forEach(_ -> stepAlone(A));
        postAndDeliver(1);

        assertThat(listed()).hasSize(4);
        checkExact("after the image");
    }

    @Test
    void aReceiverThatGoesBackAndSplitsDuringTheFirstConfirmationLosesNothing() {
        route.settle();
        ForkableShard empty = route.shards.get(A).image();
        post("zoe", "bob");
        while (received().isEmpty()) {
            stepAlone(B);
        }
        route.nowMillis += 200;
        route.links.get(B).step();
        List<Runnable> confirmation = List.copyOf(route.underWay);
        route.underWay.clear();
        goBack(A, empty);
        route.split(A, "d");
        route.underWay.addAll(confirmation);
        post("zoe", "bob");
        route.settle();

        checkExact("after the split");
    }

    @Test
    void oldJournalsAreForgottenOnceAfterTheShardsHaveAnsweredForAMinute() {
        postAndDeliver(3);
        route.nowMillis += Duration.ofHours(25).toMillis();
        List.of(A, B).forEach(name -> route.serve(name, route.shards.get(name)));
        List<Messages.Request> commands = new ArrayList<>();
        route.beforeCommit = commands::add;
        route.runFor(Duration.ofSeconds(50));
        assertThat(commands).isEmpty();

        route.runFor(Duration.ofSeconds(50));
        assertThat(commands).hasSize(2).hasOnlyElementsOfType(Messages.Forget.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void aReplayByAnotherBuildListsWhatItHasNotSentAndDeliversWhatItHas(int dropped) {
        route.shards.get(A).commands = Optional.of(new ArrayList<>());
        IntStream.range(0, 3).forEach(i -> postAndDeliver(2));
        List<String> old = received();
        Function<String, List<String>> edited = text -> text.equals(old.get(dropped))
                ? List.of()
                : text.equals(old.get(3))
                        ? List.of("changed")
                        : text.equals(old.get(1)) ? List.of(text, "added") : List.of(text);
        ForkableShard replayed = new ForkableShard(new TableApplication(schema(edited)));
        replayed.level = level();
        replayed.elect();
        route.shards
                .get(A)
                .commands
                .orElseThrow()
                .forEach(command -> replayed.append(command.getKey(), command.getValue()));
        route.serve(A, replayed);
        route.settle();

        assertThat(listed()).containsExactlyInAnyOrder(old.get(dropped), old.get(3));
        assertThat(received().subList(old.size(), received().size())).containsExactlyInAnyOrder("changed", "added");
        assertThat(route.reported)
                .singleElement()
                .asString()
                .contains("a has replayed its log with a build that does not send 2 messages that b");
        assertThat(route.audit()).isEmpty();
    }

    @Test
    void whatIsOlderThanTheJournalsIsCounted() {
        postAndDeliver(3);
        ForkableShard sender = route.shards.get(A).image();
        ForkableShard receiver = route.shards.get(B).image();
        postAndDeliver(10);
        route.nowMillis += Duration.ofHours(25).toMillis();
        postAndDeliver(2);
        ForkableShard laterReceiver = route.shards.get(B).image();

        goBack(B, receiver);
        postAndDeliver(1);
        assertThat(received()).hasSize(3 + 2 + 1);
        assertThat(route.reported).singleElement().asString().contains("b has gone back and lost 10 messages from a");

        goBack(A, sender);
        goBack(B, laterReceiver);
        route.settle();
        assertThat(route.reported).hasSize(2).last().asString().contains("up to 12 messages", "lists the last 2");
    }

    @Test
    void aSenderThatStartsAfterDaysKeepsItsJournalUntilItKnowsItsRoute() {
        postAndDeliver(3);
        ForkableShard receiver = route.shards.get(B).image();
        postAndDeliver(10);
        route.nowMillis += Duration.ofDays(3).toMillis();
        route.routeKnown = false;
        route.serve(A, route.shards.get(A));
        goBack(B, receiver);
        route.settle();
        route.routeKnown = true;
        route.settle();

        assertThat(received()).hasSize(3 + 10);
        checkExact("after the start");
    }

    @Test
    void aSenderKeepsWhatTheReceiversStandbyLacks() {
        postAndDeliver(3);
        ForkableShard standby = route.shards.get(B).image();
        route.standbys.put(B, standby.lsn());
        postAndDeliver(10);
        route.nowMillis += Duration.ofDays(3).toMillis();
        route.settle();
        assertThat(route.shards.get(A).ledger().channels().get(0).forgotten())
                .extracting(Tally::count)
                .containsExactly(3L);

        goBack(B, standby);
        route.settle();
        checkExact("after the promotion");
    }

    @Test
    void aShardThatReplacesAnotherThroughAnImportGetsNothingAgain() {
        postAndDeliver(10);
        ForkableShard imported = new ForkableShard(new TableApplication(SCHEMA));
        imported.log = new UUID(0, 2);
        route.serve(B, imported);
        postAndDeliver(1);

        assertThat(received()).hasSize(1);
        assertThat(route.reported).isEmpty();
    }

    @Test
    void shardsThatAreUpgradedOneByOneCountFromThenOnAndReportNothing() {
        route.shards.values().forEach(shard -> shard.level = VersionSupport.OUTCOMES);
        postAndDeliver(3);
        assertThat(route.shards.get(B).ledger().counted()).isFalse();
        for (ShardId name : List.of(A, B)) {
            post("ann", "zoe");
            post("zoe", "ann");
            route.shards.get(name).level = level();
            route.settle();
            checkExact("after the upgrade of " + name);
        }
        ForkableShard earlier = route.shards.get(B).image();
        postAndDeliver(5);
        goBack(B, earlier);
        route.settle();

        checkExact("after the restore");
        assertThat(route.reported).isEmpty();
    }

    @Test
    void aHoldStopsDeliveriesUntilItsReleaseItsEndOrARestore() {
        UUID id = new UUID(0, 7);
        List<Runnable> ends = List.of(
                () -> route.shards.get(B).append(new Release(id).encode(), route.nowMillis),
                () -> route.nowMillis += 30_000,
                () -> goBack(B, route.shards.get(B)));
        for (Runnable end : ends) {
            int before = received().size();
            route.shards.get(B).append(new Hold(id, 30_000).encode(), route.nowMillis);
            route.serve(B, route.shards.get(B));
            postAndDeliver(1);
            assertThat(received()).hasSize(before);

            end.run();
            route.runFor(Duration.ofSeconds(1));
            assertThat(received()).hasSize(before + 1);
        }
    }
}
