package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StoredChain;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checksums of applied logs contradict each other after a fork, and never without one. */
class LogChainTest {
    @TempDir
    private Path directory;

    private int opened;

    private StateStore store() {
        return new MemoryStateStores().open(directory.resolve("live" + opened++), Optional.empty());
    }

    private static ReplicaStateMachine open(StateStore store, boolean keepsChain) {
        ReplicaStateMachine replica = new ReplicaStateMachine(
                store,
                new KvApplication(),
                SessionLimits.FEATURE_LEVEL_1,
                LogBeginning.of(LogVersions.FIRST),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
        if (keepsChain) {
            replica.keepChain();
        }
        return replica;
    }

    /** In a log, a bar is an election and any other character is a batch. */
    private static LogChain apply(ReplicaStateMachine replica, String log) {
        long epoch = 0;
        for (int index = 0; index < log.length(); index++) {
            if (log.charAt(index) == '|') {
                replica.skip(++epoch, index);
            } else {
                LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8(log.substring(index, index + 1)));
                replica.apply(
                        epoch,
                        index,
                        new EntryBatch(new ClusterId(new UUID(1, 2)), Generation.FIRST, 1, List.of(record)));
            }
        }
        replica.commit();
        return replica.chain();
    }

    @ParameterizedTest
    @CsvSource({"|ap,|a|", "|ap,|a|xyz|uvw", "|a|p,|a|xyz", "|apc,|axc", "|abc,|acb", "|a||p,|a|xyz"})
    void forkedLogsContradictEachOther(String one, String other) {
        LogChain first = apply(open(store(), true), one);
        LogChain second = apply(open(store(), true), other);

        assertThat(first.contradicts(second)).isTrue();
        assertThat(second.contradicts(first)).isTrue();
    }

    @Test
    void replicasOfOneLogAgreeThroughRestartsUpgradesAndDowngrades() {
        Random random = new Random(1);
        String log =
                random.ints(300, 0, 4).mapToObj(i -> "|abc".substring(i, i + 1)).collect(Collectors.joining());
        List<LogChain> chains = new ArrayList<>();
        for (int replica = 0; replica < 8; replica++) {
            StateStore store = store();
            for (int end = 0; end < log.length(); end += random.nextInt(12)) {
                chains.add(apply(open(store, random.nextInt(10) >= replica), log.substring(0, end)));
            }
        }

        assertThat(chains).anyMatch(chain -> chain.runs().size() == 32 && chain.after() > 0);
        assertThat(chains).noneMatch(chain -> chains.stream().anyMatch(chain::contradicts));
    }

    @Test
    void theChainOfAnotherGroupIsIgnored() {
        StateStore store = store();
        apply(open(store, true), "|a");

        assertThat(StoredChain.read(new UUID(0, 0), store).runs()).hasSize(1);
        assertThat(StoredChain.read(new UUID(0, 1), store).runs()).isEmpty();
    }

    /** Another hash would make upgraded replicas contradict the others. */
    @Test
    void theStoredRowsAndTheirHashesStayAsTheyAre() {
        StateStore store = store();
        apply(open(store, true), "|a|bc");

        assertThat(Stream.of("chain1", "chain1/older")
                        .map(key -> HexFormat.of()
                                .formatHex(store.view(Keyspace.SYSTEM)
                                        .get(Bytes.utf8(key))
                                        .orElseThrow()
                                        .toArray())))
                .containsExactly(
                        "00000000000000000000000000000000010804069b70b1357469f1b608a47c8bd49f4e3e7391df8a36a5d1b257",
                        "020202898db1375147f5f102898db1375147f5f115a37077939e0f2a");
    }
}
