package io.quorate.wal.stripe.store;

import static io.quorate.wal.stripe.store.StoreCalls.CHUNK;
import static io.quorate.wal.stripe.store.StoreCalls.bytesOfSeat;
import static io.quorate.wal.stripe.store.StoreCalls.content;
import static io.quorate.wal.stripe.store.StoreCalls.form;
import static io.quorate.wal.stripe.store.StoreCalls.nodesOf;
import static io.quorate.wal.stripe.store.StoreCalls.read;
import static io.quorate.wal.stripe.store.StoreCalls.rebuild;
import static io.quorate.wal.stripe.store.StoreCalls.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects;
import io.quorate.wal.stripe.store.StripeWorld.Death;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StripedStoreTest {
    private static final int DAY = 86_400_000;

    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(strings = {"raid0:3", "raid1:3", "raid10:2x2", "raid5:3+1", "raid6:4+2", "rs:3+3"})
    void anObjectIsReadWithAnyNodesMissingThatItsRedundancyAllows(String redundancy) throws IOException {
        int stripe = form(redundancy).stripeBytes();
        for (int length : new int[] {0, 1, CHUNK, stripe - 1, stripe, stripe + 1, 7 * stripe + 13, 20 * stripe - 1}) {
            StripeWorld world = new StripeWorld(7, random);
            StripedStore store = world.client();
            byte[] content = content(random, length);
            StripedObject object = write(store, "a", redundancy, content);
            assertThat(store.find("a")).contains(object);
            List<NodeId> nodes = nodesOf(object);
            int survived = object.form().redundancy().failuresSurvived();
            for (int lost = 0; lost < 1 << nodes.size(); lost++) {
                if (Integer.bitCount(lost) <= survived) {
                    for (int i = 0; i < nodes.size(); i++) {
                        if ((lost >> i & 1) == 1) {
                            world.stop(nodes.get(i));
                        }
                    }
                    assertThat(read(store, "a"))
                            .as("%s without %s", length, lost)
                            .isEqualTo(content);
                    nodes.forEach(world::start);
                }
            }
            if (length > 0) {
                nodes.forEach(world::stop);
                assertThatThrownBy(() -> read(store, "a"))
                        .isInstanceOf(UnreadableException.class)
                        .hasMessageContaining("object a cannot be read now: stripe 0 needs");
            }
        }
    }

    private static void flip(StripeWorld world, NodeId node) {
        SimulatedDisk disk = world.disk(node);
        String file = disk.names().get(0);
        disk.flip(file, disk.contentOf(file).length / 2);
    }

    @Test
    void damagedChunksAreReadAroundAndRepaired() throws IOException {
        StripeWorld world = new StripeWorld(6, random);
        StripedStore store = world.client();
        byte[] content = content(random, 100_000);
        StripedObject object = write(store, "a", "raid6:4+2", content);
        flip(world, nodesOf(object).get(0));
        flip(world, nodesOf(object).get(3));
        assertThat(read(store, "a")).isEqualTo(content);
        Scrub.Report found = store.scrub(0, progress -> {});
        assertThat(found.repaired()).isEqualTo(2);
        assertThat(found.findings()).hasSize(2).allMatch(finding -> finding.contains("does not match its checksum"));
        Scrub.Report again = store.scrub(0, progress -> {});
        assertThat(again.findings()).isEmpty();
        assertThat(again.chunks()).isEqualTo(6 * object.stripes());
    }

    @Test
    void whatIsWrittenWhileFilesAreListedIsNotTakenForLost() throws IOException {
        for (int step = 1; step < 20; step++) {
            StripeWorld world = new StripeWorld(4, random);
            Survey survey = world.client(Integer.MAX_VALUE, step, () -> {
                        try {
                            write(world.client(), "a", "raid5:3+1", content(random, 10_000));
                        } catch (IOException e) {
                            throw new AssertionError(e);
                        }
                    })
                    .survey();
            assertThat(survey.objects().published())
                    .allSatisfy(object ->
                            assertThat(survey.count(object, Condition.HELD)).isEqualTo(4));
        }
    }

    @Test
    void nodesThatDoNotTakeChunksAreReplacedByOthers() throws IOException {
        StripeWorld world = new StripeWorld(7, random);
        StripedStore store = world.client();
        NodeId unfit = nodesOf(write(new StripeWorld(7, random).client(), "a", "raid5:3+1", new byte[0]))
                .get(0);
        world.disk(unfit).losePowerAt(1);
        StripedObject object = write(store, "a", "raid5:3+1", content(random, 50_000));
        assertThat(object.held()).hasSize(4);
        assertThat(nodesOf(object)).doesNotContain(unfit);
        NodeId gone = nodesOf(object).get(0);
        world.stop(gone);
        NodeId spare = world.all().stream()
                .filter(node -> !world.isDown(node) && !object.nodes().contains(node))
                .findFirst()
                .orElseThrow();
        world.disk(spare).losePowerAt(5);
        Rebuild.Report report = store.rebuild(new Rebuild.Plan(Set.of(gone), Set.of(spare), 0), progress -> {});
        assertThat(report.left()).isEmpty();
        assertThat(report.seats()).isEqualTo(1);
        assertThat(nodesOf(store.find("a").orElseThrow())).doesNotContain(gone, spare);
        assertThat(List.of(unfit, spare)).as("both were tried").allMatch(world::isDown);
    }

    @Test
    void chunksAreSpreadOverZonesAlsoWhenTheyAreRebuilt() throws IOException {
        StripeWorld world = new StripeWorld(9, random);
        for (int i = 1; i <= 9; i++) {
            world.place(new NodeId("n" + i), i <= 5 ? "a" : i <= 7 ? "b" : "c");
        }
        StripedStore store = world.client();
        byte[] content = content(random, 100_000);
        StripedObject object = write(store, "a", "raid6:4+2", content);
        for (NodeId node : List.of(new NodeId("n6"), new NodeId("n7"))) {
            assertThat(nodesOf(object)).as("two in each zone").contains(node);
            world.stop(node);
        }
        assertThat(read(store, "a")).as("without zone b").isEqualTo(content);
        world.start(new NodeId("n6"));
        world.start(new NodeId("n7"));
        NodeId lost = nodesOf(object).stream()
                .filter(node -> node.value().compareTo("n5") <= 0)
                .findFirst()
                .orElseThrow();
        world.stop(lost);
        rebuild(store, lost);
        assertThat(nodesOf(store.find("a").orElseThrow()).stream()
                        .filter(node -> node.value().compareTo("n5") <= 0))
                .as("again two in zone a")
                .hasSize(2);
    }

    @Test
    void copiesOfTheSameDataAreInDifferentZones() throws IOException {
        StripeWorld world = new StripeWorld(9, random);
        for (int i = 1; i <= 9; i++) {
            world.place(new NodeId("n" + i), "rack-" + i % 3);
        }
        StripedStore store = world.client();
        for (int file = 0; file < 5; file++) {
            byte[] content = content(random, 60_000);
            write(store, "f" + file, "raid10:3x2", content);
            for (int rack = 0; rack < 3; rack++) {
                for (int i = 1; i <= 9; i++) {
                    if (i % 3 == rack) {
                        world.stop(new NodeId("n" + i));
                    }
                }
                assertThat(read(store, "f" + file)).as("without rack %s", rack).isEqualTo(content);
                world.all().forEach(world::start);
            }
        }
    }

    @Test
    void tooFewNodesAreRefusedWithTheNumberNeeded() {
        StripeWorld world = new StripeWorld(6, random);
        world.stop(new NodeId("n2"));
        assertThatThrownBy(() -> write(world.client(), "a", "raid6:4+2", content(random, 10)))
                .isInstanceOf(TooFewNodesException.class)
                .hasMessageContaining("raid6:4+2 needs 6 nodes, and 5 answer; these do not: {n2=down}");
        assertThat(world.objects().drafts()).isEmpty();
    }

    @Test
    void anObjectIsAcknowledgedWhileOneMoreNodeMayBeLost() throws IOException {
        for (int lost = 0; lost <= 2; lost++) {
            StripeWorld world = new StripeWorld(6, random);
            byte[] content = content(random, 150_000);
            for (int i = 1; i <= lost; i++) {
                world.disk(new NodeId("n" + i)).losePowerAt(5 * i);
            }
            if (lost == 2) {
                assertThatThrownBy(() -> write(world.client(), "a", "raid6:4+2", content))
                        .isInstanceOf(TooFewNodesException.class)
                        .hasMessageContaining("4 of 6 nodes are left, and raid6:4+2 needs 5 at least");
                assertThat(world.objects()).isEqualTo(StripedObjects.Listing.EMPTY);
                return;
            }
            StripedObject object = write(world.client(), "a", "raid6:4+2", content);
            assertThat(object.held()).hasSize(6 - lost);
            world.stop(new NodeId("n6"));
            assertThat(read(world.client(), "a")).isEqualTo(content);
        }
    }

    @Test
    void withoutACopyAnObjectIsAcknowledgedOnlyWithAllChunks() {
        StripeWorld world = new StripeWorld(6, random);
        world.disk(new NodeId("n1")).losePowerAt(5);
        NewObject alone = new NewObject("a", StoreCalls.form("raid6:4+2"), Optional.empty());
        assertThatThrownBy(() -> world.client().write(alone, new ByteArrayInputStream(content(random, 150_000))))
                .isInstanceOf(TooFewNodesException.class)
                .hasMessageContaining("5 of 6 nodes are left, and raid6:4+2 needs 6 at least");
        assertThat(world.objects()).isEqualTo(StripedObjects.Listing.EMPTY);
    }

    @ParameterizedTest
    @CsvSource({"raid1:3, 2", "raid1:2, 2", "raid10:3x2, 6", "raid10:2x3, 5"})
    void copiesAreAcknowledgedWhileAnyOneMoreNodeMayBeLost(String redundancy, int needed) throws IOException {
        int width = StoreCalls.form(redundancy).redundancy().width();
        byte[] content = content(random, 150_000);
        for (int left = needed; left >= needed - 1; left--) {
            StripeWorld world = new StripeWorld(width, random);
            for (int node = left + 1; node <= width; node++) {
                world.fill(new NodeId("n" + node));
            }
            if (left < needed) {
                assertThatThrownBy(() -> write(world.client(), "a", redundancy, content))
                        .hasMessageContaining(redundancy + " needs " + needed + " at least");
                return;
            }
            assertThat(write(world.client(), "a", redundancy, content).held()).hasSize(needed);
            for (NodeId node : world.all().stream().sorted().limit(needed).toList()) {
                world.stop(node);
                assertThat(read(world.client(), "a")).isEqualTo(content);
                world.start(node);
            }
        }
    }

    @Test
    void anyPartOfAnObjectIsRead() throws IOException {
        StripeWorld world = new StripeWorld(6, random);
        StripedStore store = world.client();
        byte[] content = content(random, 100_000);
        StripedObject object = write(store, "a", "raid6:4+2", content);
        world.stop(nodesOf(object).get(1));
        try (BlockFile file = store.open(object)) {
            for (int i = 0; i < 200; i++) {
                int from = random.nextInt(content.length);
                int length = random.nextInt(40_000);
                int there = Math.min(length, content.length - from);
                ByteBuffer into = ByteBuffer.allocate(length);
                assertThat(file.read(into, from)).isEqualTo(there);
                assertThat(Arrays.copyOf(into.array(), there))
                        .isEqualTo(Arrays.copyOfRange(content, from, from + there));
                if (i == 100) {
                    store.convert(object, new StripeForm(Redundancy.parse("raid1:2"), 2 * CHUNK));
                    store.collect();
                }
            }
        }
    }

    @Test
    void aReaderGoesOnWhileAnObjectIsConverted() throws IOException {
        StripeWorld world = new StripeWorld(6, random);
        StripedStore store = world.client();
        byte[] content = content(random, 300_000);
        StripedObject object = write(store, "a", "raid6:4+2", content);
        try (InputStream in = store.read(object)) {
            byte[] first = in.readNBytes(20_000);
            StripedObject converted = store.convert(object, new StripeForm(Redundancy.parse("raid5:2+1"), 2 * CHUNK));
            assertThat(store.collect()).isEqualTo(6 * bytesOfSeat(object));
            assertThat(store.find("a")).contains(converted);
            byte[] rest = in.readAllBytes();
            assertThat(first).isEqualTo(Arrays.copyOf(content, first.length));
            assertThat(rest).isEqualTo(Arrays.copyOfRange(content, first.length, content.length));
        }
        assertThat(read(store, "a")).isEqualTo(content);
    }

    @Test
    void aWriterThatDiesAtAnyStepLeavesAllOrNothing() throws IOException {
        byte[] content = content(random, 40_000);
        int steps = Integer.MAX_VALUE;
        int whole = 0;
        for (int step = 1; step < steps; step++) {
            StripeWorld world = new StripeWorld(4, random);
            try {
                write(world.clientThatDiesAt(step), "a", "raid5:3+1", content);
                steps = world.steps();
            } catch (Death died) {
                world.pass(DAY);
            }
            StripedStore next = world.client();
            if (next.find("a").isPresent()) {
                assertThat(read(next, "a")).isEqualTo(content);
                whole++;
            }
            next.collect();
            assertThat(next.survey().unwanted()).isEmpty();
            assertThat(world.objects().drafts()).isEmpty();
            if (next.find("a").isEmpty()) {
                for (NodeId node : world.all()) {
                    assertThat(world.disk(node).names()).as("at step %s", step).isEmpty();
                }
                write(next, "a", "raid5:3+1", content);
            }
        }
        assertThat(whole).as("died behind the commit").isPositive();
    }

    @Test
    void aConversionThatLosesANodeLeavesTheObjectAsItWas() throws IOException {
        StripeWorld world = new StripeWorld(6, random);
        StripedStore store = world.client();
        byte[] content = content(random, 150_000);
        StripedObject object = write(store, "a", "raid1:3", content);
        world.disk(new NodeId("n6")).losePowerAt(5);
        assertThatThrownBy(() -> store.convert(object, form("raid6:4+2")))
                .isInstanceOf(TooFewNodesException.class)
                .hasMessageContaining("5 of 6 nodes are left");
        store.collect();
        assertThat(store.find("a")).contains(object);
        assertThat(read(store, "a")).isEqualTo(content);
    }
}
