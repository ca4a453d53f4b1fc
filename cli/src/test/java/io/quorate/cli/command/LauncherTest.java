package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the real script in a copy of the source tree's outline, under a path with spaces. In place of Maven it finds a script
 * that puts a jar where the build would put it; the jar's class path is that of this test.
 */
@Tag("release")
class LauncherTest {
    @TempDir
    private Path temp;

    private Path root;
    private final Map<String, String> environment = new TreeMap<>();

    @BeforeEach
    void copyTree() throws IOException {
        root = Files.createDirectories(temp.resolve("a source tree"));
        Files.copy(Path.of("..", "quorate"), root.resolve("quorate"));
        executable(root.resolve("quorate"));
        Path shared = Path.of("cli/src/dist/libexec/jvm.sh");
        Files.createDirectories(root.resolve(shared).getParent());
        Files.copy(Path.of("..").resolve(shared), root.resolve(shared));
        Files.createDirectories(root.resolve("cli/src/main/java"));
        Files.writeString(root.resolve("pom.xml"), "<project/>");
        Files.writeString(root.resolve("cli/pom.xml"), "<project/>");
        Files.writeString(root.resolve("cli/src/main/java/A.java"), "class A {}");
        makeJar(temp.resolve("built.jar"));
        Path maven = Files.writeString(
                temp.resolve("fake-mvn"), """
                #!/bin/sh
                set -e
                mkdir -p '%1$s/bench/comparison/target/lib'
                cp '%2$s' '%1$s/bench/comparison/target/quorate-bench-comparison-1.0.jar'
                cp '%2$s' '%1$s/bench/comparison/target/lib/quorate-wal-1.0.jar'
                cp '%2$s' '%1$s/bench/comparison/target/lib/other-1.0.jar'
                touch '%1$s/bench/comparison/target/quorate-bench-comparison-1.0-sources.jar'
                echo '[INFO] Building Quorate WAL 1.0    [3/9]'
                echo run >> '%3$s'
                """.formatted(root, temp.resolve("built.jar"), temp.resolve("runs")));
        executable(maven);
        environment.put("QUORATE_MVN", maven.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("QUORATE_ARCHIVE", "no");
        age(Duration.ofHours(1));
    }

    @Test
    void firstUseBuildsAndSaysSoAndTheSecondDoesNot() throws Exception {
        CommandRun first = launch("--version");
        assertThat(first.status()).isZero();
        assertThat(first.err()).contains("first use, building", "building module [3/9]", "built");
        assertThat(first.out()).startsWith("quorate ");

        CommandRun second = launch("--version");
        assertThat(second.status()).isZero();
        assertThat(second.err()).isEmpty();
        assertThat(second.out()).isEqualTo(first.out());
        assertThat(builds()).isEqualTo(1);
    }

    @Test
    void aBuildKeepsTheClassesOfAShortLifeOfAClusterForTheNextStart() throws Exception {
        environment.remove("QUORATE_ARCHIVE");
        CommandRun first = launch("--version");
        assertThat(first.status()).isZero();
        Path build = root.resolve("target/dist/1");
        assertThat(build.resolve("rehearsal")).doesNotExist();
        assertThat(build.resolve("quorate.aot"))
                .as(() -> text(root.resolve("target/dist/rehearsal.log")))
                .isNotEmptyFile();
        assertThat(launch("--version").out()).isEqualTo(first.out());
    }

    @Test
    void aBuildWithoutAnArchiveSaysSoAndWorks() throws Exception {
        environment.remove("QUORATE_ARCHIVE");
        String java = System.getProperty("java.home") + "/bin/java";
        Path bin = Files.createDirectories(temp.resolve("jdk/bin"));
        executable(Files.writeString(bin.resolve("javac"), "#!/bin/sh\n"));
        executable(Files.writeString(bin.resolve("java"), """
                #!/bin/sh
                case "$*" in *Rehearsal*) echo 'no room'; exit 1 ;; esac
                exec '%s' "$@"
                """.formatted(java)));
        environment.put("JAVA_HOME", bin.getParent().toString());
        CommandRun run = launch("--version");
        assertThat(run.status()).isZero();
        assertThat(run.err()).contains("no archive of classes was made", "rehearsal.log");
        assertThat(root.resolve("target/dist/rehearsal.log")).hasContent("no room");
        assertThat(root.resolve("target/dist/1/quorate.jsa")).doesNotExist();
    }

    @Test
    void changedOrDeletedSourcesAreBuiltAgainBesideTheBuildInUse() throws Exception {
        launch("--version");
        Path source = root.resolve("cli/src/main/java/A.java");
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(launch("--version").err()).contains("the sources have changed");
        assertThat(builds()).isEqualTo(2);
        assertThat(root.resolve("target/dist/1/quorate.jar")).exists();
        assertThat(root.resolve("target/dist/2/lib/quorate-wal-1.0.jar")).exists();

        age(Duration.ofHours(1));
        Files.delete(source);
        Files.setLastModifiedTime(
                source.getParent(), FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(launch("--version").err()).contains("the sources have changed");
        assertThat(root.resolve("target/dist/1")).doesNotExist();
        assertThat(root.resolve("target/dist/2")).exists();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "state-machine/client/src/main/B.java",
                "state-machine/raft/pom.xml",
                "failover/backup/src/main/B.java"
            })
    void aChangeInANestedModuleIsBuilt(String file) throws Exception {
        launch("--version");
        Path source = root.resolve(file);
        Files.createDirectories(source.getParent());
        Files.setLastModifiedTime(
                Files.createFile(source), FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(launch("--version").err()).contains("the sources have changed");
    }

    @Test
    void anArchiveOfClassesIsUsedAndOneThatIsBrokenDoesNoHarm() throws Exception {
        CommandRun first = launch("--version");
        Path archive = Files.writeString(root.resolve("target/dist/1/quorate.jsa"), "no archive");
        CommandRun second = launch("--version");
        assertThat(second.out()).isEqualTo(first.out());
        assertThat(second.err()).isEmpty();

        Path recording = Files.createDirectories(temp.resolve("recording jdk/bin"));
        Files.writeString(recording.getParent().resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        executable(Files.writeString(recording.resolve("java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n"));
        environment.put("JAVA_HOME", recording.getParent().toString());
        assertThat(launch("--version").out().lines()).contains("-XX:SharedArchiveFile=" + archive, "-Xshare:auto");
        assertThat(launch("status").out()).contains("-XX:TieredStopAtLevel=1");
        assertThat(launch("node", "--config", "f").out())
                .as("what runs for long needs both compilers")
                .doesNotContain("TieredStopAtLevel");
    }

    @Test
    void aNodeWithFewCoresLimitsInliningUnlessTheUserHasChosen() throws Exception {
        launch("--version");
        Path bin = Files.createDirectories(temp.resolve("jdk/bin"));
        Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"25.0.3\"\n");
        executable(Files.writeString(bin.resolve("java"), "#!/bin/sh\necho \"$@\"\n"));
        executable(Files.writeString(bin.resolve("nproc"), "#!/bin/sh\necho $CORES\n"));
        environment.put("JAVA_HOME", bin.getParent().toString());
        environment.put("PATH", bin + File.pathSeparator + System.getenv("PATH"));
        environment.put("CORES", "2");
        String limit = "-XX:FreqInlineSize";
        assertThat(launch("node").out()).as("no server VM").contains("-jar").doesNotContain(limit);

        Files.createDirectories(bin.resolveSibling("lib/server"));
        assertThat(launch("node").out()).contains(limit);
        assertThat(launch("bench", "figures").out()).contains(limit);
        assertThat(launch("bench", "compare").out()).contains("-jar").doesNotContain(limit);
        for (String variable : List.of("QUORATE_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS")) {
            for (String value : List.of("-XX:+Inline", "-XX:MaxInlineLevel=9", "-XX:VMOptionsFile=f")) {
                environment.put(variable, value);
                assertThat(launch("node").out()).contains("-jar").doesNotContain(limit);
            }
            environment.remove(variable);
        }
        environment.put("CORES", "3");
        assertThat(launch("node").out()).contains("-jar").doesNotContain(limit);
    }

    @Test
    void mallocArenasAreLimitedUnlessTheUserSetsALimit() throws Exception {
        launch("--version");
        Path bin = Files.createDirectories(temp.resolve("jdk/bin"));
        Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"25.0.3\"\n");
        executable(Files.writeString(bin.resolve("java"), "#!/bin/sh\necho \"$MALLOC_ARENA_MAX\"\n"));
        environment.put("JAVA_HOME", bin.getParent().toString());
        assertThat(launch("node").out().lines()).containsExactly("4");

        environment.put("MALLOC_ARENA_MAX", "32");
        assertThat(launch("node").out().lines()).containsExactly("32");
    }

    @Test
    void exitStatusAndArgumentsPassThroughAndALinkWorks() throws Exception {
        Path link = Files.createSymbolicLink(temp.resolve("q"), root.resolve("quorate"));
        CommandRun run = run(link, "no such command");
        assertThat(run.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains("no such command");
    }

    @Test
    void fileNamesAreUtf8WhereTheLocaleIsMissingOrNotInstalled() throws Exception {
        Path script = Files.writeString(temp.resolve("check"), """
                #!/bin/sh
                printf 'node: n1\\nlisten: 127.0.0.1:7001\\ndataDirectory: größe\\n' >"$2/grün.yaml"
                "$1" node --check --config "$2/grün.yaml"
                status=$?
                rm "$2/grün.yaml"
                exit $status
                """);
        executable(script);
        for (String locale : new String[] {"C", "xx_XX.UTF-8"}) {
            environment.put("LC_ALL", locale);
            CommandRun run = run(script, root.resolve("quorate").toString(), temp.toString());
            assertThat(run.out()).as(run.toString()).contains("grün.yaml is in order");
        }
    }

    /** The demonstration feeds the sources that it was started from. */
    @Test
    void theCommandIsToldWhereTheSourceTreeLies() throws Exception {
        launch("--version");
        Path telling = Files.createDirectories(temp.resolve("telling jdk/bin"));
        Files.writeString(telling.getParent().resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        executable(Files.writeString(telling.resolve("java"), "#!/bin/sh\nprintf '%s\\n' \"$QUORATE_HOME\"\n"));
        environment.put("JAVA_HOME", telling.getParent().toString());
        Path link = Files.createSymbolicLink(temp.resolve("q"), root.resolve("quorate"));
        assertThat(run(link, "demo").out().lines())
                .containsExactly(root.toRealPath().toString());
    }

    @Test
    void aFailedBuildIsReportedWithTheEndOfItsOutput() throws Exception {
        Path broken = Files.writeString(temp.resolve("broken"), "#!/bin/sh\necho 'A.java:1: nonsense'\nexit 1\n");
        executable(broken);
        environment.put("QUORATE_MVN", broken.toString());
        CommandRun run = launch("--version");
        assertThat(run.status()).isEqualTo(ExitCode.FAILED.status());
        assertThat(run.err()).contains("A.java:1: nonsense", "the build failed", "build.log");
        assertThat(root.resolve("target/dist/lock")).doesNotExist();
    }

    @Test
    void missingMavenIsNamed() throws Exception {
        environment.put("QUORATE_MVN", "no-such-maven -o");
        CommandRun run = launch("--version");
        assertThat(run.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains("no no-such-maven found", "install Maven");
    }

    @Test
    void aJavaOlderThan25IsRefused() throws Exception {
        Path old = Files.createDirectories(temp.resolve("jdk 21/bin"));
        Files.writeString(old.getParent().resolve("release"), "JAVA_VERSION=\"21.0.2\"\n");
        executable(Files.writeString(old.resolve("java"), "#!/bin/sh\nexit 1\n"));
        environment.put("JAVA_HOME", old.getParent().toString());
        CommandRun run = launch("--version");
        assertThat(run.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains("is Java 21.0.2: 25 or newer is needed");
        assertThat(builds()).isZero();
    }

    @Test
    void aJavaHomeWithoutJavaIsRefused() throws Exception {
        environment.put("JAVA_HOME", temp.resolve("nowhere").toString());
        CommandRun run = launch("--version");
        assertThat(run.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains("JAVA_HOME is " + temp.resolve("nowhere"), "no bin/java");
    }

    @Test
    void theLockOfABuilderThatDiedIsTakenOver() throws Exception {
        Process gone = new ProcessBuilder("true").start();
        gone.waitFor();
        Path lock = Files.createDirectories(root.resolve("target/dist/lock"));
        Files.writeString(lock.resolve("pid"), gone.pid() + "\n");
        CommandRun run = launch("--version");
        assertThat(run.status()).isZero();
        assertThat(run.err()).contains("process " + gone.pid() + " died while it built");
    }

    @Test
    void theDistributionUsesTheClassArchiveThatItsOwnScriptMakes() throws Exception {
        Path home = temp.toRealPath().resolve("unpacked");
        run(Path.of("cp"), "-R", Path.of("src/dist").toAbsolutePath().toString(), home.toString());
        Path bin = Files.createDirectories(temp.resolve("recording jre/bin"));
        Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"25.0.3\"\n");
        executable(Files.writeString(bin.resolve("java"), """
                #!/bin/sh
                printf '%s\\n' "$@"
                case $1 in -XX:ArchiveClassesAtExit=*) echo "classes$FAIL$QUORATE_TLS_CA" >"${1#*=}"; exit ${FAIL:-0} ;; esac
                """));
        environment.put("JAVA_HOME", bin.getParent().toString());
        environment.put("QUORATE_ARCHIVE", "classes");
        environment.put("QUORATE_TLS_CA", "must not reach the rehearsal");
        Path link = Files.createSymbolicLink(temp.resolve("link"), home.resolve("bin/quorate"));
        String option = "-XX:SharedArchiveFile=" + home.resolve("quorate.jsa");

        assertThat(run(link, "a word").out().lines())
                .endsWith(home.resolve("quorate.jar").toString(), "a word")
                .doesNotContain(option);
        assertThat(run(home.resolve("bin/quorate-optimize")).status()).isZero();
        assertThat(run(link, "status").out().lines()).contains(option);

        environment.put("FAIL", "1");
        assertThat(run(home.resolve("bin/quorate-optimize")).err()).contains("no class archive was made");
        assertThat(home.resolve("quorate.jsa")).hasContent("classes");
        assertThat(home.resolve("rehearsal")).doesNotExist();
    }

    @Test
    void javaGetsAnAotCacheWhereItCanStartWithOne() throws Exception {
        Path home = distributionOn("25.0.3");
        Path quorate = home.resolve("bin/quorate");
        String cache = "-XX:AOTCache=" + home.resolve("quorate.aot");
        assertThat(run(quorate, "node").out()).doesNotContain(cache);

        run(home.resolve("bin/quorate-optimize"));
        assertThat(home.resolve("quorate.aot")).content().contains("--enable-native-access");
        assertThat(run(quorate, "node").out())
                .contains(cache, "--enable-native-access")
                .doesNotContain("-Xshare");

        environment.put("QUORATE_JAVA_OPTS", "-Xshare:off");
        assertThat(run(quorate, "node").out()).contains("-jar").doesNotContain(cache);
        environment.put("QUORATE_JAVA_OPTS", "@options");
        assertThat(run(quorate, "node").out()).contains("-jar").doesNotContain(cache);
        environment.remove("QUORATE_JAVA_OPTS");

        environment.put("QUORATE_ARCHIVE", "classes");
        run(home.resolve("bin/quorate-optimize"));
        assertThat(run(quorate, "node").out()).contains("SharedArchiveFile").doesNotContain(cache);
    }

    /** Returns a distribution with two jars, whose Java only prints its arguments and writes the archive that it is asked for. */
    private Path distributionOn(String javaVersion) throws Exception {
        Path home = temp.toRealPath().resolve("unpacked");
        run(Path.of("cp"), "-R", Path.of("src/dist").toAbsolutePath().toString(), home.toString());
        Files.writeString(home.resolve("quorate.jar"), "main");
        Files.writeString(Files.createDirectory(home.resolve("lib")).resolve("library.jar"), "old");
        Path bin = Files.createDirectories(temp.resolve("recording jre/bin"));
        Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"" + javaVersion + "\"\n");
        executable(Files.writeString(bin.resolve("java"), """
                #!/bin/sh
                echo "$@"
                case $1 in -XX:AOTCacheOutput=* | -XX:ArchiveClassesAtExit=*) echo "$@" >"${1#*=}" ;; esac
                """));
        environment.put("JAVA_HOME", bin.getParent().toString());
        return home;
    }

    @ParameterizedTest
    @CsvSource({"yes, -XX:AOTCache=", "classes, -XX:SharedArchiveFile="})
    void anArchiveIsLeftOutOnceAJarHasChangedButServesACopy(String kind, String option) throws Exception {
        Path home = distributionOn("25.0.3");
        environment.put("QUORATE_ARCHIVE", kind);
        run(home.resolve("bin/quorate-optimize"));
        Path quorate = home.resolve("bin/quorate");
        assertThat(run(quorate, "node").out()).contains(option).doesNotContain("final-field");
        Path copy = home.resolveSibling("a copy");
        run(Path.of("cp"), "-R", home.toString(), copy.toString());
        assertThat(run(copy.resolve("bin/quorate"), "node").out()).contains(option);

        Path jar = home.resolve("lib/library.jar");
        FileTime ofEveryBuild = Files.getLastModifiedTime(jar);
        Files.setLastModifiedTime(Files.writeString(jar, "new"), ofEveryBuild);
        CommandRun node = run(quorate, "node");
        assertThat(node.out()).contains("-jar").doesNotContain(option);
        assertThat(node.err()).contains("does not fit the jars", "quorate-optimize");
        assertThat(run(quorate, "status").err()).isEmpty();

        run(home.resolve("bin/quorate-optimize"));
        assertThat(run(quorate, "node").out()).contains(option);
    }

    @Test
    void java26MayWriteFinalFieldsWhenItRecordsAndWhenItRuns() throws Exception {
        Path home = distributionOn("26.0.1");
        run(home.resolve("bin/quorate-optimize"));

        String option = "--enable-final-field-mutation=ALL-UNNAMED";
        assertThat(home.resolve("quorate.aot")).content().contains(option);
        assertThat(run(home.resolve("bin/quorate"), "node").out()).contains(option);
    }

    @Test
    void theUsersCollectorAndGcLogAreKeptWhereverTheyAreGiven() throws Exception {
        launch("--version");
        Files.writeString(root.resolve("target/dist/1/quorate.jsa"), "no archive");
        Path log = temp.resolve("gc.log");
        String options = "-XX:+UseParallelGC -XX:TieredStopAtLevel=2 -XX:+PrintCommandLineFlags -Xlog:gc*:file=" + log;
        Path file = Files.writeString(temp.resolve("options"), options);
        for (String variable : List.of("QUORATE_JAVA_OPTS", "JAVA_TOOL_OPTIONS")) {
            for (String value : List.of(options, "-XX:VMOptionsFile=" + file)) {
                environment.put(variable, value);
                CommandRun run = launch("--version");
                assertThat(run.status()).as(run.toString()).isZero();
                assertThat(run.out()).contains("TieredStopAtLevel=2");
                assertThat(log).content().as(variable + "=" + value).contains("Using Parallel");
                Files.delete(log);
            }
            environment.remove(variable);
        }
    }

    /** The launcher counts seconds by calling sleep. This one returns at once, and takes a step at every hundredth of its first 400 calls. */
    @Test
    void theRehearsalIsEndedOnlyWhenItsStepsStop() throws Exception {
        Path bin = Files.createDirectories(temp.resolve("jdk/bin"));
        Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"25.0.3\"\n");
        executable(Files.writeString(bin.resolve("javac"), "#!/bin/sh\n"));
        executable(Files.writeString(
                bin.resolve("java"), "#!/bin/sh\ncase \"$*\" in *Rehearsal*) exec /bin/sleep 600 ;; esac\n"));
        executable(Files.writeString(bin.resolve("sleep"), """
                #!/bin/sh
                read -r now <"$CLOCK"
                echo $((now + 1)) >"$CLOCK"
                case $now in [1-4]00) echo "step $now" >>"$STEPS" ;; esac
                """));
        environment.remove("QUORATE_ARCHIVE");
        environment.put("CLOCK", Files.writeString(temp.resolve("clock"), "0\n").toString());
        environment.put("STEPS", root.resolve("target/dist/1/rehearsal/steps").toString());
        environment.put("JAVA_HOME", bin.getParent().toString());
        environment.put("PATH", bin + File.pathSeparator + System.getenv("PATH"));

        CommandRun run = launch("--version");

        assertThat(run.err()).contains("recording classes, step 400", "no archive of classes was made");
        assertThat(root.resolve("target/dist/rehearsal.log")).content().contains("no progress for three minutes");
    }

    private CommandRun launch(String... args) throws Exception {
        return run(root.resolve("quorate"), args);
    }

    private CommandRun run(Path script, String... args) throws Exception {
        Path out = temp.resolve("out");
        Path err = temp.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(script.toString()), Arrays.stream(args))
                        .toList())
                .directory(new File("/"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().remove("MALLOC_ARENA_MAX");
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(5, TimeUnit.MINUTES))
                .as(() -> "ended; it said " + text(out) + text(err))
                .isTrue();
        return new CommandRun(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long builds() throws IOException {
        Path runs = temp.resolve("runs");
        return Files.exists(runs) ? Files.readAllLines(runs).size() : 0;
    }

    /** Makes everything in the tree older, so that what a test changes next is newer whatever the clock's grain. */
    private void age(Duration by) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.filter(p -> !p.toString().contains("target")).toList()) {
                Files.setLastModifiedTime(path, FileTime.from(Instant.now().minus(by)));
            }
        }
    }

    private static void executable(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static void makeJar(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        main.put(
                Attributes.Name.CLASS_PATH,
                Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(entry -> Path.of(entry).toUri().toString())
                        .collect(Collectors.joining(" ")));
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.finish();
        }
    }
}
