package io.quorate.topology.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges.Range;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendingRoutesTest {
    private static final ShardId A = new ShardId("a");

    private static List<ShardId> shards(String letters) {
        return letters.chars()
                .mapToObj(it -> new ShardId(Character.toString(it)))
                .toList();
    }

    /** Reads hash rings such as {@code bank=ab next=acd}. */
    private static Map<String, Route> routes(String text) {
        Map<String, Route> routes = new HashMap<>();
        Arrays.stream(text.split(" "))
                .filter(route -> !route.isEmpty())
                .map(route -> route.split("="))
                .forEach(route -> routes.put(route[0], new HashRing(shards(route[1]))));
        return routes;
    }

    @ParameterizedTest
    @CsvSource({
        "a second route,                   bank=ab,         bank=ab next=acd, abcd, a",
        "the same shards swapped,          bank=ab,         bank=ab next=ba,  ab,   ab",
        "a part of the route,              bank=ab,         bank=ab one=a,    ab,   a",
        "a deletion,                       bank=ab,         '',               ab,   ab",
        "a replacement,                    bank=ab,         next=ac,          abc,  ab",
        "a replacement of a single shard,  bank=a,          next=ab,          ab,   a",
        "a first route,                    '',              bank=ab,          ab,   ''",
        "an alias,                         bank=ab,         bank=ab too=aabb, ab,   ''",
        "the deletion of an alias,         bank=ab too=ab,  too=ab,           ab,   ''",
        "a new name,                       bank=ab,         money=ab,         ab,   ''",
        "a route of other shards,          bank=ab,         bank=ab copy=cd,  abcd, ''",
        "a split,                          bank=ab,         bank=aacd,        abcd, ''",
        "a deletion with a single shard,   bank=a,          '',               a,    ''",
        "a deletion after a removal,       bank=ab,         '',               a,    ''",
        "a replacement after a removal,    bank=ab,         next=ac,          ac,   ''",
        "the end of a conflict,            bank=ab next=ac, bank=ab,          abc,  ''",
        "a step towards that end,          x=ab y=ac z=ad,  x=ab y=ac,        abcd, ''"
    })
    void onlyAChangeThatDivertsMessagesIsRefused(
            String change, String from, String to, String existing, String objecting) {
        Map<String, Route> before = routes(from);
        Map<String, Route> after = routes(to);
        Set<ShardId> all = new TreeSet<>(shards(existing));

        assertThat(all)
                .filteredOn(shard -> new SendingRoutes(shard, before)
                        .conflictAfter(new SendingRoutes(shard, after))
                        .or(() -> SendingRoutes.diversion(shard, before, after, all))
                        .isPresent())
                .as(change)
                .containsExactlyElementsOf(shards(objecting));
    }

    @Test
    void theLargerOfTwoRoutesIsNoDestination() {
        assertThat(new SendingRoutes(A, routes("bank=ab next=acd")).route()).isEmpty();
    }

    @Test
    void routesOfOneShardAgreeIfTheyHaveTheSameKeys() {
        Route ring = new HashRing(List.of(A));
        Route all = new KeyRanges(List.of(new Range("", "", A)));
        Route some = new KeyRanges(List.of(new Range("", "m", A)));

        assertThat(new SendingRoutes(A, Map.of("ring", ring, "all", all)).isAmbiguous())
                .isFalse();
        assertThat(new SendingRoutes(A, Map.of("ring", ring, "some", some)).isAmbiguous())
                .isTrue();
    }
}
