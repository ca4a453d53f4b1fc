package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogVersions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** How many batches share a write of the store changes nothing where one of them fails. */
class FailingEntryTest {
    private static final SessionLimits LIMITS = new SessionLimits(4, 8, 2_000, 6_000, 80);
    private static final int LOG_LENGTH = 30;

    /** Throws at an entry, behind a write that must not stay. */
    private static final class Failing implements Application {
        private final KvApplication right = new KvApplication();
        private final long lsn;
        private int failuresLeft;

        Failing(long lsn, int failures) {
            this.lsn = lsn;
            this.failuresLeft = failures;
        }

        @Override
        public String name() {
            return right.name();
        }

        @Override
        public int version() {
            return right.version();
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            if (entry.lsn().value() == lsn && failuresLeft > 0) {
                failuresLeft--;
                transaction.put(Bytes.utf8("half"), Bytes.utf8("done"));
                return undeclared(lsn % 2 == 0 ? new IllegalStateException("as told") : new IOException("as told"));
            }
            return right.apply(entry, transaction);
        }

        /** Also throws a checked exception, as Kotlin does. */
        @SuppressWarnings("unchecked")
        private static <E extends Exception> ApplyResult undeclared(Exception failure) throws E {
            throw (E) failure;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return right.query(query, view);
        }
    }

    /** What a replica came to. */
    private record End(
            List<List<AppendOutcome>> outcomes,
            Optional<Integer> failedAt,
            Position position,
            StateDigest digest,
            Map<Bytes, Bytes> sessions) {}

    /** @param commitIn a batch of the store for one in so many batches on average */
    private static End run(CommittedLog log, Application application, long seed, int commitIn) {
        SplittableRandom random = new SplittableRandom(seed);
        List<List<AppendOutcome>> outcomes = new ArrayList<>();
        Optional<Integer> failedAt = Optional.empty();
        try (StoreLife life = new StoreLife(new MemoryStateStores(), Path.of("memory"))) {
            ReplicaStateMachine replica = new ReplicaStateMachine(
                    life.store(),
                    application,
                    LIMITS,
                    LogBeginning.of(LogVersions.FIRST),
                    EntryVerdicts.NONE,
                    EntryJournal.NONE);
            for (int index = 0; index < LOG_LENGTH && failedAt.isEmpty(); index++) {
                Optional<EntryBatch> batch = log.items().get(index);
                if (batch.isEmpty()) {
                    continue;
                }
                try {
                    outcomes.add(replica.apply(CommittedLog.term(index), index, batch.get()));
                    if (random.nextInt(commitIn) == 0) {
                        replica.commit();
                    }
                } catch (ApplyFailedException failure) {
                    failedAt = Optional.of(index);
                    assertThat(replica.isCommitted()).isTrue();
                    assertThat(replica.position()).isEqualTo(life.store().position());
                }
            }
            if (failedAt.isEmpty()) {
                replica.commit();
            }
            return new End(outcomes, failedAt, life.store().position(), life.digest(), life.sessions());
        }
    }

    @Property(tries = 400, edgeCases = EdgeCasesMode.NONE)
    void whatWasGatheredBeforeIsInTheStoreAndNothingOfTheEntryThatFailed(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int lsn) {
        CommittedLog log = new CommittedLog(seed, LOG_LENGTH);
        End one = run(log, new Failing(lsn, Integer.MAX_VALUE), seed, 1);
        assertThat(run(log, new Failing(lsn, Integer.MAX_VALUE), seed, 4)).isEqualTo(one);
        assertThat(run(log, new Failing(lsn, Integer.MAX_VALUE), seed, 1_000)).isEqualTo(one);
    }

    @Property(tries = 200, edgeCases = EdgeCasesMode.NONE)
    void anEntryThatFailsIsNotTriedAgainWhereOthersWereGathered(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int lsn) {
        CommittedLog log = new CommittedLog(seed, LOG_LENGTH);
        End one = run(log, new Failing(lsn, 1), seed, 1);
        assertThat(run(log, new Failing(lsn, 1), seed, 1_000)).isEqualTo(one);
    }
}
