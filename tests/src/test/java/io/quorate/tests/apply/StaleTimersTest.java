package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriterId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the LSNs of a log do not depend on which timers a replica finds pending. */
class StaleTimersTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final Bytes START = Bytes.utf8("start");
    private static final Committed FOURTH = new Committed(new Lsn(4), ApplyResult.OK);

    @TempDir
    private Path directory;

    /** Starts a timer, whose delay differs between builds. */
    private record Delaying(long delayMillis) implements Application {
        @Override
        public String name() {
            return "delaying";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            if (entry.payload().equals(START)) {
                state.timers().schedule(START, entry.timestampMillis() + delayMillis, Bytes.utf8("fired"));
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    /** It is sent the command that starts the timer at time 0. */
    private final class Replica {
        private final StateStore store =
                new MemoryStateStores().open(directory.resolve(UUID.randomUUID().toString()), Optional.empty());
        private final List<Long> applied = new ArrayList<>();
        private final ReplicaStateMachine machine;

        Replica(long delayMillis, int level, boolean standby) {
            machine = new ReplicaStateMachine(
                    store,
                    new Delaying(delayMillis),
                    SessionLimits.FEATURE_LEVEL_1,
                    new LogBeginning(new LogVersions(level, 1), GROUP, standby),
                    EntryVerdicts.NONE,
                    EntryJournal.NONE);
            machine.reportTo((entry, result) -> applied.add(entry.lsn().value()));
            commit(0, LogRecord.sessionless(EntryKind.USER, START));
        }

        List<AppendOutcome> commit(long nowMillis, LogRecord... records) {
            EntryBatch batch = new EntryBatch(new ClusterId(GROUP), Generation.FIRST, nowMillis, List.of(records));
            List<AppendOutcome> outcomes = machine.apply(1, store.position().index() + 1, batch);
            machine.commit();
            return outcomes;
        }

        LogRecord firing() {
            return StoredTimers.due(store.view(Keyspace.SYSTEM), 100, SliceLimits.DEFAULT, timer -> true)
                    .get(0);
        }
    }

    /** Returns what a build with another delay makes of a write that was acknowledged after the timer had fired. */
    private AppendOutcome laterWriteInAnotherBuild(int level) {
        Replica first = new Replica(10, level, false);
        LogRecord[] later = {
            first.firing(),
            LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(60_000)),
            LogRecord.of(EntryKind.USER, new WriterId(3), 1, 0, Bytes.utf8("later"))
        };
        assertThat(first.commit(10, later).get(2)).isEqualTo(FOURTH);
        return new Replica(20, level, false).commit(10, later).get(2);
    }

    @Test
    void aBuildThatSetsATimerDifferentlyKeepsTheLaterWrites() {
        assertThat(laterWriteInAnotherBuild(VersionSupport.MIGRATIONS)).isEqualTo(FOURTH);
    }

    /** Earlier releases number their logs like this. The rule is also the bug that the test above must catch. */
    @Test
    void belowLevelElevenAStaleTimerTakesNoLsn() {
        assertThat(laterWriteInAnotherBuild(VersionSupport.OWNERSHIP)).isInstanceOf(Rejected.class);
    }

    @Test
    void eachRecordOfATimerTakesAnLsnButOnlyOneFiresIt() {
        Replica replica = new Replica(10, VersionSupport.MIGRATIONS, false);
        LogRecord firing = replica.firing();
        assertThat(replica.commit(9, firing)).singleElement().isInstanceOf(Rejected.class);
        assertThat(replica.commit(10, firing, firing))
                .map(Committed.class::isInstance)
                .containsExactly(true, false);

        assertThat(replica.machine.blanks().stream()).containsExactly(1);
        assertThat(replica.machine.position().lsn()).isEqualTo(new Lsn(4));
        assertThat(replica.applied).containsExactly(1L, 3L);
    }

    @Test
    void aTimerThatWasLoggedAfterADemotionTakesNoLsn() {
        LogRecord firing = new Replica(10, VersionSupport.MIGRATIONS, false).firing();
        Replica standby = new Replica(10, VersionSupport.MIGRATIONS, true);
        assertThat(standby.commit(10, firing)).singleElement().isInstanceOf(Rejected.class);
        assertThat(standby.machine.position().lsn()).isEqualTo(Lsn.ZERO);
    }
}
