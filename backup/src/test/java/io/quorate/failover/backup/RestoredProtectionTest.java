package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.failover.backup.BackupManifest.Protection;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoredProtectionTest {
    private static Peer peer(String node, Role role) {
        return new Peer(PeerId.parse(node + ".0000000000000001"), "127.0.0.1:1", role);
    }

    private static List<String> places(List<Peer> before, List<Peer> members, int wanted) {
        return RestoredProtection.places(before, members, wanted).stream()
                .map(place -> place.left() + " " + place.role().name())
                .toList();
    }

    @Test
    void eachMissingVoterGetsAPlaceWithANameThatNoMemberHas() {
        List<Peer> before = List.of(peer("n1", Role.VOTER), peer("n2", Role.VOTER), peer("n3", Role.WITNESS));

        assertThat(places(before, before, 3)).isEmpty();
        assertThat(places(before, List.of(peer("n1", Role.VOTER)), 3)).containsExactly("n3 WITNESS", "n2 VOTER");
        assertThat(places(before, List.of(peer("x", Role.VOTER), peer("y", Role.WITNESS)), 3))
                .containsExactly("n1 VOTER");
        assertThat(places(before, before, 4)).containsExactly("missing-1 VOTER");
    }

    @Test
    void theProtectionInAManifestKeepsItsStoredForm() throws IOException {
        String stored = "{\"voters\":3,\"archives\":[\"/a\"],\"losses\":"
                + "[{\"id\":\"s-1\",\"shard\":\"s\",\"message\":\"damage\",\"timeMillis\":7}]}";

        Protection read = AdminJson.read(new ObjectMapper().readTree(stored), Protection.class);

        assertThat(AdminJson.write(read).toString()).isEqualTo(stored);
    }
}
