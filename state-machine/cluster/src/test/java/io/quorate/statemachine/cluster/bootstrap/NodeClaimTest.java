package io.quorate.statemachine.cluster.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.bootstrap.NodeClaim.Formed;
import io.quorate.statemachine.cluster.bootstrap.NodeClaim.Known;
import io.quorate.statemachine.cluster.bootstrap.NodeClaim.Verdict;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeClaimTest {
    private static final ClusterId OLD = new ClusterId(new UUID(0, 1));
    private static final ClusterId NEW = new ClusterId(new UUID(0, 2));
    private static final PeerId WIPED = PeerId.parse("n1.0000000000000001");
    private static final BootstrapPlan PLAN = new BootstrapPlan(List.of("a:1"), List.of());
    private static final NodeClaim CLAIM = claim(new Known(WIPED, "a:1", false, 100), Optional.empty());
    private static final Optional<Formed> LATER = Optional.of(new Formed(200, 1));
    private static final NodeOps.Hello SECOND = hello("n1", "a:1", PLAN, Optional.of(NEW), Optional.of(NEW));

    private static NodeClaim claim(Known first, Optional<BootstrapPlan> plan) {
        return new NodeClaim(
                OLD, List.of(first, new Known(PeerId.parse("n2.0000000000000002"), "b:1", false, 100)), plan, true);
    }

    private static NodeOps.Hello hello(
            String name,
            String address,
            BootstrapPlan plan,
            Optional<ClusterId> cluster,
            Optional<ClusterId> existing) {
        return new NodeOps.Hello(
                VersionSupport.FEATURE_LEVELS,
                Optional.empty(),
                Optional.empty(),
                new NodeId(name),
                PeerId.parse(name + ".0000000000000009"),
                address,
                Optional.empty(),
                cluster,
                Optional.of(new NodeOps.Bootstrap(plan, Optional.empty(), existing)));
    }

    @Test
    void aWipedNodeStopsBeforeAndAfterItHasFormedACluster() {
        assertThat(CLAIM.judge(hello("n1", "a:1", PLAN, Optional.empty(), Optional.empty()), Optional.empty()))
                .isEqualTo(Verdict.STOP);
        assertThat(CLAIM.judge(SECOND, LATER)).isEqualTo(Verdict.STOP);
    }

    @Test
    void aClusterThatOnlyReusesANameOrAnAddressOrThatAnOperatorCreatedIsLeftAlone() {
        BootstrapPlan strangers = new BootstrapPlan(List.of("a:1", "x:1"), List.of());
        BootstrapPlan elsewhere = new BootstrapPlan(List.of("x:1"), List.of());

        assertThat(List.of(
                        hello("m1", "a:1", PLAN, Optional.of(NEW), Optional.of(NEW)),
                        hello("n1", "x:1", elsewhere, Optional.of(NEW), Optional.of(NEW)),
                        hello("n1", "a:1", strangers, Optional.of(NEW), Optional.of(NEW)),
                        hello("n1", "a:1", PLAN, Optional.of(NEW), Optional.of(OLD)),
                        hello("n1", "a:1", PLAN, Optional.of(OLD), Optional.of(OLD))))
                .allSatisfy(node -> assertThat(CLAIM.judge(node, LATER)).isEqualTo(Verdict.IGNORE));
    }

    @Test
    void aRemovedNodeIsClaimedOnlyByANodeWithTheSameLists() {
        Known removed = new Known(WIPED, "a:1", true, 0);

        assertThat(claim(removed, Optional.empty()).judge(SECOND, LATER)).isEqualTo(Verdict.IGNORE);
        assertThat(claim(removed, Optional.of(PLAN)).judge(SECOND, LATER)).isEqualTo(Verdict.STOP);
    }

    @Test
    void aClusterThatIsOlderOrHasGrownOnlyReportsTheClaim() {
        assertThat(CLAIM.judge(SECOND, Optional.of(new Formed(50, 1)))).isEqualTo(Verdict.REPORT);
        assertThat(CLAIM.judge(SECOND, Optional.of(new Formed(200, 2)))).isEqualTo(Verdict.REPORT);
    }

    @Test
    void theRemainsOfALostClusterDoNotStopItsReplacement() {
        NodeClaim leaderless = new NodeClaim(OLD, CLAIM.peers(), CLAIM.plan(), false);

        assertThat(leaderless.judge(SECOND, LATER)).isEqualTo(Verdict.REPORT);
        assertThat(leaderless.judge(hello("n1", "a:1", PLAN, Optional.empty(), Optional.empty()), Optional.empty()))
                .as("a node that has formed nothing yet")
                .isEqualTo(Verdict.STOP);
    }

    @Test
    void aStoppedNodeStartsAsANewPeerAndKeepsItsFiles(@TempDir Path path) throws IOException {
        try (NodeDirectory directory = NodeDirectory.open(path, new NodeId("n1"), new Random(1))) {
            directory.join(NEW);
            PeerId before = directory.identity().peer();
            Files.createDirectories(path.resolve("chunks/one"));
            Files.createDirectories(path.resolve("set-aside/two"));

            Files.writeString(path.resolve("CLAIMED"), "1 stop");
            assertThatThrownBy(() -> ClaimFile.resume(directory)).hasMessageContaining("CLAIMED is damaged");
            Files.writeString(path.resolve("CLAIMED"), "1 stopping " + OLD + "\n");
            assertThat(ClaimFile.resume(directory)).contains(new ClaimFile(OLD, false));
            assertThat(directory.identity().cluster()).contains(NEW);

            for (int repeatedAfterACrash = 0; repeatedAfterACrash < 2; repeatedAfterACrash++) {
                Files.writeString(path.resolve("CLAIMED"), "1 stopped " + OLD + "\n");
                assertThat(ClaimFile.resume(directory)).isEmpty();
            }
            assertThat(directory.identity().cluster()).isEmpty();
            assertThat(directory.identity().peer()).isNotEqualTo(before);
            assertThat(BootstrapFile.read(path)).contains(new BootstrapFile(OLD, true));
            assertThat(path.resolve("former-" + NEW + "/chunks/one")).exists();
            assertThat(path.resolve("set-aside/two")).exists();
            assertThat(path.resolve("CLAIMED")).doesNotExist();
        }
    }
}
