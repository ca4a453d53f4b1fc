package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard's cluster time lags the wall clock by all its outages. Here, a restored log stands for an outage of a day. */
@Tag("integration")
class DatesAfterSplitTest {
    private static final ShardId WHOLE = new ShardId("whole");
    private static final Duration OUTAGE = Duration.ofDays(1);

    @TempDir
    private Path directory;

    /** Answers each command with its date. It sets no timers. */
    private static final class Dating implements Application {
        @Override
        public String name() {
            return "dating";
        }

        @Override
        public boolean usesWallClock() {
            return true;
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            return ApplyResult.of(Bytes.utf8(
                    Instant.ofEpochMilli(state.wallClockMillis(entry)).toString()));
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }

        @Override
        public OptionalInt trimsSinceVersion() {
            return OptionalInt.of(1);
        }

        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
            return Optional.empty();
        }
    }

    @Test
    void theHalvesOfAShardThatWasDownDoNotAddItsOutageToTheirDates() throws IOException {
        try (LocalCluster nodes =
                LocalCluster.daemons(directory, name -> new Dating()).init(1)) {
            restoreAfterOutage(nodes);
            nodes.apply("routes: {dates: {ranges: [{shard: whole}]}}");
            Instant before = write(nodes, "whole");

            nodes.run("shards split whole --into low,high --at m --yes");

            for (String half : List.of("low", "high")) {
                assertThat(write(nodes, half)).as(half).isBetween(before, before.plus(OUTAGE.dividedBy(2)));
            }
            assertThat(nodes.attempt("status").out()).contains("high").doesNotContain("time_ahead");
        }
    }

    private static Instant write(LocalCluster nodes, String shard) {
        LogRecord command = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        Committed done = (Committed) nodes.shard("n1", new ShardId(shard))
                .append(command, WriteConcern.MAJORITY, LocalCluster.TIMEOUT)
                .join();
        return Instant.parse(done.result().value().utf8());
    }

    private void restoreAfterOutage(LocalCluster nodes) throws IOException {
        long then = Instant.now().minus(OUTAGE).toEpochMilli();
        Lsn last = new Lsn(1);
        LogRecord level =
                LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(VersionSupport.OWNERSHIP, 1).encode());
        LogHistory history = LogHistory.of(new UUID(1, 2));
        ShippedEntries log = new ShippedEntries(history, 0, List.of(new LogEntry(last, 1, then, level)));

        Path place = directory.resolve("archive");
        Archive archive = Archive.open(new DirectoryArchiveStore(place), WHOLE, "dating");
        Archive.PieceWriter piece = archive.begin(ArchivePiece.Kind.LOG, "from-1");
        piece.put(LogRecord.sessionless(EntryKind.SHIPPED, log.encode(Compression.NONE))
                .encoded());
        piece.finish(new Archive.Content(last, last, then, then, history));
        try (ClusterAdmin admin = nodes.admin()) {
            ShardRestore restore = new ShardRestore(
                    admin, archive, place.toString(), new Until(last, Long.MAX_VALUE), (lsn, bytes) -> {});
            ShardRecord reserved = restore.reserve(WHOLE, List.of(), 1, SuiteEngine.consensus());
            restore.load(reserved);
            restore.open(reserved);
        }
    }
}
