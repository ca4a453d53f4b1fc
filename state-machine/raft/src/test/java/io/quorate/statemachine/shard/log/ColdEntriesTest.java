package io.quorate.statemachine.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.TestEntries;
import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SealedSegment.Range;
import io.quorate.wal.segment.SegmentedLog;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObjects;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.chunk.ChunkException;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.NodeChunks;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.ObjectLog;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ColdEntriesTest {
    private static final StripeForm FORM = new StripeForm(Redundancy.parse("raid1:2"), 64 << 10);
    private static final LogLimits LIMITS = new LogLimits(16 << 10, Duration.ofHours(1), Duration.ofSeconds(1));
    private static final SliceLimits ONE = new SliceLimits(1, 1 << 20);

    @TempDir
    private Path directory;

    private final Cluster cluster = new Cluster();

    /** A catalogue, and two nodes that are called without a network. */
    private final class Cluster implements ObjectLog, ChunkNodes {
        private final StripedObjects objects = new StripedObjects();
        private Lsn last = Lsn.ZERO;
        private int calls;

        @Override
        public UUID group() {
            return TestEntries.SHARD.groupId();
        }

        @Override
        public Listing objects() {
            return objects.list();
        }

        @Override
        public Lsn change(StripeCommand command) {
            last = last.next();
            objects.apply(new LogEntry(last, 1, 0, LogRecord.sessionless(EntryKind.STRIPE, command.encode())));
            return last;
        }

        @Override
        public Set<NodeId> all() {
            return Set.of(new NodeId("n1"), new NodeId("n2"));
        }

        @Override
        public CompletableFuture<Bytes> call(NodeId node, ChunkRequest request) {
            calls++;
            try {
                return CompletableFuture.completedFuture(
                        new NodeChunks(directory.resolve(node.value()), 0).handle(request));
            } catch (ChunkException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    /** Of one stripe each. */
    private List<Range> stripeSegments(int count) throws IOException {
        LogIdentity identity =
                new LogIdentity(TestEntries.SHARD.cluster(), TestEntries.SHARD.shard(), TestEntries.SHARD.generation());
        Directory files = Directory.onDisk(Files.createDirectory(directory.resolve("log")));
        try (SegmentedLog log = SegmentedLog.open(files, identity, LIMITS)) {
            while (log.sealed().size() < count) {
                log.append(LogRecord.sessionless(EntryKind.USER, Bytes.wrap(new byte[1000])), 1, 0, Durability.NONE);
            }
            for (Range segment : log.sealed()) {
                try (BlockFile file = log.open(segment)) {
                    String name = new ColdSegment(segment.first(), segment.last()).name();
                    new StripedStore(cluster, cluster)
                            .write(
                                    new NewObject(name, FORM, Optional.empty()),
                                    new ByteArrayInputStream(file.read(0, (int) file.size())));
                }
            }
            return log.sealed();
        }
    }

    /** How many chunks are fetched while a reader in each segment takes ten entries, in turn with the others. */
    private int fetchedFor(List<Range> segments) {
        ColdEntries cold = new ColdEntries(cluster.group(), cluster::objects, cluster, Runnable::run);
        int before = cluster.calls;
        for (int entry = 0; entry < 10; entry++) {
            for (Range segment : segments) {
                Lsn next = new Lsn(segment.first().value() + entry);
                assertThat(cold.read(next, ONE).join())
                        .extracting(LogEntry::lsn)
                        .containsExactly(next);
            }
        }
        return cluster.calls - before;
    }

    @Test
    void readersInFourSegmentsFetchEachStripeOnceAndNoMoreAreKept() throws IOException {
        List<Range> segments = stripeSegments(5);
        assertThat(fetchedFor(segments.subList(0, 4))).isEqualTo(4);
        assertThat(fetchedFor(segments)).isEqualTo(50);
    }
}
