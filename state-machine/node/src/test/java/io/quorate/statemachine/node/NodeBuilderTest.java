package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.shard.lifecycle.DiskSettings;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.NodeId;
import io.quorate.wal.membership.MembershipPreset;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeBuilderTest {
    private static final String ADDRESS = "127.0.0.1:7001";
    private static final Path DATA = Path.of("data");
    private static final StateStoreFactory STORES = (live, checkpoint) -> {
        throw new AssertionError("no node is started");
    };

    private final NodeBuilder builder = QuorateNode.builder("n1", ADDRESS, DATA);

    @Test
    void theDefaultsAreThoseOfALanNodeWithBothBuiltInApplications() {
        NodeConfig config = builder.config(STORES);

        assertThat(config.applications().names()).containsExactly("kv", "log");
        assertThat(builder.extras().shipping()).isEqualTo(ShippingConfig.NONE);
        assertThat(config)
                .isEqualTo(new NodeConfig(
                        new NodeId("n1"),
                        ADDRESS,
                        ADDRESS,
                        DATA,
                        STORES,
                        config.applications(),
                        RatisSettings.lan(),
                        new DiskSettings(Duration.ofSeconds(60), 512 << 20, 64 << 20),
                        Optional.empty(),
                        MembershipPreset.LAN,
                        List.of(),
                        Optional.empty(),
                        ChunkNodes.NONE,
                        InstantSource.system()));
    }

    @Test
    void thePlacesOfArchivesOutlastALaterShippingConfiguration() {
        builder.archivePlaces(List.of("s3://bucket/archive")).shipping(ShippingConfig.NONE);

        assertThat(builder.extras().shipping().archivePlaces()).contains(List.of("s3://bucket/archive"));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.archivePlaces(List.of("relative")));
    }

    @Test
    void theSettingsReachTheConfiguration() {
        ApplicationCatalog catalog = ApplicationCatalog.of(List.of(KvApplication::new));
        TlsFiles tls = new TlsFiles(Path.of("n1.crt"), Path.of("n1.key"), Path.of("ca.crt"), true);
        ShippingConfig shipping =
                new ShippingConfig(Optional.empty(), ShippingConfig.NONE.archives(), Optional.of(Duration.ofHours(1)));
        List<String> seeds = List.of("127.0.0.1:7003");

        builder.listen("127.0.0.1:7002")
                .applications(catalog)
                .raft(RatisSettings.manyShards())
                .checkpointEvery(Duration.ofSeconds(5), 6 << 20)
                .diskReserveBytes(7)
                .tls(tls)
                .shipping(shipping)
                .membership(MembershipPreset.WAN)
                .seeds(seeds);

        assertThat(builder.extras().shipping()).isEqualTo(shipping);
        assertThat(builder.config(STORES))
                .isEqualTo(new NodeConfig(
                        new NodeId("n1"),
                        ADDRESS,
                        "127.0.0.1:7002",
                        DATA,
                        STORES,
                        catalog,
                        RatisSettings.manyShards(),
                        new DiskSettings(Duration.ofSeconds(5), 6 << 20, 7),
                        Optional.of(tls),
                        MembershipPreset.WAN,
                        seeds,
                        Optional.empty(),
                        ChunkNodes.NONE,
                        InstantSource.system()));
    }

    @Test
    void aBadValueIsRefusedWhereItIsSet() {
        assertThatThrownBy(() -> builder.listen("no-port")).hasMessageContaining("no-port");
        assertThatThrownBy(() -> builder.seeds(List.of("a_b:1"))).hasMessageContaining("underscore");
        assertThatThrownBy(() -> builder.application(KvApplication::new)).hasMessageContaining("two applications");
        assertThatThrownBy(() -> builder.applications(ApplicationCatalog.of(List.of())))
                .hasMessageContaining("'kv'");
        assertThatThrownBy(() -> builder.checkpointEvery(Duration.ZERO, 1)).hasMessageContaining("below 100 ms");
        assertThatThrownBy(() -> builder.checkpointEvery(Duration.ofSeconds(1), 6))
                .hasMessageContaining("below 1 MiB");
        assertThatThrownBy(() -> builder.diskReserveBytes(-1)).hasMessageContaining("negative");
    }
}
