package io.quorate.statemachine.kv.client;

import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Converts between the formats of a multi-master shard and the types of this package. */
final class MergeAnswers {
    /** The first byte of every {@link MergeResult}, and of no {@link KvResult}. */
    private static final byte MERGE_VERSION = 2;

    private MergeAnswers() {}

    static boolean isMergeResult(Bytes result) {
        return !result.isEmpty() && result.at(0) == MERGE_VERSION;
    }

    static MergeQuery.Scan scan(KvQuery.Range range, MergeQuery.View view) {
        return new MergeQuery.Scan(range.from(), range.to(), range.limit(), view);
    }

    static KvWritten written(Committed committed, WriteConcern concern) {
        MergeResult.Written written =
                (MergeResult.Written) MergeResult.decode(committed.result().value());
        Origin origin = written.origin();
        WriteConcern met = written.onSecondReplica() ? WriteConcern.quorum(2) : WriteConcern.ONE;
        WriteConcern reported = concern instanceof WriteConcern.TwoIfReachable ? met : concern;
        SessionToken token = new SessionToken(
                VersionVector.of(new Dot(origin, committed.lsn().value())));
        return new KvWritten(
                Optional.empty(),
                committed.missing(),
                Optional.of(new KvReceipt(origin.peer().node(), reported, token)));
    }

    static KvReading reading(Bytes result) {
        MergeResult decoded = MergeResult.decode(result);
        if (decoded instanceof MergeResult.Found found) {
            return new KvReading(
                    found.state().stream().map(MergeAnswers::item).toList(),
                    Optional.empty(),
                    new SessionToken(found.applied()));
        }
        MergeResult.Page page = (MergeResult.Page) decoded;
        return new KvReading(
                page.states().stream().map(MergeAnswers::item).toList(), page.next(), new SessionToken(page.applied()));
    }

    private static KvItem item(KeyState state) {
        List<KvItem.Version> values = state.values().stream()
                .map(sibling -> new KvItem.Version(
                        sibling.value(),
                        sibling.dot().origin().peer().node(),
                        Instant.ofEpochMilli(KeyState.timeMillis(sibling.stamp())),
                        sibling.stamp()))
                .sorted(Comparator.comparingLong(KvItem.Version::version)
                        .thenComparing(version -> version.replica().value())
                        .reversed())
                .toList();
        return new KvItem(
                state.key(),
                values,
                state.counter(),
                state.set(),
                state.map(),
                new SessionToken(state.context()),
                state.inConflict());
    }

    /** Keeps the newest plain value of each key. */
    static KvResult plain(Bytes result) {
        MergeResult decoded = MergeResult.decode(result);
        if (decoded instanceof MergeResult.Found found) {
            return new KvResult.Found(found.state().flatMap(MergeAnswers::entry));
        }
        MergeResult.Page page = (MergeResult.Page) decoded;
        return new KvResult.Page(
                page.states().stream().flatMap(state -> entry(state).stream()).toList(), page.next());
    }

    private static Optional<KvEntry> entry(KeyState state) {
        return item(state).values().stream()
                .findFirst()
                .map(newest -> new KvEntry(state.key(), newest.value(), newest.version()));
    }
}
