package io.quorate.wal.stripe.store;

import static io.quorate.wal.stripe.store.StoreCalls.content;
import static io.quorate.wal.stripe.store.StoreCalls.nodesOf;
import static io.quorate.wal.stripe.store.StoreCalls.read;
import static io.quorate.wal.stripe.store.StoreCalls.rebuild;
import static io.quorate.wal.stripe.store.StoreCalls.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.StripeWorld.Death;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where chunks go: over many shards, and where nodes are spare or to hold none. */
class NodeChoiceTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    private final Random random = new Random(1);
    private final byte[] content = content(random, 30_000);

    private static StripedObject now(StripeWorld world, String name) {
        return world.objects().find(name).orElseThrow();
    }

    /** The first node that has nothing of an object. */
    private static NodeId outside(StripeWorld world, StripedObject object) {
        return world.all().stream()
                .filter(node -> !object.nodes().contains(node))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theObjectsOfABatchLoadAllNodesAlikeThoughItLooksOnce() throws IOException {
        StripeWorld world = new StripeWorld(12, random);
        ObjectBatch batch = world.client().batch();
        StripeForm form = new StripeForm(Redundancy.parse("raid5:2+1"), 4096);
        Map<NodeId, Integer> seats = new TreeMap<>();
        for (int object = 0; object < 20; object++) {
            NewObject wanted = new NewObject("o" + object, form, Optional.empty());
            batch.write(wanted, new ByteArrayInputStream(content), content.length)
                    .nodes()
                    .forEach(node -> seats.merge(node, 1, Integer::sum));
        }
        assertThat(seats.values()).hasSize(12).containsOnly(5);
    }

    @Test
    void manyShardsWithOneObjectEachLoadAllNodesAlike() throws IOException {
        Map<NodeId, Integer> seats = new TreeMap<>();
        for (int shard = 0; shard < 400; shard++) {
            StripeWorld world = new StripeWorld(12, random);
            world.regroup(new UUID(0, shard));
            nodesOf(write(world.client(), "a", "raid5:2+1", new byte[1]))
                    .forEach(node -> seats.merge(node, 1, Integer::sum));
        }
        assertThat(seats.values())
                .hasSize(12)
                .allSatisfy(held -> assertThat(held).isBetween(70, 130));
    }

    @Test
    void newObjectsGoToNoNodeThatIsSetAside() throws IOException {
        StripeWorld world = new StripeWorld(5, random);
        world.setAside(N1, ChunkUse.SPARE);
        world.setAside(N2, ChunkUse.NONE);
        for (String name : List.of("a", "b")) {
            assertThat(nodesOf(write(world.client(), name, "raid5:2+1", content)))
                    .doesNotContain(N1, N2);
        }
        assertThatThrownBy(() -> write(world.client(), "c", "raid5:3+1", content))
                .isInstanceOf(TooFewNodesException.class)
                .hasMessageContainingAll("raid5:3+1 needs 4 nodes, and 3 answer", "{n1=spare, n2=none}");
    }

    @Test
    void aWriterWithOnlyASpareLeftGoesOnWithoutTheNodeThatFailed() throws IOException {
        StripeWorld world = new StripeWorld(5, random);
        world.setAside(N1, ChunkUse.SPARE);
        world.disk(N2).losePowerAt(1);
        assertThat(write(world.client(), "a", "raid6:2+2", content).held()).hasSize(3);
    }

    @Test
    void aSpareIsTakenFirstHoweverMuchItHolds() throws IOException {
        StripeWorld world = new StripeWorld(6, random);
        write(world.client(), "small", "raid1:2", new byte[1]);
        NodeId spare =
                nodesOf(write(world.client(), "large", "raid1:2", content)).get(0);
        world.setAside(spare, ChunkUse.SPARE);
        NodeId gone = nodesOf(now(world, "small")).get(0);
        world.stop(gone);
        rebuild(world.client(), gone);
        assertThat(nodesOf(now(world, "small"))).contains(spare);
    }

    @Test
    void aSpareInTheZoneOfAnotherChunkIsTakenLast() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        world.setAside(N1, ChunkUse.SPARE);
        List<NodeId> nodes = nodesOf(write(world.client(), "a", "raid1:2", content));
        world.place(N1, "rack");
        world.place(nodes.get(1), "rack");
        world.stop(nodes.get(0));
        assertThat(rebuild(world.client(), nodes.get(0)).seats()).isOne();
        assertThat(nodesOf(now(world, "a"))).doesNotContain(N1);
    }

    /** Without redundancy there is nothing to make the chunks of but the node itself. */
    @ParameterizedTest
    @ValueSource(strings = {"raid0:3", "raid5:2+1"})
    void aNodeIsEmptiedWithAllChunksThereAtEveryStep(String redundancy) throws IOException {
        boolean died = true;
        for (int step = 1; died; step++) {
            StripeWorld world = new StripeWorld(4, random);
            StripedStore store = world.client();
            NodeId leaving = nodesOf(write(store, "a", redundancy, content)).get(0);
            world.setAside(leaving, ChunkUse.NONE);
            try {
                rebuild(world.clientThatDiesAt(step));
                died = false;
            } catch (Death death) {
                store.collect();
            }
            assertThat(store.survey().count(now(world, "a"), Condition.HELD))
                    .as("step %s", step)
                    .isEqualTo(3);
            assertThat(rebuild(store).left()).isEmpty();
            store.collect();
            assertThat(world.disk(leaving).names()).isEmpty();
            assertThat(read(store, "a")).isEqualTo(content);
        }
    }

    @Test
    void chunksStayWhereOnlyANodeThatIsToHoldNoneCouldTakeThem() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        StripedObject object = write(world.client(), "a", "raid5:2+1", content);
        NodeId leaving = nodesOf(object).get(0);
        NodeId empty = outside(world, object);
        world.setAside(leaving, ChunkUse.NONE);
        world.setAside(empty, ChunkUse.NONE);
        assertThat(rebuild(world.client()).left())
                .singleElement()
                .asString()
                .contains(leaving + " is to give up; raid5:2+1 needs 3 nodes", empty + "=none");
        assertThat(now(world, "a")).isEqualTo(object);
    }

    @Test
    void theLastFreeNodeIsForWhatIsLost() throws IOException {
        StripeWorld world = new StripeWorld(5, random);
        List<NodeId> nodes = nodesOf(write(world.client(), "a", "raid6:2+2", content));
        world.setAside(nodes.get(0), ChunkUse.NONE);
        world.stop(nodes.get(1));
        rebuild(world.client(), nodes.get(1));
        assertThat(world.client().survey().count(now(world, "a"), Condition.HELD))
                .isEqualTo(4);
    }

    @Test
    void whatIsLostIsRebuiltBeforeAnyNodeIsEmptied() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        world.setAside(nodesOf(write(world.client(), "a", "raid1:2", content)).get(0), ChunkUse.NONE);
        world.wipe(nodesOf(write(world.client(), "z", "raid1:2", content)).get(0));
        List<String> order = new ArrayList<>();
        world.client().rebuild(new Rebuild.Plan(Set.of(), Set.of(), 0), progress -> order.add(progress.object()));
        assertThat(order).startsWith("z").endsWith("a");
    }

    @Test
    void aMoveToANodeThatIsToHoldNoneByNowIsCalledOff() throws IOException {
        StripeWorld world = new StripeWorld(3, random);
        StripedObject object = write(world.client(), "a", "raid1:2", content);
        Rebuild.Plan plan = new Rebuild.Plan(Set.of(nodesOf(object).get(0)), Set.of(), 0);
        int written = world.asked(Operation.WRITE);
        world.turns().rebuild(world.client().survey(), plan, () -> world.asked(Operation.WRITE) > written);
        assertThat(now(world, "a").nodes()).hasSize(3);
        world.setAside(outside(world, object), ChunkUse.NONE);
        assertThat(rebuild(world.client()).bytes()).isZero();
        assertThat(now(world, "a")).isEqualTo(object);
    }
}
