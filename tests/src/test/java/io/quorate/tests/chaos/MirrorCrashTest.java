package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.Main;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCondition;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.subscribe.KvMirror;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Keys on their way to another cluster, while the processes of source, target and {@code quorate mirror} are killed. One node each, so that
 * nothing is left in any memory. Each key is written once: the log of the target shows what came twice, which its state would not.
 */
@Tag("chaos")
class MirrorCrashTest {
    private static final ShardId SHARD = new ShardId("s1");
    private static final String MIRROR = "mirror";
    private static final int ROUNDS = 2;
    private static final int KEYS_BETWEEN_CRASHES = 200;
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    /** Keys below it are acknowledged by the source. */
    private volatile int written;

    private volatile boolean enough;

    /** A cluster of one node, whose key-value shard has a slot from its beginning. */
    private final class Side implements AutoCloseable {
        private final NodeProcesses nodes;
        private final ClusterAdmin admin;
        private final QuorateClient client;
        private final KvClient kv;
        private final Lsn slotCreated;

        Side(String name, String slot) throws IOException, InterruptedException {
            nodes = new NodeProcesses(ProcessCluster.open(directory.resolve(name), false), 1, JVM, "memory: 64MiB\n");
            nodes.launchAll(1);
            admin = new ClusterAdmin(nodes.addresses(1), Optional.empty(), PATIENCE, line -> {});
            admin.init(1);
            admin.typed().createShard(SHARD, KvApplication.NAME, List.of(), 1, SuiteEngine.consensus());
            slotCreated = admin.typed()
                    .changeSlot(SHARD, SlotCommand.of(SlotCommand.Operation.CREATE, slot))
                    .lsn();
            client = QuorateClient.create(ClientConfig.of(nodes.address(1)).withTimeout(PATIENCE));
            kv = KvClient.of(client.shard(SHARD));
        }

        void restart() throws IOException, InterruptedException {
            nodes.restart(1);
            nodes.awaitListening(1);
        }

        @Override
        public void close() {
            try (nodes;
                    admin) {
                client.close();
            }
        }
    }

    private static Bytes key(int number) {
        return Bytes.utf8(String.format("key/%07d", number));
    }

    @Test
    void eachKeyArrivesOnceAndInOrderThroughCrashesOfSourceTargetAndMirror() throws Exception {
        try (Side source = new Side("a", MIRROR);
                Side target = new Side("b", "audit");
                ProcessCluster mirror = ProcessCluster.open(directory.resolve(MIRROR), false)) {
            mirror.start(JavaProcessSpec.of(MIRROR, Main.class, mirror.logOf(MIRROR))
                    .withJvmArgs(JVM)
                    .withArgs(List.of(
                            "mirror", SHARD.value(), target.nodes.address(1), "--server", source.nodes.address(1))));
            FutureTask<Void> writer = new FutureTask<>(() -> write(source.kv), null);
            new Thread(writer, "writer").start();
            try {
                for (int round = 0; round < ROUNDS; round++) {
                    crashEachAndThenAll(source, target, mirror);
                }
                awaitArrival(written + KEYS_BETWEEN_CRASHES, target, mirror);
            } finally {
                enough = true;
            }
            writer.get();
            awaitArrival(written - 1, target, mirror);

            List<String> keys =
                    IntStream.range(0, written).mapToObj(i -> key(i).utf8()).toList();
            assertThat(keysPut(target)).containsExactlyElementsOf(keys);
            assertThat(target.kv.scan(KvQuery.prefix(Bytes.utf8("key/")), written + 1))
                    .map(entry -> entry.value().utf8())
                    .isEqualTo(keys);
        }
    }

    private void write(KvClient source) {
        while (!enough) {
            source.put(key(written), key(written));
            written++; // by this thread only
        }
    }

    private void crashEachAndThenAll(Side source, Side target, ProcessCluster mirror) throws Exception {
        for (Side side : List.of(source, target)) {
            awaitArrival(written + KEYS_BETWEEN_CRASHES, target, mirror);
            side.nodes.kill(1);
            side.restart();
        }
        awaitArrival(written + KEYS_BETWEEN_CRASHES, target, mirror);
        mirror.get(MIRROR).kill();
        mirror.restart(MIRROR);

        awaitArrival(written + KEYS_BETWEEN_CRASHES, target, mirror);
        target.nodes.kill(1);
        mirror.get(MIRROR).kill();
        source.nodes.kill(1);
        target.restart();
        source.restart();
        mirror.restart(MIRROR);
    }

    /** Of a key or one behind it. A mirror outlives both clusters: nobody starts it again but behind its own crash. */
    private static void awaitArrival(int number, Side target, ProcessCluster mirror) {
        ChildProcess process = mirror.get(MIRROR);
        KvQuery.Range fromThere = KvQuery.range(key(number), Bytes.utf8("key0"));
        await("key " + number).atMost(PATIENCE).until(() -> {
            assertThat(process.isAlive()).as(process::output).isTrue();
            return !target.kv.scan(fromThere, 1).isEmpty();
        });
    }

    /** In the order of its log, without the mirror's position. The log does not say whether conditions held, so it is applied again here. */
    private static List<String> keysPut(Side target) {
        Map<Bytes, Bytes> state = new HashMap<>();
        List<String> keys = new ArrayList<>();
        for (KvCommand.Transaction transaction : transactions(target)) {
            if (transaction.conditions().stream().allMatch(condition -> holds(condition, state))) {
                for (KvCommand.Write write : transaction.writes()) {
                    state.put(write.key(), ((KvCommand.Put) write).value());
                    keys.add(write.key().utf8());
                }
            }
        }
        keys.removeIf(key -> key.startsWith(KvMirror.POSITIONS));
        return keys;
    }

    private static boolean holds(KvCondition condition, Map<Bytes, Bytes> state) {
        return condition instanceof KvCondition.ValueIs is
                ? is.value().equals(state.get(is.key()))
                : !state.containsKey(((KvCondition.Absent) condition).key());
    }

    private static List<KvCommand.Transaction> transactions(Side target) {
        long end = target.admin.typed().leader(SHARD).appliedLsn();
        List<KvCommand.Transaction> all = new ArrayList<>();
        for (Lsn next = target.slotCreated.next(); next.value() <= end; ) {
            LogSlice slice = target.admin.tail(SHARD, next, Duration.ZERO);
            slice.entries().forEach(entry -> all.add((KvCommand.Transaction) KvCommand.decode(entry.payload())));
            next = slice.next();
        }
        return all;
    }
}
