package io.quorate.tests.storage;

import static io.quorate.tests.cluster.StripedCluster.PATIENCE;
import static io.quorate.tests.cluster.StripedCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Shipping;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.topology.Peer;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.segment.SealedSegment.Range;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.StripeCommand.Tier;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Log that lies in stripes and nowhere else is the same for all who read it. One story, since segments of 64 MiB take long to fill. */
@Tag("chaos")
class ColdLogTest {
    private static final StripeForm FORM = new StripeForm(Redundancy.parse("raid6:3+2"), 1 << 20);
    /** Of the second segment: the policy changes while the first lies in stripes. */
    private static final StripeForm LATER_FORM = new StripeForm(Redundancy.parse("rs:2+2"), 1 << 19);

    private static final int ENTRY_BYTES = 15_000;
    /** A little more than a segment. */
    private static final int ENTRIES = 4_700;

    private static final int AT_ONCE = 50;

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private final NavigableMap<Lsn, UUID> written = new TreeMap<>();
    private StripedCluster cluster;

    /** Notes what it applies outside its state: a copy of the state cannot stand in for entries that were not read. */
    private record Notes(Map<Lsn, UUID> applied) implements Application {
        Notes() {
            this(new ConcurrentSkipListMap<>());
        }

        @Override
        public String name() {
            return "notes";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            applied.put(entry.lsn(), digest(entry.payload()));
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return Bytes.EMPTY;
        }
    }

    private static UUID digest(Bytes bytes) {
        return UUID.nameUUIDFromBytes(bytes.toArray());
    }

    @Test
    void readersStandbysAndArchivesGetEveryByteAfterAFailoverAndWithTwoHoldersStopped() throws IOException {
        Notes followed = new Notes();
        try (StripedCluster primary = new StripedCluster(directory.resolve("primary"), 3, Notes::new);
                InProcessCluster standby = standby("standby", followed)) {
            cluster = primary;
            createSlot("reader", "");
            createSlot("standby", standby.peer("n1").address());
            createSlot("archive", "archive:" + directory.resolve("archive") + " flush=1");
            append(AT_ONCE);
            ship("standby", "archive");
            Lsn shipped = written.lastKey();

            List<Range> segments = sealTwoSegmentsAlikeOnAllMembers();
            assertCopiesStayIfAHolderFails(segments);
            moveOneSegmentBeforeAFailoverAndOneAfter();
            replaceAMember();
            assertTailOfEachMember();

            List.of("h1", "h2", "h3").forEach(cluster.nodes::stop);
            assertNowhereElse(segments.get(0));
            cluster.startHolders();
            List.of("h2", "h4").forEach(cluster.nodes::stop);
            assertTailOfEachMember();

            assertThat(followed.applied)
                    .doesNotContainKey(written.floorKey(segments.get(0).last()));
            assertThat(archive().orElseThrow().manifest().end())
                    .isLessThan(segments.get(0).last());
            ship("standby", "archive");
            assertApplied(followed, shipped, written.lastKey());
            assertRestored(shipped, new Lsn(segments.get(1).last().value() - 100));
            assertFreshStandbyFollows();
        }
    }

    private void assertFreshStandbyFollows() {
        Notes notes = new Notes();
        try (InProcessCluster fresh = standby("fresh", notes)) {
            createSlot("fresh", fresh.peer("n1").address());
            ship("fresh");
            Lsn begun = written.lastKey();
            append(AT_ONCE);
            ship("fresh");
            assertApplied(notes, begun, written.lastKey());
        }
    }

    private InProcessCluster standby(String name, Notes notes) {
        InProcessCluster standby =
                new InProcessCluster(directory.resolve(name), List.of(() -> notes), UnaryOperator.identity());
        standby.awaitLeader(standby.foundStandby(1, "s1", notes.name()));
        return standby;
    }

    private void createSlot(String name, String target) {
        SlotCommand create = new SlotCommand(SlotCommand.Operation.CREATE, name, Lsn.ZERO, 0, target, false);
        cluster.commit(leader -> leader.changeSlot(create, PATIENCE));
    }

    private void append(int entries) {
        try (QuorateClient client = cluster.nodes.client(UnaryOperator.identity())) {
            ShardClient shard = client.shard(cluster.shard.shard());
            for (int sent = 0; sent < entries; sent += AT_ONCE) {
                Map<UUID, CompletableFuture<AppendOutcome>> outcomes = new HashMap<>();
                for (int i = 0; i < AT_ONCE; i++) {
                    byte[] payload = new byte[ENTRY_BYTES];
                    random.nextBytes(payload);
                    outcomes.put(digest(Bytes.wrap(payload)), shard.append(Bytes.wrap(payload)));
                }
                outcomes.forEach((digest, outcome) -> assertThat(outcome.join())
                        .isInstanceOfSatisfying(Committed.class, done -> written.put(done.lsn(), digest)));
            }
        }
    }

    private Optional<Archive> archive() throws IOException {
        return Archive.find(new DirectoryArchiveStore(Files.createDirectories(directory.resolve("archive"))));
    }

    /** Nothing is sent before or after. */
    private void ship(String... slots) {
        try (Shipping shipping = new Shipping(cluster.nodes)) {
            for (String slot : slots) {
                patiently(slot + " has all")
                        .until(
                                () -> shipping.progress(cluster.shard, slot),
                                now -> now.filter(sent -> sent.applied().compareTo(written.lastKey()) >= 0)
                                        .isPresent());
            }
        }
    }

    /** One member misses the end of the second one, and has it from the others. */
    private List<Range> sealTwoSegmentsAlikeOnAllMembers() throws IOException {
        append(ENTRIES);
        cluster.nodes.stop("n3");
        append(ENTRIES);
        checkpointUntilEachKeeps(2);
        cluster.nodes.start("n3");
        checkpointUntilEachKeeps(2);
        List<Range> segments = cluster.leader().shipping().keptSegments();
        for (Range segment : segments) {
            Set<UUID> digests = new HashSet<>();
            for (ManagedShard member : cluster.members()) {
                assertThat(member.shipping().keptSegments()).isEqualTo(segments);
                try (BlockFile file = member.shipping().open(segment)) {
                    byte[] bytes = new byte[(int) file.size()];
                    assertThat(file.read(ByteBuffer.wrap(bytes), 0)).isEqualTo(bytes.length);
                    digests.add(UUID.nameUUIDFromBytes(bytes));
                }
            }
            assertThat(digests).as("copies of %s", segment).hasSize(1);
        }
        return segments;
    }

    private void checkpointUntilEachKeeps(int segments) {
        patiently("sealed segments on each member").ignoreExceptions().untilAsserted(() -> {
            for (ManagedShard member : cluster.members()) {
                assertThat(member.checkpoint(PATIENCE).join()).isGreaterThanOrEqualTo(written.lastKey());
                assertThat(member.shipping().keptSegments()).hasSize(segments);
            }
        });
    }

    private void tierAllBut(long keepBytes) {
        cluster.commit(leader -> leader.changeObject(
                new Tier(Optional.of(new TierPolicy(keepBytes > 0 ? FORM : LATER_FORM, keepBytes))), PATIENCE));
    }

    private List<StripedObject> striped() {
        return cluster.leader().objects().published();
    }

    /** Four of five would be enough for a file to be acknowledged. */
    private void assertCopiesStayIfAHolderFails(List<Range> segments) {
        tierAllBut(1);
        AtomicBoolean stopped = new AtomicBoolean();
        cluster.before(Operation.WRITE, () -> {
            if (!stopped.getAndSet(true)) {
                cluster.nodes.stop("h5");
            }
        });
        cluster.lookUntil("an attempt to move log", stopped::get);
        assertThat(striped()).as("log in stripes that lack a chunk").isEmpty();
        checkpointUntilEachKeeps(segments.size());
        cluster.startHolders();
    }

    private void moveOneSegmentBeforeAFailoverAndOneAfter() {
        cluster.lookUntil("the first segment is moved", () -> striped().size() == 1);
        String leader = cluster.nodes.awaitLeader(cluster.shard);
        cluster.nodes.stop(leader);
        tierAllBut(0);
        cluster.lookUntil("the second segment is moved", () -> striped().size() == 2);
        cluster.nodes.start(leader);
        checkpointUntilEachKeeps(0);
    }

    /** The new one never had a copy; and the old one takes no chunks with it. */
    private void replaceAMember() {
        Peer fresh = cluster.nodes.define("n4");
        cluster.nodes.start("n4");
        cluster.nodes.open("n4", cluster.shard);
        cluster.leader().membership().put(fresh, PATIENCE).join();
        String old = Stream.of("n1", "n2")
                .filter(node -> !node.equals(cluster.nodes.awaitLeader(cluster.shard)))
                .findFirst()
                .orElseThrow();
        cluster.leader()
                .membership()
                .remove(cluster.nodes.peer(old).id(), PATIENCE)
                .join();
        cluster.nodes.stop(old);
        checkpointUntilEachKeeps(0);
        cluster.lookAfter(20);
        cluster.lookAfter(20); // collects
    }

    private void assertTailOfEachMember() {
        for (ManagedShard member : cluster.members()) {
            Map<Lsn, UUID> read = new TreeMap<>();
            for (Lsn next = written.firstKey(); next.compareTo(written.lastKey()) <= 0; ) {
                LogSlice slice =
                        member.tail(next, SliceLimits.DEFAULT, PATIENCE).join();
                slice.entries().forEach(entry -> read.put(entry.lsn(), digest(entry.payload())));
                next = slice.next();
            }
            assertThat(read).containsAllEntriesOf(written);
        }
    }

    /** The test of this test: with one holder too many stopped, no member has anything to read. */
    private void assertNowhereElse(Range segment) {
        for (ManagedShard member : cluster.members()) {
            patiently("the consensus log is purged")
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> member.tail(segment.first(), SliceLimits.DEFAULT, PATIENCE)
                                            .join())
                            .hasMessageContaining("lies in stripes and cannot be read now"));
        }
    }

    /** @param behind what came up to here may have come as a state */
    private void assertApplied(Notes notes, Lsn behind, Lsn last) {
        patiently("the last entry is applied").until(() -> notes.applied.containsKey(written.floorKey(last)));
        assertThat(new TreeMap<>(notes.applied).tailMap(behind, false))
                .isEqualTo(written.subMap(behind, false, last, true));
    }

    private void assertRestored(Lsn behind, Lsn until) throws IOException {
        Notes restored = new Notes();
        try (InProcessCluster other = standby("restored", restored)) {
            Lsn reached = new ArchiveRestore(archive().orElseThrow(), Optional.empty(), (applied, sentBytes) -> {})
                    .send(
                            cluster.shard.shard(),
                            List.of(other.peer("n1").address()),
                            new ArchiveRestore.Until(until, Long.MAX_VALUE));
            assertThat(reached).isEqualTo(until);
            assertApplied(restored, behind, until);
        }
    }
}
