package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.status.BuildInfo;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Stages a release from a copy of the sources, and builds users' projects against that directory alone. */
@Tag("release")
class StagedReleaseTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath();
    private static final String VERSION = BuildInfo.CURRENT.release();
    private static final Path SHARED =
            Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static Tools tools;
    private static Path staged;

    @BeforeAll
    static void stage() throws Exception {
        tools = new Tools(
                directory,
                Map.of("GRADLE_USER_HOME", directory.resolve("gradle-home").toString()));
        staged = directory.resolve("staged");
        tools.run(
                "sh",
                "-ec",
                "mkdir sources; cd \"$0\"; tar -c --exclude=target --exclude=.git . | tar -x -C \"$OLDPWD/sources\"",
                ROOT);
        tools.run("bash", "sources/.ci/stage", staged, "-Dspotless.check.skip");
    }

    private static Path artifact(String name, String suffix) {
        return staged.resolve(Path.of("maven/io/quorate", name, VERSION, name + "-" + VERSION + suffix));
    }

    @Test
    void eachArtifactHasWhatMavenCentralRequires() throws Exception {
        String bom = Files.readString(artifact("quorate-bom", ".pom"));
        List<String> names = Pattern.compile("<artifactId>(.*?)<")
                .matcher(bom)
                .results()
                .map(name -> name.group(1))
                .toList();
        assertThat(names)
                .contains("quorate-bom", "quorate-client", "quorate-server")
                .allMatch(name -> name.startsWith("quorate-"));

        for (String name : names) {
            assertThat(Files.readString(artifact(name, ".pom")).replace("${project.version}", VERSION))
                    .contains("<name>", "<description>", "<url>", "<license>", "<developer>", "<scm")
                    .doesNotContain("${", "<parent>", "SNAPSHOT");
            for (String suffix : name.equals("quorate-bom")
                    ? List.of(".pom")
                    : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) {
                assertThat(artifact(name, suffix + ".md5")).isNotEmptyFile();
                assertThat(artifact(name, suffix + ".sha1")).isNotEmptyFile();
            }
        }
        assertThat(tools.run("sh", "-ec", "cd staged; sha256sum -c SHA256SUMS"))
                .contains("quorate-" + VERSION + ".tar.gz: OK", "quorate-client-" + VERSION + ".tgz: OK");
    }

    @Test
    void theSbomListsEachLibraryOfTheArchive() throws Exception {
        List<String> listed = new ArrayList<>();
        List<String> bundled = new ArrayList<>();
        new JsonMapper()
                .readTree(staged.resolve("quorate-" + VERSION + ".cdx.json").toFile())
                .path("components")
                .forEach(part -> (part.findValuesAsString("name").contains("quorate:bundled-in") ? bundled : listed)
                        .add(part.path("name").asString() + "-"
                                + part.path("version").asString() + ".jar"));

        assertThat(tools.run("tar", "-tzf", staged.resolve("quorate-" + VERSION + ".tar.gz"))
                        .lines()
                        .filter(file -> file.matches(".*/lib/.*\\.jar")))
                .map(file -> Path.of(file).getFileName().toString())
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(listed);
        assertThat(bundled)
                .anyMatch(jar -> jar.startsWith("netty-handler-4."))
                .anyMatch(jar -> jar.startsWith("grpc-core-1."));
    }

    @Test
    void theJarsAreNamedModules() throws IOException {
        assertThat(ModuleFinder.of(
                                artifact("quorate-wal", ".jar"),
                                artifact("quorate-client", ".jar"),
                                artifact("quorate-state-machine", ".jar"),
                                artifact("quorate-server", ".jar"),
                                artifact("quorate-archive-s3", ".jar"))
                        .findAll())
                .map(module -> module.descriptor().name())
                .containsExactlyInAnyOrder(
                        "io.quorate.wal",
                        "io.quorate.statemachine.client",
                        "io.quorate.statemachine.node",
                        "io.quorate.server",
                        "io.quorate.archive.s3");
        try (JarFile client = new JarFile(artifact("quorate-client", ".jar").toFile())) {
            assertThat(client.getEntry("META-INF/LICENSE")).isNotNull();
        }
    }

    @Test
    void aMavenProjectBuildsAndRuns() throws Exception {
        Path repository = Files.createDirectories(directory.resolve("repository/io/quorate"))
                .getParent()
                .getParent();
        UserProject.linkMissing(SHARED, repository);
        UserProject.linkMissing(SHARED.resolve("io"), repository.resolve("io"));
        String pom = Files.readString(UserProgram.SOURCES.resolve("user-pom.xml"))
                .replaceFirst(
                        "<dependencies>",
                        "<repositories><repository><id>staged</id><url>"
                                + staged.resolve("maven").toUri() + "</url></repository></repositories>$0");
        Files.writeString(directory.resolve("pom.xml"), pom);
        tools.run(
                "mvn",
                "-B",
                "-C",
                "-Dmaven.repo.local=" + repository,
                "-Dquorate=" + VERSION,
                "-Dmdep.outputFile=class-path",
                "org.apache.maven.plugins:maven-dependency-plugin:"
                        + UserProject.inParentPom("maven-dependency-plugin</artifactId><version>")
                        + ":build-classpath");

        String classPath = Files.readString(directory.resolve("class-path"));
        assertRuns(UserProgram.compile("services", classPath, directory), classPath);
    }

    @Test
    void aGradleProjectBuildsAndRuns() throws Exception {
        Path project = Files.createDirectory(directory.resolve("gradle"));
        Files.writeString(project.resolve("settings.gradle"), "");
        Files.writeString(project.resolve("build.gradle"), """
                plugins { id 'java' }
                repositories {
                    maven { url = '%s' }
                    mavenCentral { content { excludeGroup 'io.quorate' } }
                }
                dependencies {
                    implementation platform('io.quorate:quorate-bom:%s')
                    ['server', 'paxos', 'gossip', 'archive-s3'].each { implementation "io.quorate:quorate-$it" }
                }
                sourceSets.main.java.srcDirs = ['%3$s/services']
                compileJava.options.sourcepath = files('%3$s')
                tasks.register('classPath') { doLast { file('class-path').text = configurations.runtimeClasspath.asPath } }
                """.formatted(
                        staged.resolve("maven").toUri(), VERSION, UserProgram.SOURCES.toAbsolutePath()));
        tools.run("gradle", "--no-daemon", "--project-dir", project, "compileJava", "classPath");

        assertRuns(
                new UserProgram(project.resolve("build/classes/java/main")),
                Files.readString(project.resolve("class-path")));
    }

    private static void assertRuns(UserProgram program, String classPath) throws Exception {
        assertThat(program.run(ForeignClassPathsTest.RESOURCES + File.pathSeparator + classPath))
                .isEqualTo(ForeignClassPathsTest.ALL_SERVICES_WORK);
    }
}
