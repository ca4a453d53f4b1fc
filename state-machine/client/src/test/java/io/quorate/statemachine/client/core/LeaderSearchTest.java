package io.quorate.statemachine.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.authority.GenerationFloor;
import io.quorate.statemachine.client.wire.ResponseCodec;
import io.quorate.statemachine.client.wire.ServerResponse.Location;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.retry.Backoff;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class LeaderSearchTest {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final String NODE = "127.0.0.1:1";
    private static final Location NOBODY_LEADS = new Location(
            1,
            Optional.of(PeerId.parse("n1.00000000deadbeef")),
            Optional.of(new UUID(0, 1)),
            Optional.empty(),
            1,
            Lsn.ZERO,
            List.of());

    /** While there is no leader: early questions find it soon, later ones leave nodes the time to elect it. */
    @Property(tries = 50)
    void aSearchAsksOftenAtFirstAndNeverMuchLaterThanItHasLasted(@ForAll long seed) {
        List<Long> asked = askedAtMillis(seed, 3_000);
        assertThat(asked.get(0)).isZero();
        assertThat(asked.stream().filter(at -> at <= 1_000).count())
                .as("rounds of the first second")
                .isBetween(10L, 20L);
        for (int i = 1; i < asked.size(); i++) {
            assertThat(asked.get(i) - asked.get(i - 1))
                    .as("pause at %s", asked.get(i - 1))
                    .isLessThanOrEqualTo(Math.max(50, asked.get(i - 1)));
        }
    }

    /** Where a member answers, addresses and TLS are right: the others are down. */
    @Example
    void settingsAreDoubtedOnlyWhereNoMemberAnswers() {
        LeaderSearch search = new LeaderSearch(
                List.of(NODE, "127.0.0.1:2"),
                new KnownAddresses(),
                new Backoff(50 * MILLI, 1_000 * MILLI),
                new Random(1));
        search.want(0);
        search.due(0);
        search.lost("127.0.0.1:2", "connection to node 127.0.0.1:2: refused", 0);
        assertThat(search.trouble()).contains("127.0.0.1:2: refused", "do TLS settings agree?");
        search.located(NODE, NOBODY_LEADS, 0);
        assertThat(search.trouble())
                .contains("no leader was found", "127.0.0.1:2: refused")
                .doesNotContain("TLS", "recover");
    }

    /** Returns a leader's answer as it arrives over the wire. */
    private static Location leads(long generation, long epoch) {
        Location answer = new Location(
                        1,
                        NOBODY_LEADS.self(),
                        Optional.of(new UUID(0, generation)),
                        NOBODY_LEADS.self(),
                        epoch,
                        Lsn.ZERO,
                        List.of())
                .withFloor(new GenerationFloor(Generation.FIRST, new Generation(generation)));
        return (Location)
                ResponseCodec.decode(ResponseCodec.encode(List.of(answer)).joined())
                        .get(0);
    }

    @Example
    void theNewestGenerationIsPreferredAndNeverLeft() {
        LeaderSearch search = new LeaderSearch(
                List.of("old:1", "new:1"), new KnownAddresses(), new Backoff(MILLI, MILLI), new Random(1));
        search.want(0);
        search.due(0);
        search.located("old:1", leads(1, 9), 0);
        assertThat(search.leader()).as("while a seed may know better").isEmpty();
        long later = SeedPoll.GENERATION_GRACE_NANOS;
        search.located("old:1", leads(1, 9), later);
        assertThat(search.leader()).contains("old:1");
        search.located("new:1", leads(2, 1), later);
        assertThat(search.leader()).contains("new:1");

        search.lost("new:1", "down", later);
        search.located("old:1", leads(1, 9), later);
        assertThat(search.leader()).as("after the newer leader is lost").isEmpty();
        assertThat(search.trouble()).contains("old:1 serves generation 1");
    }

    private static List<Long> askedAtMillis(long seed, long untilMillis) {
        LeaderSearch search = new LeaderSearch(
                List.of(NODE), new KnownAddresses(), new Backoff(50 * MILLI, 1_000 * MILLI), new Random(seed));
        List<Long> asked = new ArrayList<>();
        search.want(0);
        for (long now = 0; now < untilMillis * MILLI; now += MILLI) {
            if (!search.due(now).isEmpty()) {
                asked.add(now / MILLI);
                search.located(NODE, NOBODY_LEADS, now);
            }
        }
        return asked;
    }

    @Example
    void theAddressesThatAnotherShardHasLearnedAreAskedOnlyIfNoOwnOneAnswers() {
        KnownAddresses cluster = new KnownAddresses();
        cluster.add("other:1");
        LeaderSearch search = new LeaderSearch(List.of(NODE), cluster, new Backoff(MILLI, MILLI), new Random(1));
        search.want(0);
        assertThat(search.due(0)).containsExactly(NODE);
        search.located(NODE, NOBODY_LEADS, 0);
        assertThat(search.due(1_000 * MILLI)).containsExactly(NODE);

        search.lost(NODE, "refused", 1_000 * MILLI);

        assertThat(search.due(2_000 * MILLI)).containsExactly(NODE, "other:1");
    }

    /** The rounds of questions of each of 1,000 searches in the second half of a minute. */
    private static int[] roundsOfManyShards(Location answer, BiConsumer<LeaderSearch, Long> everyQuarterSecond) {
        KnownAddresses cluster = new KnownAddresses();
        Random random = new Random(1);
        List<LeaderSearch> searches = Stream.generate(
                        () -> new LeaderSearch(List.of(NODE), cluster, new Backoff(10 * MILLI, 250 * MILLI), random))
                .limit(1_000)
                .toList();
        int[] rounds = new int[searches.size()];
        for (long millis = 0; millis < 60_000; millis += 25) {
            for (int shard = 0; shard < rounds.length; shard++) {
                LeaderSearch search = searches.get(shard);
                if (millis % 250 == 0) {
                    everyQuarterSecond.accept(search, millis * MILLI);
                }
                if (!search.due(millis * MILLI).isEmpty()) {
                    rounds[shard] += millis >= 30_000 ? 1 : 0;
                    search.located(NODE, answer, millis * MILLI);
                }
            }
        }
        return rounds;
    }

    @Example
    void aThousandShardsWithoutLeadersEachAskAboutEveryFourSeconds() {
        assertThat(Arrays.stream(roundsOfManyShards(NOBODY_LEADS, LeaderSearch::want)))
                .allMatch(rounds -> rounds >= 7 && rounds <= 9);
    }

    @Example
    void aThousandSlowLeadersAreDoubtedAtTheSharedPace() {
        assertThat(Arrays.stream(roundsOfManyShards(leads(1, 1), LeaderSearch::doubt)))
                .allMatch(rounds -> rounds >= 14 && rounds <= 18);
    }
}
