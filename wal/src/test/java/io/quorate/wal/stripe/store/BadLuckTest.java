package io.quorate.wal.stripe.store;

import static io.quorate.wal.stripe.store.StoreCalls.content;
import static io.quorate.wal.stripe.store.StoreCalls.form;
import static io.quorate.wal.stripe.store.StoreCalls.nodesOf;
import static io.quorate.wal.stripe.store.StoreCalls.read;
import static io.quorate.wal.stripe.store.StoreCalls.rebuild;
import static io.quorate.wal.stripe.store.StoreCalls.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.topology.NodeId;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What happens to writers and rebuilds that live on, at each of their steps. */
class BadLuckTest {
    private static final String RAID6 = "raid6:2+2";

    private final Random random = new Random(1);
    private final byte[] content = content(random, 3 * form(RAID6).stripeBytes() + 5);

    private interface Story {
        /** @return the steps of the client that met it */
        int at(StripeWorld world, int step) throws IOException;
    }

    private void atEachStep(int nodes, Story story) throws IOException {
        int step = 1;
        while (story.at(new StripeWorld(nodes, random), step) >= step) {
            step++;
        }
        assertThat(step).isGreaterThan(30);
    }

    private static boolean isAcknowledged(StripedStore store, byte[] bytes) {
        try {
            write(store, "a", RAID6, bytes);
            return true;
        } catch (IOException failed) {
            return false;
        }
    }

    private static int held(StripeWorld world) throws IOException {
        return world.client().survey().count(world.objects().find("a").orElseThrow(), Condition.HELD);
    }

    @Test
    void aWriterThatIsCutOffLeavesAllOrNothing() throws IOException {
        Set<Boolean> thereThoughFailed = new HashSet<>();
        atEachStep(4, (world, step) -> {
            boolean acknowledged =
                    isAcknowledged(world.client(Integer.MAX_VALUE, step, () -> world.cutOff(true)), content);
            int steps = world.steps();
            boolean there = world.objects().find("a").isPresent();
            if (!acknowledged) {
                thereThoughFailed.add(there);
            }
            if (!acknowledged && !there) {
                write(world.client(), "a", RAID6, content);
            }
            world.client().collect();
            assertThat(read(world.client(), "a")).isEqualTo(content);
            assertThat(world.all()).allMatch(node -> world.disk(node).names().size() == 1);
            return steps;
        });
        assertThat(thereThoughFailed).hasSize(2);
    }

    @Test
    void ofTwoWritersOfOneNameOneIsAcknowledgedAndItsBytesAreRead() throws IOException {
        byte[] other = content(random, content.length);
        atEachStep(4, (world, step) -> {
            StripedStore second = world.client();
            List<byte[]> acknowledged = new ArrayList<>();
            StripedStore first = world.client(Integer.MAX_VALUE, step, () -> {
                if (isAcknowledged(second, other)) {
                    acknowledged.add(other);
                }
            });
            if (isAcknowledged(first, content)) {
                acknowledged.add(content);
            }
            second.collect();
            assertThat(acknowledged).as("step %s", step).containsExactly(read(second, "a"));
            return world.steps();
        });
    }

    @Test
    void aDiskThatFillsCostsOneChunkWhichAnotherNodeTakes() throws IOException {
        NodeId spare = new NodeId("n5");
        atEachStep(5, (world, step) -> {
            world.setAside(spare, ChunkUse.SPARE);
            write(world.client(Integer.MAX_VALUE, step, () -> world.fill(new NodeId("n1"))), "a", RAID6, content);
            int steps = world.steps();
            assertThat(read(world.client(), "a")).isEqualTo(content);
            assertThat(rebuild(world.client()).left()).isEmpty();
            assertThat(held(world)).isEqualTo(4);
            return steps;
        });
    }

    @Test
    void aDiskThatFillsLeavesAllOfAnObjectWithoutACopyOrNothing() throws IOException {
        Set<Boolean> outcomes = new HashSet<>();
        atEachStep(5, (world, step) -> {
            world.setAside(new NodeId("n5"), ChunkUse.SPARE);
            StripedStore store = world.client(Integer.MAX_VALUE, step, () -> world.fill(new NodeId("n1")));
            boolean refused = catchThrowable(() -> writeWhole(store)) instanceof TooFewNodesException;
            int steps = world.steps();
            outcomes.add(refused);
            if (refused) {
                assertThat(world.objects()).isEqualTo(Listing.EMPTY);
                world.setAside(new NodeId("n5"), ChunkUse.NORMAL);
                writeWhole(world.client());
            }
            assertThat(held(world)).isEqualTo(4);
            assertThat(read(world.client(), "a")).isEqualTo(content);
            return steps;
        });
        assertThat(outcomes).hasSize(2);
    }

    private StripedObject writeWhole(StripedStore store) throws IOException {
        NewObject wanted = new NewObject("a", form(RAID6), Optional.empty());
        return store.batch().write(wanted, new ByteArrayInputStream(content), content.length);
    }

    /** Found by reading: it was chosen again and again, since it held the least, and each attempt gave its room back. */
    @Test
    void aNodeWithRoomForAPartOfAnObjectIsPassedOver() throws IOException {
        for (int node = 1; node <= 5; node++) {
            StripeWorld world = new StripeWorld(5, random);
            NodeId tight = new NodeId("n" + node);
            world.leaveRoom(tight, 3);
            StripedObject object = writeWhole(world.client());
            assertThat(object.nodes()).doesNotContain(tight);
            assertThat(world.client().convert(object, form("rs:2+2")).nodes()).doesNotContain(tight);
        }
    }

    @Test
    void aFileThatWasCutCountsAsLostAndIsRebuilt() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        writeWhole(world.client());
        SimulatedDisk disk = world.disk(new NodeId("n1"));
        try (BlockFile file = disk.open(disk.names().get(0))) {
            file.truncate(file.size() - 1);
        }
        assertThat(held(world)).isEqualTo(3);
        assertThat(rebuild(world.client()).seats()).isOne();
        assertThat(held(world)).isEqualTo(4);
    }

    @Test
    void aWriterWhoseChunksWereCollectedDoesNotBlameTheNodes() throws IOException {
        atEachStep(4, (world, step) -> {
            StripedStore other = world.client();
            Throwable failure = catchThrowable(() -> writeWhole(world.client(Integer.MAX_VALUE, step, () -> {
                world.pass(TimeUnit.DAYS.toMillis(2));
                assertThatCode(other::collect).doesNotThrowAnyException();
            })));
            assertThat(failure == null || failure instanceof RefusedException)
                    .as("step %s: %s", step, failure)
                    .isTrue();
            return world.steps();
        });
    }

    @Test
    void whoRemovesWhatWasWrittenAnewMeanwhileIsToldThatItStays() throws IOException {
        StripedStore store = new StripeWorld(4, random).client();
        StripedObject first = writeWhole(store);
        store.convert(first, form("raid1:2"));
        assertThatThrownBy(() -> store.delete(first)).isInstanceOf(RefusedException.class);
        assertThat(read(store, "a")).isEqualTo(content);
    }

    @Test
    void aRebuildOutlivesTheLossOfANodeThatItReads() throws IOException {
        atEachStep(6, (world, step) -> {
            List<NodeId> nodes = nodesOf(write(world.client(), "a", RAID6, content));
            world.stop(nodes.get(0));
            Rebuild.Report report =
                    rebuild(world.client(Integer.MAX_VALUE, step, () -> world.stop(nodes.get(1))), nodes.get(0));
            int steps = world.steps();
            assertThat(report.seats()).isOne();
            world.stop(nodes.get(1));
            world.stop(nodes.get(2));
            assertThat(read(world.client(), "a")).isEqualTo(content);
            return steps;
        });
    }

    @Test
    void noNodeIsEmptiedOntoTheOneThatASilentHolderMayNeed() throws IOException {
        StripeWorld world = new StripeWorld(5, random);
        List<NodeId> nodes = nodesOf(write(world.client(), "a", RAID6, content));
        world.setAside(nodes.get(0), ChunkUse.NONE);
        world.stop(nodes.get(1));
        assertThat(rebuild(world.client()).left()).singleElement().asString().contains("keeps its chunks");
        rebuild(world.client(), nodes.get(1));
        assertThat(held(world)).isEqualTo(4);
    }

    @Test
    void noMemoryIsUsedAgainWhileItsChunkIsOnItsWay() throws IOException {
        StripeWorld world = new StripeWorld(4, random);
        world.sendLate();
        byte[] many = content(random, 30 * form(RAID6).stripeBytes());
        assertThat(write(world.client(), "a", RAID6, many).held()).hasSize(4);
        assertThat(read(world.client(), "a")).isEqualTo(many);
    }

    @Test
    void aFileThatGrowsIsWrittenUpToWhereItEndedFirst() throws IOException {
        for (int end : new int[] {5, form(RAID6).chunkBytes(), form(RAID6).stripeBytes() + 5}) {
            InputStream growing = new ByteArrayInputStream(content, 0, end) {
                @Override
                public synchronized int read(byte[] into, int offset, int length) {
                    int read = super.read(into, offset, length);
                    count = read < 0 ? buf.length : count;
                    return read;
                }
            };
            StripedStore store = new StripeWorld(4, random).client();
            StripedObject written = store.write(new NewObject("a", form(RAID6), Optional.empty()), growing);
            assertThat(read(store, written.name())).isEqualTo(Arrays.copyOf(content, end));
        }
    }
}
