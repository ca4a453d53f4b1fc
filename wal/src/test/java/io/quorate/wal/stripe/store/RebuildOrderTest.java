package io.quorate.wal.stripe.store;

import static io.quorate.wal.stripe.store.StoreCalls.content;
import static io.quorate.wal.stripe.store.StoreCalls.nodesOf;
import static io.quorate.wal.stripe.store.StoreCalls.rebuild;
import static io.quorate.wal.stripe.store.StoreCalls.turn;
import static io.quorate.wal.stripe.store.StoreCalls.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.NodeId;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a rebuild does first, and what it leaves alone. */
class RebuildOrderTest {
    private static final Rebuild.Plan ALL = new Rebuild.Plan(Set.of(), Set.of(), 0);
    private static final String RAID5 = "raid5:2+1";

    private final Random random = new Random(1);
    /** Ten stripes. */
    private final byte[] content = content(random, 80_000);

    /** @return the nodes of a file, the first of which has given three chunks to the only free one */
    private List<NodeId> beginAMove(StripeWorld world) throws IOException {
        List<NodeId> nodes = nodesOf(write(world.client(), "a", RAID5, content));
        world.setAside(nodes.get(0), ChunkUse.NONE);
        turn(world, world.turns(), 3);
        return nodes;
    }

    @Test
    void whatMayLoseNoFurtherNodeComesFirst() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        write(world.client(), "a", "raid6:2+2", content);
        world.wipe(nodesOf(write(world.client(), "b", "raid5:3+1", content)).get(0));
        List<String> order = new ArrayList<>();
        world.client().rebuild(ALL, progress -> order.add(progress.object()));
        assertThat(order.stream().distinct()).containsExactly("b", "a");
    }

    @Test
    void whatHasLostTooManyComesLast() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        write(world.client(), "a", "raid5:3+1", content);
        List<NodeId> nodes = nodesOf(write(world.client(), "b", "raid6:2+2", content));
        nodes.subList(0, 2).forEach(world::wipe);
        Rebuild.Report first = turn(world, world.turns(), 2);
        assertThat(first.bytes()).isPositive();
        assertThat(first.left()).isEmpty();
    }

    @Test
    void aLossIsRebuiltWhileSomebodyElseMovesOtherChunksOfTheFile() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        List<NodeId> nodes = beginAMove(world);
        world.wipe(nodes.get(1));
        assertThat(turn(world, world.turns(), 100).seats()).isOne();
    }

    @Test
    void aMoveThatHasBegunGivesUpTheNodeThatLostChunksNeed() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        List<NodeId> nodes = beginAMove(world);
        world.stop(nodes.get(1));
        assertThat(rebuild(world.client(), nodes.get(1)).left())
                .singleElement()
                .asString()
                .contains("is to give up");
        assertThat(world.client().survey().count(world.objects().find("a").orElseThrow(), Condition.HELD))
                .isEqualTo(3);
    }

    @Test
    void whatSomebodyElseWritesIsLeftToThemUntilTheyStop() throws IOException {
        StripeWorld world = new StripeWorld(3, random);
        world.wipe(nodesOf(write(world.client(), "a", RAID5, content)).get(0));
        Turns leader = world.turns();
        Turns other = world.turns();
        for (int i = 0; i < 3; i++) {
            assertThat(turn(world, other, 2).bytes()).isPositive();
            assertThat(turn(world, leader, 100).bytes()).isZero();
        }
        assertThat(turn(world, leader, 100).seats()).isOne();
    }

    @Test
    void aStripeThatCannotBeReadDoesNotHaveAllBeforeItReadInEachTurn() throws IOException {
        StripeWorld world = new StripeWorld(3, random);
        List<NodeId> nodes = nodesOf(write(world.client(), "a", RAID5, content));
        world.wipe(nodes.get(0));
        Turns turns = world.turns();
        turn(world, turns, 3);
        world.stop(nodes.get(1));
        int begun = world.asked(Operation.BEGIN);
        for (int i = 0; i < 4; i++) {
            assertThat(turn(world, turns, 100).left()).hasSize(1);
        }
        world.start(nodes.get(1));
        assertThat(turn(world, turns, 100).seats()).isOne();
        assertThat(world.asked(Operation.BEGIN)).isEqualTo(begun);
    }

    @Test
    void aFileThatIsCollectedMeanwhileDoesNotCountAgainstTheNodeThatTookIt() throws IOException {
        StripeWorld world = new StripeWorld(3, random);
        StripedObject first = write(world.client(), "a", RAID5, content(random, 100));
        write(world.client(), "b", RAID5, content);
        world.wipe(nodesOf(first).get(0));
        StripedStore other = world.client();
        Rebuild.Report report = world.client().rebuild(ALL, progress -> {
            try {
                other.delete(first);
                other.collect();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        assertThat(report.seats()).as("%s", report).isOne();
    }
}
