package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.CursorKeySource;
import io.quorate.statemachine.app.SealsCursors;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.util.Optional;
import java.util.function.IntSupplier;

/** Does for {@link SealsCursors} what a node does. Its key is fixed, so that a test sees the same cursors in each run. */
final class DrivenCursorKey {
    private static final Optional<Bytes> KEY = Optional.of(Bytes.wrap(new byte[CursorKeySource.KEY_BYTES]));

    private DrivenCursorKey() {}

    static void supply(Application instance, IntSupplier featureLevel) {
        if (instance instanceof SealsCursors sealing) {
            sealing.useCursorKey(create -> KEY);
            sealing.useFeatureLevel(featureLevel);
        }
    }

    /** Commits a client's command, and before it the key, if the shard's commands need that and lack it. */
    static AppendOutcome append(DrivenLeader leader, LogRecord record) {
        Application instance = leader.replica().unwrapped();
        if (instance instanceof SealsCursors sealing) {
            sealing.queryForMissingKey()
                    .filter(query -> !instance.query(
                                    query, leader.replica().store().view(Keyspace.USER))
                            .isEmpty())
                    .flatMap(missing -> sealing.commandToLogKey())
                    .ifPresent(command -> leader.append(LogRecord.sessionless(EntryKind.USER, command)));
        }
        return leader.append(record);
    }
}
