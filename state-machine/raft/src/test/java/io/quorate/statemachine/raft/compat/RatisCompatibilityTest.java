package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.net.RatisVersions;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.QuorateStateMachine;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.raft.TestEntries;
import io.quorate.statemachine.raft.node.RaftNode;
import io.quorate.statemachine.shard.lifecycle.DiskSettings;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.store.apply.WitnessStore;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.MembershipPreset;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants mismatches in a copy of Ratis' server jar, which a separate class loader finds before the real one. */
class RatisCompatibilityTest {
    private static final String ACCEPTED = "accepted";
    private static final String VERSION = "version=" + RatisVersions.SUPPORTED;

    @TempDir
    Path directory;

    private enum Use {
        NODE_CHECK,
        SHARD_HOST,
        OWN_SERVER
    }

    /** Runs in the separate class loader, and returns the refusal. */
    public static final class Probe implements BiFunction<String, Path, String> {
        @Override
        public String apply(String use, Path data) {
            try {
                switch (Use.valueOf(use)) {
                    case SHARD_HOST -> startHost(data);
                    case OWN_SERVER -> prepare(data);
                    default -> RatisCompatibility.checkForNode();
                }
                return ACCEPTED;
            } catch (IOException e) {
                return e.getMessage();
            }
        }

        private static void startHost(Path data) throws IOException {
            PeerId self = TestEntries.SHARD.peers().get(0).id();
            String address = RaftNode.groupOf(1).getPeers().iterator().next().getAddress();
            NodeConfig config = new NodeConfig(
                    self.node(),
                    address,
                    address,
                    data,
                    new WitnessStore.Factory(),
                    ApplicationCatalog.of(List.of()),
                    RatisSettings.lan(),
                    DiskSettings.DEFAULT,
                    Optional.empty(),
                    MembershipPreset.LAN,
                    List.of(),
                    Optional.empty(),
                    ChunkNodes.NONE,
                    InstantSource.system());
            new RatisShardHost(
                            config,
                            new NodeIdentity(self.node(), self.incarnation(), Optional.of(TestEntries.SHARD.cluster())),
                            host -> (builder, types) -> builder,
                            Optional.empty(),
                            Periods.REAL,
                            HeapShares.ofJvm())
                    .close();
        }

        private static void prepare(Path data) throws IOException {
            RaftProperties properties = new RaftProperties();
            RaftServerConfigKeys.setStorageDir(properties, List.of(data.toFile()));
            QuorateStateMachine.prepare(properties, new Parameters(), (group, failure) -> {});
        }
    }

    /** @param replacements of equal length in class files; applied to the names and the contents of all files */
    private Path alteredJar(Map<String, String> replacements) throws IOException {
        Path altered = directory.resolve("altered.jar");
        Path original = classPath().stream()
                .filter(jar -> jar.endsWith("ratis-server-" + RatisVersions.SUPPORTED + ".jar"))
                .findFirst()
                .orElseThrow();
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(original));
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(altered))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                String content = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
                out.putNextEntry(new ZipEntry(replace(entry.getName(), replacements)));
                out.write(replace(content, replacements).getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return altered;
    }

    private static String replace(String text, Map<String, String> replacements) {
        String result = text;
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            result = result.replace(replacement.getKey(), replacement.getValue());
        }
        return result;
    }

    private static List<Path> classPath() {
        return List.of(System.getProperty("java.class.path").split(File.pathSeparator)).stream()
                .map(Path::of)
                .toList();
    }

    /** Returns the result of each use. */
    @SuppressWarnings("unchecked")
    private List<String> with(Map<String, String> replacements, Use... uses) throws Exception {
        List<URL> urls =
                new ArrayList<>(List.of(alteredJar(replacements).toUri().toURL()));
        for (Path entry : classPath()) {
            urls.add(entry.toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            BiFunction<String, Path, String> probe = (BiFunction<String, Path, String>)
                    loader.loadClass(Probe.class.getName()).getConstructor().newInstance();
            List<String> results = new ArrayList<>();
            for (Use use : uses) {
                results.add(probe.apply(use.name(), directory.resolve("data")));
            }
            return results;
        }
    }

    @Test
    void theRatisOfTheBuildIsTheSupportedOne() throws IOException {
        assertThat(RatisVersions.versions()).containsEntry("ratis-server", RatisVersions.SUPPORTED);
        RatisCompatibility.checkForNode();
        RatisCompatibility.checkForOwnServer();
    }

    @Test
    @Tag("integration")
    void aHostNamesAllThatIsMissingWhileAnOwnServerDoesNotNeedIt() throws Exception {
        List<String> results = with(
                Map.of(
                        "catchUp", "catchOn",
                        "setRole", "setPart",
                        "REQUEST_VOTE", "REQUEST_POLL",
                        "reconfiguration in progress", "reconfiguration is underway",
                        "_peerCommitIndex", "_peerCommitLevel"),
                Use.SHARD_HOST,
                Use.OWN_SERVER);
        assertThat(results.get(0))
                .contains(
                        "found 3.3.1, but Quorate supports 3.3.1",
                        "method void FollowerInfoImpl.catchUp()",
                        "method void RaftServerImpl.setRole(RaftPeerRole, Object)",
                        "field UpdateType FollowerState$UpdateType.REQUEST_VOTE",
                        "text 'reconfiguration in progress' in server.impl.RaftServerImpl",
                        "text '_peerCommitIndex'");
        assertThat(results.get(1)).isEqualTo(ACCEPTED);
    }

    @Test
    @Tag("integration")
    void aFieldOfAnotherTypeIsRefused() throws Exception {
        assertThat(with(Map.of("impl/ServerState", "impl/ServerPhase"), Use.NODE_CHECK)
                        .get(0))
                .contains("field ServerState RaftServerImpl.state");
    }

    @Test
    @Tag("integration")
    void threadsThatAreNamedOtherwiseAreRefusedInAnOwnServerToo() throws Exception {
        assertThat(with(Map.of("generateUnifiedName", "generateUnifiedWord"), Use.NODE_CHECK, Use.OWN_SERVER))
                .allSatisfy(refusal -> assertThat(refusal)
                        .contains("server.impl.LeaderElection", "server.impl.StateMachineUpdater", "thread"));
    }

    @Test
    @Tag("integration")
    void anotherMinorVersionIsRefusedOnlyByANode() throws Exception {
        List<String> results = with(Map.of(VERSION, "version=3.30.0"), Use.NODE_CHECK, Use.OWN_SERVER);
        assertThat(results.get(0))
                .contains("ratis-server 3.30.0", "ratis-grpc 3.3.1", "supports 3.3.1")
                .doesNotContain("missing");
        assertThat(results.get(1)).isEqualTo(ACCEPTED);
    }

    @Test
    @Tag("integration")
    void anotherPatchVersionIsRefusedOnlyByANode() throws Exception {
        List<String> results = with(Map.of(VERSION, "version=3.3.0"), Use.SHARD_HOST, Use.OWN_SERVER);
        assertThat(results.get(0))
                .contains("ratis-server 3.3.0", "Use version 3.3.1")
                .doesNotContain("missing");
        assertThat(results.get(1)).isEqualTo(ACCEPTED);
    }

    /** The manifest of a repackaged jar has the application's version. */
    @Test
    @Tag("integration")
    void aRepackagedRatisWithoutMetadataIsAccepted() throws Exception {
        Map<String, String> repackaged =
                Map.of("META-INF/maven/", "META-INF/other/", "Implementation-Version: 3", "Implementation-Version: 9");
        assertThat(with(repackaged, Use.NODE_CHECK, Use.OWN_SERVER)).containsExactly(ACCEPTED, ACCEPTED);
    }
}
