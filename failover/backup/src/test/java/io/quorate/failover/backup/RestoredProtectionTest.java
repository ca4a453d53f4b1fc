package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.backup.BackupManifest.Protection;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestoredProtectionTest {
    private static Peer peer(String node, Role role) {
        return new Peer(PeerId.parse(node + ".0000000000000001"), "127.0.0.1:1", role);
    }

    @Test
    void aShardThatLackedAVoterIsRestoredWithAllThatItShouldHave() {
        List<Peer> members = List.of(peer("n1", Role.VOTER), peer("n2", Role.VOTER));
        ShardDescriptor shard =
                new ShardDescriptor(new ClusterId(new UUID(0, 1)), new ShardId("s"), Generation.FIRST, "kv", members);
        SavedShard saved = new SavedShard(
                shard,
                false,
                Optional.empty(),
                List.of(),
                Optional.empty(),
                List.of(),
                Optional.of(new Protection(3, List.of(), List.of(), List.of())));
        List<NodeRecord> nodes = Stream.of("n1", "n2", "n3", "n4")
                .map(name -> NodeRecord.of(peer(name, Role.VOTER).id(), "127.0.0.1:1"))
                .toList();

        ShardOps.Create request = new RestoreTarget(nodes).request(saved, Consensus.RAFT);

        assertThat(request.replicas()).contains(3);
        assertThat(request.nodes()).isEmpty();
    }

    @Test
    void theProtectionInAManifestKeepsItsStoredForm() throws IOException {
        String stored = "{\"voters\":3,\"archives\":[\"/a\"],\"losses\":"
                + "[{\"id\":\"s-1\",\"shard\":\"s\",\"message\":\"damage\",\"timeMillis\":7}]}";

        Protection read = AdminJson.read(Json.MAPPER.readTree(stored), Protection.class);

        assertThat(AdminJson.write(read).toString()).isEqualTo(stored);
    }

    @Test
    void theReadersAndTheMemoOfAnAbortKeepTheirStoredForms() throws IOException {
        String readers = "{\"voters\":0,\"archives\":[],\"losses\":[],\"readers\":[\"r\"]}";
        String memo = "{\"shards\":[\"s\"],\"created\":[\"s\"],\"holds\":[],\"locks\":[\"shard s\"]}";

        assertThat(rewritten(readers, Protection.class)).isEqualTo(readers);
        assertThat(rewritten(memo, AbandonProcedure.Scope.class)).isEqualTo(memo);
    }

    private static String rewritten(String stored, Class<?> type) throws IOException {
        return AdminJson.write(AdminJson.read(Json.MAPPER.readTree(stored), type))
                .toString();
    }
}
