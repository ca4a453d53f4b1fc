package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.KvOwnership;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.KeysCommand.Operation;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.io.TempDir;

/** Replicas of {@code kv} that a test drives directly, without a cluster. */
abstract class KvReplicas {
    static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");
    static final ShardId LOW = new ShardId("low");
    static final ShardId HIGH = new ShardId("high");
    static final Route AT_M = ranges("m", LOW, HIGH);
    static final Route RING = new HashRing(List.of(LOW, HIGH));
    static final Bytes KEY = Bytes.utf8("k");

    @TempDir
    Path directory;

    /** What a replica runs from its next start on. */
    Supplier<Application> build = KvApplication::new;

    /** Opens the store of each new replica. */
    Function<Path, StateStore> stores = live -> new MemoryStateStores().open(live, Optional.empty());

    final class Replica {
        final UUID group = UUID.randomUUID();
        final StateStore store = stores.apply(directory.resolve(group.toString()));
        private final LogBeginning beginning;
        private final List<LogEntry> log = new ArrayList<>();
        ReplicaStateMachine machine;
        long term = 1;
        long appliedEpoch;
        final Set<Lsn> skipped = new HashSet<>();

        Replica(int level, boolean standby) {
            beginning = new LogBeginning(new LogVersions(level, 1), group, standby);
            restart();
        }

        Replica restart() {
            machine = new ReplicaStateMachine(
                    store,
                    build.get(),
                    SessionLimits.FEATURE_LEVEL_1,
                    beginning,
                    entry -> skipped.contains(entry.lsn()),
                    EntryJournal.NONE);
            machine.reportTo((entry, result) -> appliedEpoch = entry.epoch());
            return this;
        }

        Lsn last() {
            return machine.position().lsn();
        }

        AppendOutcome commit(LogRecord record) {
            Lsn next = last().next();
            EntryBatch batch = new EntryBatch(new ClusterId(group), Generation.FIRST, 1, List.of(record));
            AppendOutcome outcome =
                    machine.apply(term, store.position().index() + 1, batch).get(0);
            machine.commit();
            if (record.kind().takesLsn() && last().equals(next)) {
                log.add(new LogEntry(next, machine.numbering().epochOf(next, term), 1, record));
            }
            return outcome;
        }

        AppendOutcome commit(KvCommand command) {
            return commit(LogRecord.sessionless(EntryKind.USER, command.encode()));
        }

        AppendOutcome change(Operation operation) {
            return commit(KeysCommand.of(operation).record());
        }

        /** Returns the version of a new value of the key. */
        long write() {
            commit(KvCommand.put(KEY, KEY));
            return get(KEY).orElseThrow().version();
        }

        boolean matches(long version) {
            return ((Committed) commit(
                            KvCommand.transaction().ifVersionIs(KEY, version).build()))
                    .result()
                    .value()
                    .isEmpty();
        }

        KvResult ask(KvQuery query) {
            return KvResult.decode(new KvApplication()
                    .query(query.encode(), KvOwnership.view(machine.ownedKeys(), store.view(Keyspace.USER))));
        }

        Optional<KvEntry> get(Bytes key) {
            return ((KvResult.Found) ask(KvQuery.get(key))).entry();
        }

        List<String> scan(KvQuery.Range range) {
            KvResult.Page page = (KvResult.Page) ask(range.withLimit(2));
            List<String> keys = new ArrayList<>();
            page.entries().forEach(entry -> keys.add(entry.key().utf8()));
            page.next().ifPresent(next -> keys.addAll(scan(range.continueAt(next))));
            return keys;
        }

        List<String> rows() {
            List<String> keys = new ArrayList<>();
            store.view(Keyspace.USER).scan(Bytes.EMPTY, Optional.empty(), (key, row) -> keys.add(key.utf8()));
            return keys;
        }

        /** Returns a standby with a copy of the state, which is also what a restore begins with. */
        Replica copy() {
            Replica copy = new Replica(1, true);
            try (StateSnapshot state = store.snapshot()) {
                StateCopy.cut(
                        state,
                        new ShippedState.Copy(7, machine.standing().history(), last(), 1, 0),
                        1 << 16,
                        part -> copy.commit(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.NONE)))
                                instanceof Committed);
            }
            return copy;
        }

        void shipTo(Replica standby) {
            shipTo(standby, UnaryOperator.identity());
        }

        void shipTo(Replica standby, UnaryOperator<Bytes> marking) {
            Lsn first = standby.last().next();
            List<LogEntry> entries = log.stream()
                    .filter(entry -> entry.lsn().compareTo(first) >= 0)
                    .toList();
            ShippedEntries shipped = new ShippedEntries(
                    machine.standing().history(),
                    0,
                    entries,
                    skipped,
                    machine.numbering().within(first, last()));
            assertThat(standby.commit(
                            LogRecord.sessionless(EntryKind.SHIPPED, marking.apply(shipped.encode(Compression.LZ4)))))
                    .isInstanceOf(Committed.class);
        }

        Replica promoted(Instant now) {
            commit(Inheritance.NOTHING.stamped(Numbering.Stamp.at(now, true)).promotion(group, true));
            return this;
        }

        Replica half(Route division, ShardId name) {
            Replica half = copy();
            half.commit(inheritance(division, name).promotion(half.group));
            return half;
        }
    }

    static Inheritance inheritance(Route division, ShardId name) {
        return new Inheritance(
                List.of(),
                Optional.empty(),
                Optional.of(new OwnedKeys.Rule(name, List.of(division))),
                Optional.of(Numbering.Stamp.at(NOON, false)));
    }

    static Route ranges(String boundary, ShardId first, ShardId second) {
        return new KeyRanges(
                List.of(new KeyRanges.Range("", boundary, first), new KeyRanges.Range(boundary, "", second)));
    }

    Replica primary(String... keys) {
        Replica replica = new Replica(VersionSupport.OWNERSHIP, false);
        List.of(keys).forEach(key -> replica.commit(put(key)));
        return replica;
    }

    static KvCommand put(String key) {
        return KvCommand.put(Bytes.utf8(key), KEY);
    }

    static void assertRefused(AppendOutcome outcome, ShardId owner) {
        assertThat(outcome).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(RejectReason.WRONG_SHARD);
            assertThat(rejected.owner()).contains(owner);
        });
    }

    static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }
}
