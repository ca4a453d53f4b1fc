package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.statemachine.raft.TestEntries;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.EngineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnginesTest {
    @TempDir
    Path root;

    private final List<String> calls = new ArrayList<>();

    /** An engine that holds no group and fails when it is closed. */
    private final class FailsToClose implements EngineProvider, ConsensusEngine {
        private final String name;

        FailsToClose(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public void check(ShardDescriptor shard) {
            calls.add("check " + name);
        }

        @Override
        public ConsensusEngine start(EngineContext node) {
            calls.add("start " + name);
            return this;
        }

        @Override
        public boolean holds(UUID group) {
            return false;
        }

        @Override
        public void open(ShardDescriptor shard, Start start) {
            calls.add("open a group");
        }

        @Override
        public void close(UUID group) {
            calls.add("close a group");
        }

        @Override
        public void delete(UUID group) {
            calls.add("delete a group");
        }

        @Override
        public void close() {
            calls.add("close " + name);
            throw new IllegalStateException(name + " failed");
        }
    }

    private Engines engines(String first, String second) throws IOException {
        return new Engines(
                List.of(new FailsToClose(first), new FailsToClose(second)),
                new HostDirectory(
                        root,
                        TestEntries.SHARD.cluster(),
                        TestEntries.SHARD.peers().getFirst().id()),
                name -> null);
    }

    private static ShardDescriptor shardOf(String engine) {
        return TestEntries.SHARD.withConsensus(Consensus.of(engine));
    }

    @Test
    void anUnknownEngineIsRefusedWithTheNamesOfTheKnownOnes() throws IOException {
        Engines engines = engines("two", "one");
        String refusal = "no consensus engine 'three' on this node; it has [one, two]";
        assertThatIllegalArgumentException()
                .isThrownBy(() -> engines.check(shardOf("three")))
                .withMessage(refusal);
        assertThatIOException()
                .isThrownBy(() -> engines.of(shardOf("three")))
                .withMessageContainingAll("shard s1", refusal, "class path");
        assertThat(root.resolve("engines")).doesNotExist();
    }

    @Test
    void twoEnginesOfOneNameAreRefusedWithTheirClasses() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> engines("one", "one"))
                .withMessageContainingAll("two consensus engines are named 'one'", FailsToClose.class.getName());
    }

    @Test
    void anEngineStartsOnceWhenAShardFirstNeedsIt() throws IOException {
        Engines engines = engines("one", "two");
        engines.check(shardOf("two"));
        assertThat(engines.of(shardOf("one"))).isSameAs(engines.of(shardOf("one")));
        assertThat(calls).containsExactly("check two", "start one");
        assertThat(root.resolve("engines/one")).isDirectory();
    }

    @Test
    void allEnginesAreClosedAlthoughOneFailsAndNoneStartsAfterwards() throws IOException {
        Engines engines = engines("one", "two");
        engines.of(shardOf("one"));
        engines.of(shardOf("two"));
        assertThatIOException()
                .isThrownBy(engines::closeOthers)
                .satisfies(failure -> assertThat(failure.getSuppressed()).hasSize(1));
        assertThat(calls).contains("close one", "close two");
        assertThatIOException().isThrownBy(() -> engines.of(shardOf("one"))).withMessage("the node is stopping");
    }
}
