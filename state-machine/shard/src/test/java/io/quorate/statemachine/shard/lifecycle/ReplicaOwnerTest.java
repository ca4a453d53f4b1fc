package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.EngineProvider;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link ShardLives} over an engine that only records its calls. */
class ReplicaOwnerTest {
    private final PeerId self = new PeerId(new NodeId("n1"), new Incarnation(1));
    private final ShardDescriptor shard = new ShardDescriptor(
                    new ClusterId(UUID.randomUUID()),
                    new ShardId("orders"),
                    Generation.FIRST,
                    "none",
                    List.of(new Peer(self, "localhost:1", Role.VOTER)))
            .withConsensus(Consensus.of("recorded"));
    private final List<String> calls = new ArrayList<>();
    private Runnable whileOpening = () -> {};
    private ShardLives lives;

    private final class RecordingEngine implements EngineProvider, ConsensusEngine {
        @Override
        public String name() {
            return "recorded";
        }

        @Override
        public void check(ShardDescriptor any) {}

        @Override
        public ConsensusEngine start(EngineContext node) {
            return this;
        }

        @Override
        public boolean holds(UUID group) {
            return true;
        }

        @Override
        public void open(ShardDescriptor any, Start start) {
            calls.add("open");
            whileOpening.run();
        }

        @Override
        public void close(UUID group) {
            calls.add("close");
        }

        @Override
        public void delete(UUID group) {
            calls.add("delete");
        }

        @Override
        public void close() {}
    }

    /** The owner of replicas reads only the directory and the applications. */
    private record Settings(
            Path dataDirectory,
            String listen,
            StateStoreFactory stores,
            DiskSettings disk,
            ChunkNodes chunks,
            InstantSource wallClock,
            KeptLog newKeptLog,
            WriteLimits limits,
            Duration electionTimeout,
            Duration pace,
            Duration sendDelay,
            long tickMillis)
            implements HostSettings {
        @Override
        public Application newApplication(String name) {
            return null;
        }
    }

    @BeforeEach
    void bootstrap(@TempDir Path data) throws IOException {
        HostSettings settings = new Settings(data, null, null, null, null, null, null, null, null, null, null, 0);
        HostDirectory directory = new HostDirectory(data, shard.cluster(), self);
        lives = new ShardLives(
                settings,
                directory,
                new Engines(List.of(new RecordingEngine()), directory, name -> null),
                () -> {},
                new PreloadTable(settings, directory, null),
                new LastCopies(settings, directory, List::of),
                null);
        lives.found(shard, Optional.empty());
        calls.clear();
    }

    @Test
    void aStoppingNodeOpensNoGroup() {
        lives.wantReopened(shard.groupId());
        assertThat(lives.beginsReopening(0)).isTrue();
        lives.stop();

        lives.reopenWanted();

        assertThatThrownBy(() -> lives.reopen(shard.shard())).hasMessage("the node is stopping");
        assertThat(calls).isEmpty();
    }

    @Test
    void aGroupThatIsBeingOpenedWhenTheNodeStopsIsClosedAgain() {
        whileOpening = lives::stop;

        assertThatThrownBy(() -> lives.reopen(shard.shard())).hasMessage("the node is stopping");

        assertThat(calls).containsExactly("open", "close");
        assertThat(lives.table().stateOf(shard)).isEqualTo(ReplicaState.stored(ReplicaState.Stage.OPEN));
    }

    @Test
    void aRemovalOutlastsAWishToReopenAndALateFinding() throws IOException {
        lives.foundInStore(shard, "a table is damaged");
        lives.wantReopened(shard.groupId());
        assertThat(lives.damage().reasons()).containsOnlyKeys("orders");

        lives.delete(shard.shard(), shard.generation(), Warrant.ordered());
        lives.foundInStore(shard, "a query that was still running met it too");
        assertThat(lives.beginsReopening(0)).isTrue();
        lives.reopenWanted();

        assertThat(calls).containsExactly("delete");
        assertThat(lives.damage().reasons()).isEmpty();
        assertThat(lives.damage().isSuspect(shard)).isFalse();
    }

    @Test
    void aFailedOpeningIsTriedAgain() {
        whileOpening = () -> {
            throw new IllegalStateException("too many open files");
        };
        assertThatThrownBy(() -> lives.reopen(shard.shard())).hasMessage("too many open files");
        whileOpening = () -> {};

        assertThat(lives.beginsReopening(0)).isTrue();
        lives.reopenWanted();

        assertThat(lives.table().stateOf(shard).run()).isEqualTo(ReplicaState.Run.SERVING);
    }
}
