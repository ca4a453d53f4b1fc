package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.process.FreePorts;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.net.library.Library;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs programs on the class paths that Maven gives to users whose projects change Quorate's libraries or merge its jars. */
@Tag("release")
class ForeignClassPathsTest {
    static final Path RESOURCES = UserProgram.SOURCES.resolve("services/resources");
    static final List<String> ALL_SERVICES_WORK = List.of(
            "raft: [200]",
            "paxos: [200]",
            "gossip: [200]",
            "pages: [200, 200, 400]",
            "members: [1]",
            "metrics of Ratis: [true]",
            "archive: [true, 'pear']");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static UserProject project;
    private static UserProgram services;

    @BeforeAll
    static void createProject() throws IOException {
        project = new UserProject(directory);
        services = UserProgram.compile("services", Build.current().classPath(), directory);
    }

    @Test
    void everythingWorksUnderTheBomOfSpringBoot() throws Exception {
        String classPath = project.classPath("boot", UserProject.inParentPom("<foreign.boot.version>"));
        assertThat(classPath).contains("jetty-server-12.1.");
        assertThat(services.run(RESOURCES + File.pathSeparator + classPath)).isEqualTo(ALL_SERVICES_WORK);
    }

    @Test
    void underTheOldestSpringBootEverythingWorksWithTheAnnotationsThatTheRefusalNames() throws Exception {
        String boot = UserProject.inParentPom("<foreign.boot.oldest.version>");
        String annotations = UserProject.inParentPom("<foreign.annotations.version>");
        String unchanged = project.classPath("boot", boot);
        String raised = project.classPath(Map.of("boot", boot, "annotations", annotations));

        assertThatThrownBy(() -> services.run(RESOURCES + File.pathSeparator + unchanged))
                .hasMessageContainingAll("jackson-annotations 2.19", "needs " + annotations);
        assertThat(raised).contains("jetty-server-12.0.");
        assertThat(services.run(RESOURCES + File.pathSeparator + raised)).isEqualTo(ALL_SERVICES_WORK);
    }

    @Test
    void everythingWorksInAJarThatMavenShadeMadeWithItsDefaults() throws Exception {
        assertThat(services.run(project.shade(RESOURCES).toString())).isEqualTo(ALL_SERVICES_WORK);
    }

    @Test
    void underAnOlderRatisEachEntryPointWorksOrNamesTheCause() throws Exception {
        String version = UserProject.inParentPom("<foreign.ratis.version>");
        String classPath = project.classPath("ratis", version);
        String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
        NodeBuilder node = QuorateNode.builder("n1", address, directory.resolve("n1"));
        try (QuorateServer server = QuorateServer.builder(node).failover().start()) {
            List<String> results =
                    UserProgram.compile("ratis", classPath, directory).run(classPath, address);

            assertThat(results)
                    .hasSize(9)
                    .endsWith("data directory: [false]", "admin: [1, false]", "own server: [true]");
            assertThat(results.subList(0, 6))
                    .allSatisfy(result ->
                            assertThat(result).contains("unsupported Apache Ratis", "found " + version, "Use version"));
            assertThat(server.node().identity().cluster()).isPresent();
        }
    }

    @Test
    void everythingWorksOnTheOldestSupportedLibraries() throws Exception {
        String classPath = project.classPath("oldest", "true");

        assertThat(Library.values())
                .allSatisfy(library -> assertThat(classPath).contains("-" + library.minimum() + ".jar"));
        assertThat(services.run(RESOURCES + File.pathSeparator + classPath)).isEqualTo(ALL_SERVICES_WORK);
    }

    @Test
    void anOlderJettyIsRefusedByName() throws Exception {
        String classPath = project.classPath("jetty", "11.0.26");

        assertThatThrownBy(() -> services.run(RESOURCES + File.pathSeparator + classPath))
                .hasMessageContainingAll("IOException", "11.0.26", "needs " + Library.JETTY.minimum());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void everythingWorksWithTheRocksDbOfOnePlatform() throws Exception {
        String version = UserProject.inParentPom("<rocksdb.version>");
        String classPath = project.classPath("platform", version);

        assertThat(classPath)
                .contains("rocksdbjni-" + version + "-linux64.jar")
                .doesNotContain("rocksdbjni-" + version + ".jar");
        assertThat(services.run(RESOURCES + File.pathSeparator + classPath)).isEqualTo(ALL_SERVICES_WORK);
    }

    @Test
    void everythingWorksOnAThreadWhoseContextClassLoaderSeesNoLibrary() throws Exception {
        String classPath = String.join(
                File.pathSeparator,
                services.classes().toString(),
                RESOURCES.toString(),
                project.classPath("none", "true"));
        UserProgram launcher = UserProgram.compile("nested", "", directory);

        assertThat(launcher.run("", classPath)).isEqualTo(ALL_SERVICES_WORK);
    }
}
