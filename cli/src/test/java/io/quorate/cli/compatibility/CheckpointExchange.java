package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Makes a node of one build send checkpoints to a node of another.
 *
 * @param addresses of the nodes n1, n2, and so on
 * @param directory has each node's data directory under its name
 */
record CheckpointExchange(List<String> addresses, Path directory) {
    /** Together, these values exceed the log that the preset {@code many-shards} keeps. */
    private static final int VALUES = 70;

    private static final int VALUE_BYTES = 200 << 10;

    void transfer(int sender, int receiver) {
        try (ClusterAdmin admin = new ClusterAdmin(addresses, Optional.empty(), Duration.ofMinutes(2), line -> {})) {
            for (String engine : List.of("raft", "paxos")) {
                ShardId shard = new ShardId(engine + "-from-n" + sender);
                admin.typed().createShard(shard, "kv", List.of(new NodeId("n" + sender)), 1, Consensus.of(engine));
                fill(shard);
                admin.typed().checkpoint(shard);
                String group = admin.find(shard).groupId().toString();
                List<String> offered = checkpoints(sender, group);

                admin.addPeer(shard, addresses.get(receiver - 1), Role.VOTER);

                assertThat(checkpoints(receiver, group))
                        .as("the checkpoints of %s on n%d", shard, receiver)
                        .containsAnyElementsOf(offered);
                assertThat(admin.verify(shard).replicas())
                        .extracting(ShardVerification.Replica::result)
                        .containsExactly(ShardVerification.Result.EQUAL, ShardVerification.Result.EQUAL);
                admin.typed().removeShard(shard);
            }
        }
    }

    private void fill(ShardId shard) {
        try (QuorateClient client = QuorateClient.of(addresses.toArray(String[]::new))) {
            KvClient kv = KvClient.of(client.shard(shard));
            for (int key = 0; key < VALUES; key++) {
                byte[] value = new byte[VALUE_BYTES];
                new Random(key).nextBytes(value);
                kv.put(Bytes.utf8("k" + key), Bytes.wrap(value));
            }
        }
    }

    private List<String> checkpoints(int node, String group) {
        return tree(directory.resolve("n" + node).toFile())
                .filter(file -> file.getPath().contains(group))
                .map(File::getName)
                .filter(name -> name.startsWith("checkpoint."))
                .toList();
    }

    /** Unlike {@code Files.walk}, this tolerates a node that deletes files meanwhile. */
    private static Stream<File> tree(File root) {
        return Stream.concat(
                Stream.of(root),
                Stream.ofNullable(root.listFiles()).flatMap(Stream::of).flatMap(CheckpointExchange::tree));
    }
}
