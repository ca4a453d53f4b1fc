package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Load;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SmallSegments;
import io.quorate.tests.shipping.StandbyPair;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters with data and a witness, all of which let their logs go as soon as they may. */
@Tag("integration")
@RaftOnly("only Raft has witnesses")
class WitnessTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String WITNESS = "w";

    @TempDir
    Path directory;

    private final Set<String> applying = ConcurrentHashMap.newKeySet();
    private final Map<Lsn, String> acknowledged = new HashMap<>();
    private InProcessCluster cluster;
    private ShardDescriptor shard;
    private Peer witness;

    @BeforeEach
    void prepare() {
        cluster = new InProcessCluster(
                directory,
                (String node) -> List.of(() -> new Ledger(entry -> applying.add(node))),
                config -> config.withRaft(SmallSegments.keeping(1, 64 << 10))
                        .withCheckpoints(Duration.ofMillis(300), 1 << 20));
    }

    @AfterEach
    void stop() {
        cluster.close();
        assertThat(applying).doesNotContain(WITNESS);
    }

    private void found(int voters) {
        shard = cluster.found(voters, "s1", Ledger.NAME);
        witness = cluster.define(WITNESS).withRole(Role.WITNESS);
        cluster.start(WITNESS);
        cluster.open(WITNESS, shard.forJoining(witness));
    }

    private void addWitness() {
        await().atMost(PATIENCE)
                .until(() -> cluster.leader(shard)
                                .raiseVersions(new LogVersions(VersionSupport.WITNESS, 1), PATIENCE)
                                .join()
                        instanceof Committed);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() ->
                        members().put(witness, PATIENCE).thenApply(in -> true).join());
        await().atMost(PATIENCE).until(() -> replica(WITNESS).status().peers().contains(witness));
    }

    private Membership members() {
        return cluster.leader(shard).membership();
    }

    private ManagedShard replica(String node) {
        return cluster.shard(node, shard);
    }

    private long first(String node) {
        return Replicas.firstLoggedIndex(cluster, node, shard);
    }

    private void write() {
        String payload = acknowledged.size() + " ".repeat(12_000);
        Committed committed = (Committed) await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(
                        () -> Replicas.leader(cluster, shard)
                                .append(
                                        StandbyPair.record(System.nanoTime() + payload),
                                        WriteConcern.MAJORITY,
                                        PATIENCE)
                                .join(),
                        Committed.class::isInstance);
        acknowledged.put(committed.lsn(), payload);
    }

    /** Until the logs of some nodes have nothing of what is there now. */
    private long writeUntilPurged(String... nodes) {
        write();
        long last = cluster.leader(shard).status().committedIndex();
        await("logs that begin behind " + last)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread()
                .until(() -> {
                    write();
                    return Stream.of(nodes).allMatch(node -> first(node) > last + 1);
                });
        return last;
    }

    private void assertAllIsOn(String node) {
        write();
        assertThat(cluster.awaitLeader(shard)).isEqualTo(node);
        acknowledged.forEach((lsn, payload) -> assertThat(read(node, lsn)).endsWith(payload));
    }

    /** Asks again as a client does: the first question to a voter that has just come back may meet the connection that failed. */
    private String read(String node, Lsn lsn) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(failure -> failure.getCause() instanceof ReadUnavailableException)
                .until(
                        () -> replica(node)
                                .query(Ledger.key(lsn), ReadConsistency.LINEARIZABLE, PATIENCE)
                                .join(),
                        answer -> true)
                .value()
                .utf8();
    }

    private void assertWitnessHasNoState() throws IOException {
        cluster.stop(WITNESS);
        try (Stream<Path> files = Files.walk(cluster.directory(WITNESS).resolve("raft/" + shard.groupId() + "/sm"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allMatch(file -> file.getFileName().toString().startsWith("WITNESS"));
        }
    }

    @Test
    void aVoterThatLagsBeyondTheLogOfTheOtherGetsAllFromTheWitnessWhenThatIsLost() throws IOException {
        found(2);
        writeUntilPurged("n1", "n2");
        addWitness();
        writeUntilPurged(WITNESS);
        assertRefusals();

        cluster.stop("n2");
        long lacking = writeUntilPurged("n1");
        replica(WITNESS).checkpoint(PATIENCE).join();
        cluster.stop(WITNESS);
        cluster.start(WITNESS);
        writeUntilPurged("n1");
        replica(WITNESS).checkpoint(PATIENCE).join();
        assertThat(first(WITNESS)).isLessThanOrEqualTo(lacking);
        cluster.stop("n1");
        cluster.start("n2");
        assertAllIsOn("n2");

        cluster.start("n1");
        writeUntilPurged(WITNESS);
        assertThat(Replicas.problems(cluster, shard)).isEmpty();
        assertWitnessHasNoState();
    }

    private void assertRefusals() {
        ManagedShard own = replica(WITNESS);
        Peer second = cluster.define("w2").withRole(Role.WITNESS);
        assertThatThrownBy(own.query(Ledger.key(new Lsn(1)), ReadConsistency.EVENTUAL, PATIENCE)::join)
                .hasMessageContaining("holds no data");
        assertThatThrownBy(own.tail(new Lsn(1), new SliceLimits(1, 1 << 20), PATIENCE)::join)
                .hasMessageContaining("holds no data");
        assertThatThrownBy(members().transferLeadership(witness.id(), PATIENCE)::join)
                .hasMessageContaining("that holds data");
        assertThatThrownBy(members().put(witness.withRole(Role.VOTER), PATIENCE)::join)
                .hasMessageContaining("add it again");
        assertThatThrownBy(members().put(second, PATIENCE)::join).hasMessageContaining("one witness at most");
        assertThatThrownBy(() -> cluster.host(WITNESS).join(shard)).hasMessageContaining("as a witness");
    }

    /** The leader has been restarted, and knows of nobody how far it is. */
    @Test
    void aWitnessThatIsFarBehindIsBroughtUpWithoutDataWhileAVoterIsDown() throws IOException {
        found(2);
        addWitness();
        cluster.stop(WITNESS);
        long lacking = writeUntilPurged("n1", "n2");
        cluster.stop("n2");
        cluster.stop("n1");
        cluster.start("n1");
        cluster.start(WITNESS);

        writeUntilPurged("n1");
        assertThat(first(WITNESS)).isGreaterThan(lacking);
        cluster.stop("n1");
        cluster.start("n2");
        assertAllIsOn("n2");
        assertWitnessHasNoState();
    }

    @Test
    void theLogThatWasKeptForAVoterGoesOnceThatIsBackThoughNothingIsWritten() {
        found(2);
        addWitness();
        cluster.stop("n2");
        long lacking = writeUntilPurged("n1");
        writeUntilPurged("n1");
        replica(WITNESS).checkpoint(PATIENCE).join();
        cluster.start("n2");
        await().atMost(PATIENCE).until(() -> first(WITNESS) > lacking);
    }

    /** The witness cannot commit, since n4 lacks more than its log has. */
    @Test
    @Tag("chaos")
    void ofFourVotersTwoAreLostAndOneNeedsTheStateOfTheLast() {
        found(4);
        addWitness();
        cluster.stop(WITNESS);
        cluster.stop("n4");
        writeUntilPurged("n1", "n2", "n3");
        cluster.start(WITNESS);
        assertThatThrownBy(members()
                        .remove(cluster.peer(cluster.awaitLeader(shard)).id(), PATIENCE)::join)
                .hasMessageContainingAll("neither the witness has nor", "n4");
        cluster.stop("n3");
        writeUntilPurged("n1", "n2");
        cluster.stop("n1");
        cluster.stop("n2");
        cluster.start("n3");
        cluster.start("n4");
        assertAllIsOn("n3");
        for (String gone : List.of("n1", "n2")) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> members()
                            .remove(cluster.peer(gone).id(), PATIENCE)
                            .thenApply(out -> true)
                            .join());
        }
    }

    /** Whoever comes back has no time to catch up before the next one goes, but for what a commit needs. */
    @Test
    @Tag("chaos")
    void oneOfThreeIsAlwaysDownAndNoAcknowledgedWriteIsLost() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("replay with -Dseed=" + seed);
        Random random = new Random(seed);
        found(2);
        addWitness();
        try (QuorateClient client = cluster.client(UnaryOperator.identity());
                Load load = Load.start(client.shard(shard.shard()), 4, 4000)) {
            for (int round = 0; round < 30; round++) {
                String down = List.of("n1", "n2", WITNESS).get(random.nextInt(3));
                cluster.stop(down);
                load.awaitMore(1 + random.nextInt(random.nextBoolean() ? 10 : 1500));
                cluster.start(down);
            }
            load.stop();
            cluster.stop(WITNESS);
            Replicas.assertEqualState(cluster, shard);
            Replicas.assertExactlyOnce(cluster.leader(shard), load.acknowledged());
        }
    }
}
