package io.quorate.wal.stripe.store;

import static io.quorate.wal.stripe.store.StoreCalls.bytesOfSeat;
import static io.quorate.wal.stripe.store.StoreCalls.content;
import static io.quorate.wal.stripe.store.StoreCalls.nodesOf;
import static io.quorate.wal.stripe.store.StoreCalls.read;
import static io.quorate.wal.stripe.store.StoreCalls.rebuild;
import static io.quorate.wal.stripe.store.StoreCalls.turn;
import static io.quorate.wal.stripe.store.StoreCalls.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.quorate.topology.NodeId;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.store.StripeWorld.Death;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RebuildTest {
    private final Random random = new Random(1);

    @Test
    void lostChunksAreRebuiltWhereNobodyHasOthers() throws IOException {
        StripeWorld world = new StripeWorld(8, random);
        StripedStore store = world.client();
        byte[] content = content(random, 200_000);
        StripedObject object = write(store, "a", "raid6:4+2", content);
        NodeId wiped = nodesOf(object).get(1);
        NodeId gone = nodesOf(object).get(4);
        world.wipe(wiped);
        world.stop(gone);
        assertThat(store.survey().count(object, Condition.LOST)).isEqualTo(1);
        assertThat(store.survey().count(object, Condition.SILENT)).isEqualTo(1);
        assertThat(rebuild(store, gone)).isEqualTo(new Rebuild.Report(2, 2 * bytesOfSeat(object), List.of()));
        StripedObject rebuilt = store.find("a").orElseThrow();
        assertThat(nodesOf(rebuilt)).doesNotContain(gone).contains(wiped);
        assertThat(store.survey().count(rebuilt, Condition.HELD)).isEqualTo(6);
        world.start(gone); // with what it had: nobody wants it any more
        assertThat(store.survey().unwanted().keySet()).containsExactly(gone);
        assertThat(store.collect()).isEqualTo(bytesOfSeat(object));
        assertThat(world.disk(gone).names()).isEmpty();
        assertThat(read(store, "a")).isEqualTo(content);
    }

    @Test
    void withoutANodeForThemLostChunksWait() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        StripedStore store = world.client();
        StripedObject object = write(store, "a", "raid5:3+1", content(random, 50_000));
        NodeId gone = nodesOf(object).get(0);
        world.stop(gone);
        assertThat(rebuild(store)).as("a silent node may come back").isEqualTo(new Rebuild.Report(0, 0, List.of()));
        assertThat(rebuild(store, gone).left())
                .singleElement()
                .asString()
                .contains("no node is left for the chunks that " + gone + " has lost; raid5:3+1 needs 4 nodes");
    }

    @Test
    void whatARemovedNodeHeldIsMissed() throws IOException {
        StripeWorld world = new StripeWorld(5, random);
        StripedStore store = world.client();
        StripedObject object = write(store, "a", "raid5:3+1", content(random, 50_000));
        NodeId removed = nodesOf(object).get(2);
        world.remove(removed);
        assertThat(store.survey().silent()).containsKey(removed);
        assertThat(rebuild(store, removed).seats()).isEqualTo(1);
        assertThat(nodesOf(store.find("a").orElseThrow())).doesNotContain(removed);
    }

    @Test
    void aRebuildThatDiesAtAnyStepIsGoneOnWith() throws IOException {
        byte[] content = content(random, 40_000);
        List<Long> written = new ArrayList<>();
        for (int step = 1; ; step++) {
            StripeWorld world = new StripeWorld(5, random);
            StripedObject object = write(world.client(), "a", "raid5:3+1", content);
            NodeId gone = nodesOf(object).get(2);
            world.stop(gone);
            boolean died = false;
            try {
                rebuild(world.clientThatDiesAt(step), gone);
            } catch (Death death) {
                died = true;
            }
            written.add(rebuild(world.client(), gone).bytes());
            StripedObject rebuilt = world.client().find("a").orElseThrow();
            assertThat(world.client().survey().count(rebuilt, Condition.HELD)).isEqualTo(4);
            assertThat(read(world.client(), "a")).isEqualTo(content);
            if (!died) {
                break;
            }
        }
        assertThat(written)
                .as("what was there was not written again")
                .isSortedAccordingTo((a, b) -> Long.compare(b, a));
        assertThat(written.stream().distinct().count()).isGreaterThan(3);
    }

    @Test
    void whatIsRemovedMeanwhileKeepsNothingElseFromBeingRebuilt() throws IOException {
        StripeWorld world = new StripeWorld(6, random);
        StripedStore store = world.client();
        StripedObject moving = write(store, "a", "raid5:3+1", content(random, 20_000));
        NodeId gone = nodesOf(moving).get(0);
        world.stop(gone);
        try {
            rebuild(world.clientThatDiesAt(30), gone);
        } catch (Death death) {
            world.start(gone);
        }
        NodeId begun = store.find("a")
                .orElseThrow()
                .seats()
                .get(0)
                .next()
                .orElseThrow()
                .node();
        StripedObject other = write(store, "b", "rs:2+2", content(random, 20_000));
        NodeId wiped = nodesOf(other).stream()
                .filter(node -> !node.equals(begun) && !nodesOf(moving).contains(node))
                .findFirst()
                .orElseThrow();
        world.wipe(wiped);
        world.stop(begun);
        Survey survey = store.survey();
        store.delete(moving);
        Rebuild.Report report = store.rebuild(survey, new Rebuild.Plan(Set.of(), Set.of(), 0), progress -> {});
        assertThat(report.seats()).isEqualTo(1);
    }

    @Test
    void ofTwoRebuildsTheLaterOneCounts() throws IOException {
        StripeWorld world = new StripeWorld(6, random);
        byte[] content = content(random, 40_000);
        StripedObject object = write(world.client(), "a", "raid5:3+1", content);
        NodeId gone = nodesOf(object).get(0);
        world.stop(gone);
        List<Rebuild.Report> second = new ArrayList<>();
        Rebuild.Report first = world.client().rebuild(new Rebuild.Plan(Set.of(gone), Set.of(), 0), progress -> {
            if (second.isEmpty()) {
                second.add(new Rebuild.Report(0, 0, List.of()));
                try {
                    NodeId target = world.objects()
                            .published()
                            .get(0)
                            .seats()
                            .get(0)
                            .next()
                            .orElseThrow()
                            .node();
                    second.add(rebuild(world.client(), gone, target));
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            }
        });
        assertThat(second.get(1).seats()).isEqualTo(1);
        assertThat(first.seats()).isZero();
        assertThat(first.left()).isEmpty();
        StripedObject now = world.client().find("a").orElseThrow();
        assertThat(world.client().survey().count(now, Condition.HELD)).isEqualTo(4);
        assertThat(read(world.client(), "a")).isEqualTo(content);
    }

    @Test
    void aTurnGoesOnWithoutTheNodeReadingWhatEarlierOnesWrote() throws IOException {
        StripeWorld world = new StripeWorld(3, random);
        byte[] content = content(random, 80_000); // ten stripes
        StripedObject object = write(world.client(), "a", "raid5:2+1", content);
        world.wipe(nodesOf(object).get(0));
        int begun = world.asked(Operation.BEGIN);
        Turns turns = world.turns();
        List<Rebuild.Report> reports = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            reports.add(turn(world, turns, 3));
        }
        assertThat(reports).extracting(Rebuild.Report::seats).containsExactly(0, 0, 0, 1);
        assertThat(reports.stream().mapToLong(Rebuild.Report::bytes).sum()).isEqualTo(bytesOfSeat(object));
        assertThat(world.asked(Operation.BEGIN)).isEqualTo(begun + 1);
        world.stop(nodesOf(object).get(1));
        assertThat(read(world.client(), "a")).isEqualTo(content);
    }

    @Test
    void progressCountsWhatIsLeftAndNotWhatAnEarlierRunWrote() throws IOException {
        StripeWorld world = new StripeWorld(3, random);
        StripedObject object = write(world.client(), "a", "raid5:2+1", content(random, 80_000));
        write(world.client(), "b", "raid5:2+1", content(random, 80_000));
        world.wipe(nodesOf(object).get(0));
        long left = 2 * bytesOfSeat(object) - turn(world, world.turns(), 3).bytes();
        List<Progress> told = new ArrayList<>();
        world.client().rebuild(new Rebuild.Plan(Set.of(), Set.of(), 0), told::add);
        assertThat(told).hasSize(17).extracting(Progress::doneBytes).isSorted().doesNotHaveDuplicates();
        assertThat(told).allSatisfy(now -> assertThat(now.totalBytes()).isCloseTo(left, withinPercentage(2)));
        assertThat(told).last().isEqualTo(new Progress("b", left, left));
    }

    @Test
    void whatANodeLosesBetweenTurnsIsWrittenAgain() throws IOException {
        byte[] content = content(random, 80_000);
        for (int seed = 0; seed < 20; seed++) {
            StripeWorld world = new StripeWorld(3, new Random(seed));
            List<NodeId> nodes = nodesOf(write(world.client(), "a", "raid5:2+1", content));
            world.wipe(nodes.get(0));
            Turns turns = world.turns();
            turn(world, turns, 3);
            world.stop(nodes.get(0));
            world.start(nodes.get(0));
            for (int i = 0; i < 8; i++) {
                turn(world, turns, 3);
            }
            world.stop(nodes.get(1));
            assertThat(read(world.client(), "a")).as("seed %s", seed).isEqualTo(content);
        }
    }
}
