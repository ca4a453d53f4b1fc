package io.quorate.tests.tables;

import static io.quorate.tests.tables.ForkableRoute.A;
import static io.quorate.tests.tables.ForkableRoute.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.messages.Imbalance;
import io.quorate.tables.wire.Counts.Loss;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.AdvanceLoss;
import io.quorate.tables.wire.Messages.Hold;
import io.quorate.tables.wire.Messages.LossStep;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.ReadLost;
import io.quorate.tables.wire.Messages.Release;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One shard of a route goes back in time while messages flow. */
class GoingBackTest {
    private static final List<String> PEOPLE = List.of("ann", "bob", "eve", "ida", "max", "pia", "uma", "zoe");

    record Key(String to, long number) {}

    record Letter(String to, long number, String text) {}

    sealed interface Call<R> extends Request<R> {}

    record Post(String from, String to, String text) implements Call<Void> {}

    record Arrive(String to, String text) implements Call<Void> {}

    private static final Table<Key, Letter> LETTERS = Table.of("letters", Key.class, Letter.class);
    private static final Schema SCHEMA = schema(List::of);

    /** @param letters what a post sends */
    private static Schema schema(Function<String, List<String>> letters) {
        return Schema.builder("post", Call.class)
                .table(LETTERS)
                .command(Post.class, (it, state) -> {
                    letters.apply(it.text()).forEach(text -> state.send(new Arrive(it.to(), text)));
                    return null;
                })
                .message(Arrive.class, (it, state) -> {
                    state.insert(LETTERS, new Letter(it.to(), state.revision(), it.text()));
                    return null;
                })
                .build();
    }

    private ForkableRoute route = new ForkableRoute(SCHEMA);
    private int posted;

    private void post(String from, String to) {
        String text = from + " to " + to + " " + (100_000 + posted++);
        route.call(from, new Post(from, to, text));
        route.ownerOf(from).notes.add(text);
    }

    private void postAndDeliver(int count) {
        IntStream.range(0, count).forEach(i -> post("ann", "zoe"));
        route.settle();
    }

    private void goBack(ShardId name, ForkableShard earlier) {
        route.serve(name, earlier.restored(++route.nowMillis));
    }

    /** The letters whose sending is part of the present histories. */
    private Set<String> sent() {
        return route.shards.values().stream()
                .flatMap(shard -> shard.notes.stream())
                .collect(Collectors.toSet());
    }

    private List<String> received() {
        List<String> texts = new ArrayList<>();
        Bytes prefix = new TupleWriter().integer(1).toBytes();
        route.shards
                .values()
                .forEach(shard -> shard.scanPrefix(prefix, (key, row) -> {
                    Letter letter = Codecs.NEWEST.of(Letter.class).decode(row);
                    return !shard.owns(Bytes.utf8(letter.to())) || texts.add(letter.text());
                }));
        return texts;
    }

    private Set<String> listed() {
        Set<String> texts = new TreeSet<>();
        route.shards
                .values()
                .forEach(shard -> shard.ledger()
                        .losses()
                        .forEach(loss -> RawPage.CODEC
                                .decode(shard.query(new ReadLost(loss.id(), Optional.empty()).encode()))
                                .rows()
                                .forEach(row -> texts.add(((Arrive) SCHEMA.decode(Message.CODEC
                                                        .decode(row.row())
                                                        .request())
                                                .orElseThrow())
                                        .text()))));
        return texts;
    }

    private void checkExact(String what) {
        List<String> received = received();
        Set<String> listed = listed();
        Set<String> expected = new TreeSet<>(sent());
        assertThat(listed).as(what).noneMatch(expected::contains);
        expected.addAll(listed);
        assertThat(received.stream().filter(text -> !expected.remove(text)))
                .as(what + ", neither sent nor listed, or repeated")
                .isEmpty();
        assertThat(expected).as(what + ", not applied").isEmpty();
        received.stream()
                .collect(Collectors.groupingBy(text -> text.substring(0, text.lastIndexOf(' '))))
                .values()
                .forEach(ofPair -> assertThat(ofPair).as(what).isSorted());
        assertThat(route.audit()).as(what).isEmpty();
    }

    @Test
    void afterShardsGoBackEachMessageIsAppliedOnceOrIsListed() {
        long first = Long.getLong("quorate.seed", 0);
        for (long seed = first; seed < first + Long.getLong("quorate.seeds", 12); seed++) {
            posted = 0;
            route = new ForkableRoute(SCHEMA);
            SplittableRandom random = new SplittableRandom(seed);
            Map<ShardId, List<ForkableShard>> pasts = new HashMap<>();
            for (int i = 0; i < 1500; i++) {
                act(random, pasts);
            }
            route.settle();
            checkExact("seed " + seed);
        }
    }

    private void act(SplittableRandom random, Map<ShardId, List<ForkableShard>> pasts) {
        ShardId name = List.copyOf(route.shards.keySet()).get(random.nextInt(route.shards.size()));
        ForkableShard shard = route.shards.get(name);
        List<ForkableShard> past = pasts.computeIfAbsent(name, any -> new ArrayList<>(List.of(shard.image())));
        int choice = random.nextInt(1000);
        route.nowMillis += random.nextInt(20);
        if (choice < 100) {
            post(PEOPLE.get(random.nextInt(PEOPLE.size())), PEOPLE.get(random.nextInt(PEOPLE.size())));
        } else if (choice < 130) {
            past.add(shard.image());
        } else if (choice < 138) {
            past.subList(1 + Math.max(0, past.size() - 1 - random.nextInt(3)), past.size())
                    .clear();
            goBack(name, past.get(past.size() - 1));
        } else if (choice < 145) {
            route.serve(name, shard);
        } else if (choice < 147 && List.of(A, B).contains(name)) {
            route.split(name, name.equals(A) ? "d" : "t");
        } else if (choice < 600) {
            route.links.get(name).step();
        } else if (!route.underWay.isEmpty()) {
            route.underWay.remove(random.nextInt(route.underWay.size())).run();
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
        route = new ForkableRoute(SCHEMA);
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
        route.shards.get(B).level = VersionSupport.SERVICES;
        route.settle();
        postAndDeliver(2);
        goBack(A, backup);
        route.settle();

        assertThat(listed()).hasSize(2);
        checkExact("after the restore");
    }

    @Test
    void aRecoveryAfterARollingUpgradeDeliversWhatItKeeps() {
        route.shards.get(B).level = VersionSupport.OUTCOMES;
        postAndDeliver(1);
        route.shards.get(B).level = VersionSupport.SERVICES;
        route.settle();
        ForkableShard survivor = route.shards.get(A).image();
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(2);
        goBack(A, survivor);
        route.settle();

        checkExact("after the recovery");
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

    private void stepAlone(ShardId name) {
        route.nowMillis++;
        route.links.get(name).step();
        while (!route.underWay.isEmpty()) {
            route.underWay.removeFirst().run();
        }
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

    @Test
    void anIdleLaneFindsAReceiverThatHasGoneBackToBeforeTheRepairOfAFork() {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).image();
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
        ForkableShard survivor = route.shards.get(A).image();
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
    void keptMessagesThatAreSentAgainHideNoUndoneOnes() {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).image();
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(4);
        postUncommitted(survivor, "bob", "zoe");
        goBack(A, survivor);
        ForkableShard receiver = route.shards.get(B).image();
        route.settle();
        goBack(B, receiver);
        postAndDeliver(1);

        assertThat(listed()).hasSize(4);
        checkExact("after both have gone back");
    }

    @Test
    void aKeptMessageThatArrivesUnderBothOriginsIsListedOnce() {
        postAndDeliver(3);
        ForkableShard receiver = route.shards.get(B).image();
        ForkableShard survivor = route.shards.get(A).image();
        postUncommitted(survivor, "bob", "zoe");
        route.nowMillis++;
        postAndDeliver(4);
        goBack(A, survivor);
        route.settle();
        goBack(B, receiver);
        route.settle();
        goBack(A, survivor);
        route.settle();

        assertThat(received()).hasSize(3 + 2);
        assertThat(listed()).containsExactly(survivor.notes.getLast());
    }

    @Test
    void aRecoveryAfterDaysStillFindsTheReceiversJournal() {
        postAndDeliver(3);
        ForkableShard survivor = route.shards.get(A).image();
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

    /** Posts to a copy of a shard, as to a leader whose entries are never committed. */
    private void postUncommitted(ForkableShard survivor, String from, String to) {
        String text = from + " to " + to + " " + (100_000 + posted++);
        survivor.append(SCHEMA.encode(new Post(from, to, text)), ++route.nowMillis);
        survivor.notes.add(text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUncommittedMessagesThatARecoveryKeepsAreNotTakenForRepeats(boolean splitFirst) {
        postAndDeliver(3);
        post("ann", "zoe");
        ForkableShard survivor = route.shards.get(A).image();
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
        ForkableShard survivor = route.shards.get(A).image();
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
        ForkableShard survivor = route.shards.get(A).image();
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
        ForkableShard survivor = route.shards.get(A).image();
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
        ForkableShard survivor = lost.image();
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
            route = new ForkableRoute(SCHEMA);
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
            route = new ForkableRoute(SCHEMA);
            SplittableRandom random = new SplittableRandom(seed);
            Map<ShardId, List<ForkableShard>> pasts = new HashMap<>();
            IntStream.range(0, 300).forEach(i -> act(random, pasts));
            recoverWithUncommittedEntries(random);
            route.settle();
            checkExact("seed " + seed);
        }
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
            route.shards.get(name).level = VersionSupport.SERVICES;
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
