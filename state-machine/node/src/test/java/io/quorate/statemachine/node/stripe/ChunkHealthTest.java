package io.quorate.statemachine.node.stripe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.Place;
import io.quorate.wal.stripe.Seat;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.chunk.ChunkFile;
import io.quorate.wal.stripe.chunk.HeldChunks;
import io.quorate.wal.stripe.store.Survey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChunkHealthTest {
    private static final UUID GROUP = new UUID(1, 1);
    private static final ShardId SHARD = new ShardId("s");
    private static final Lsn VERSION = new Lsn(7);

    private static NodeId node(int seat) {
        return new NodeId("n" + seat);
    }

    private static StripedObject object(String name, String redundancy) {
        StripeForm form = new StripeForm(Redundancy.parse(redundancy), 4096);
        List<Integer> seats =
                IntStream.range(0, form.redundancy().width()).boxed().toList();
        return StripedObject.begun(
                        name,
                        VERSION,
                        form,
                        seats.stream().map(ChunkHealthTest::node).toList())
                .written(Set.copyOf(seats), 100, 0);
    }

    private static Listing listing(StripedObject... objects) {
        return new Listing(List.of(objects), List.of(), Optional.empty());
    }

    /** Each letter is a seat's node, which holds its chunks, was wiped, is silent, or was removed from the cluster. */
    private static ChunkHealth surveyed(StripedObject object, String nodes) {
        Map<NodeId, Map<ChunkFile, HeldChunks>> held = new HashMap<>();
        Map<NodeId, String> silent = new HashMap<>();
        for (int seat = 0; seat < nodes.length(); seat++) {
            ChunkFile file = ChunkFile.of(GROUP, object, seat);
            switch (nodes.charAt(seat)) {
                case 'h' -> held.put(node(seat), Map.of(file, new HeldChunks(file, true, ChunkFile.bytesOf(object))));
                case 'w' -> held.put(node(seat), Map.of());
                default -> silent.put(node(seat), "refused");
            }
        }
        return ChunkHealth.of(
                new Survey(GROUP, listing(object), listing(object), held, silent, Map.of()),
                node -> nodes.charAt(Integer.parseInt(node.value().substring(1))) == 'r');
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            raid5:2+1,  hhh,
            raid5:2+1,  hwh,  STRIPES_DEGRADED
            raid5:2+1,  hsh,  STRIPES_DEGRADED
            raid5:2+1,  hws,  STRIPES_DEGRADED
            raid5:2+1,  hww,  STRIPES_LOST
            raid0:2,    hw,   STRIPES_LOST
            raid10:2x2, whhw, STRIPES_DEGRADED
            raid10:2x2, wwhh, STRIPES_LOST
            """)
    void aFileIsLostOnlyIfNoNodeThatMayReturnCanSaveIt(String redundancy, String nodes, Code code) {
        StripedObject file = object("f", redundancy);

        List<ClusterFinding> findings = surveyed(file, nodes).findings(SHARD, listing(file), List.of());

        assertThat(findings)
                .extracting(ClusterFinding::code)
                .containsExactlyElementsOf(Stream.ofNullable(code).toList());
        assertThat(findings.stream()
                        .flatMap(finding -> finding.actions().stream())
                        .anyMatch(NextAction::givesUpData))
                .isEqualTo(code == Code.STRIPES_LOST);
    }

    @Test
    void aRemovedNodeCannotReturnWithItsChunks() {
        StripedObject file = object("f", "raid5:2+1");

        assertThat(surveyed(file, "hwr").findings(SHARD, listing(file), List.of()))
                .extracting(ClusterFinding::code)
                .containsExactly(Code.STRIPES_LOST);
    }

    @Test
    void aFindingEndsAsSoonAsTheFileIsRebuiltOrDeleted() {
        StripedObject file = object("f", "raid1:2");
        ChunkHealth health = surveyed(file, "hw");
        Seat rebuilt = new Seat(new Place(node(1), new Lsn(9)), true, Optional.empty());
        Seat begun = new Seat(file.seats().get(1).place(), true, Optional.of(rebuilt.place()));
        Function<Seat, Listing> with = seat -> listing(new StripedObject(
                "f", VERSION, file.form(), List.of(file.seats().get(0), seat), 100, 0));

        assertThat(health.findings(SHARD, with.apply(begun), List.of())).hasSize(1);
        assertThat(health.findings(SHARD, with.apply(rebuilt), List.of())).isEmpty();
        assertThat(health.findings(SHARD, listing(), List.of())).isEmpty();
    }

    @Test
    void aLostSegmentNamesOnlyTheSlotsThatNeedIt() {
        StripedObject segment = object(new ColdSegment(new Lsn(1), new Lsn(50)).name(), "raid1:2");
        List<Slot> slots = List.of(
                new Slot("behind", new Lsn(49), 0, Slot.Condition.ACTIVE, "", false),
                new Slot("past", new Lsn(50), 0, Slot.Condition.ACTIVE, "", false));

        assertThat(surveyed(segment, "ww")
                        .findings(SHARD, listing(segment), slots)
                        .get(0)
                        .actions())
                .map(action -> action.explained(""))
                .containsExactly(NextAction.giveUp("slots", "drop", "s", "behind"), NextAction.WAIT);
    }
}
