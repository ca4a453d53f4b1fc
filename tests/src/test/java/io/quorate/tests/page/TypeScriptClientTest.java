package io.quorate.tests.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.app.Application;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The package in server/typescript against three node processes with TLS, from Node.js and from Chromium. */
@Tag("release")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TypeScriptClientTest {
    private static final Path TESTS = Path.of("../server/typescript/test");
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final int WATCHES = 10;

    /** The page's port, those of three nodes, and the provider's. */
    private static final List<Integer> PORTS = FreePorts.pick(5);

    private static final String PAGE = "http://127.0.0.1:" + PORTS.get(0);
    private static final String ISSUER = "http://127.0.0.1:" + PORTS.get(4);
    private static final String ISSUERS = """
            issuers:
              - name: login
                issuer: %1$s
                audience: notes
                keys: %1$s/jwks
                routes: {notes: {commands: [Add], queries: [Mine]}}
            """.formatted(ISSUER);

    /** A failure leaves the logs of all processes here. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static ProcessCluster processes;
    private static NodeProcesses nodes;
    private static Map<String, String> environment;

    @BeforeAll
    static void start() throws Exception {
        Path tls = directory.resolve("tls");
        Path token = tls.resolve("worker.token");
        BalancedCluster.run("certs", "init", tls.toString());
        String worker = BalancedCluster.run("certs", "token", "worker", "--role", "writer", "--save", token.toString());
        Files.writeString(tls.resolve("access.yaml"), worker + ISSUERS, StandardOpenOption.APPEND);
        String urls = PORTS.subList(1, 4).stream()
                .map(port -> "https://127.0.0.1:" + port)
                .collect(Collectors.joining(","));
        environment = Map.of(
                "WORK",
                directory.resolve("package").toString(),
                "NODES",
                urls,
                "PAGE",
                PAGE,
                "ISSUER",
                ISSUER,
                "TOKEN",
                Files.readString(token).strip(),
                "NODE_EXTRA_CA_CERTS",
                tls.resolve("ca.crt").toString());
        processes = ProcessCluster.open(directory.resolve("nodes"), true);
        BashLines.run(processes, "build", Map.of("WORK", environment.get("WORK")), "../.ci/typescript copy \"$WORK\"");
        BashLines.start(processes, "sites", environment, "exec node \"$WORK/test/cluster/sites.js\"")
                .awaitReady(() -> NodeProcesses.canConnect(PORTS.get(0)), BalancedCluster.PATIENCE);
        startNodes(tls);
    }

    private static void startNodes(Path tls) throws Exception {
        nodes = new NodeProcesses(
                processes, 3, JVM, "applications: [" + jar() + "]\nmemory: 32MiB\nhttpOrigins: ['" + PAGE + "']\n");
        String bootstrap = "bootstrap: {peers: ['" + String.join("', '", nodes.addresses(3)) + "'],"
                + " shards: [{name: notes-1, application: notes}], routes: [{name: notes, hash: [notes-1]}]}\n";
        for (int node = 1; node <= 3; node++) {
            String snippet = Files.readString(tls.resolve("n" + node + ".snippet.yaml"));
            nodes.launch(node, "http: 127.0.0.1:" + PORTS.get(node) + "\n" + bootstrap + snippet);
        }
        BashLines.run(processes, "describe", environment, """
                for node in ${NODES//,/ }; do
                    curl -fsS --noproxy '*' --retry 150 --retry-delay 1 --retry-all-errors \\
                        --cacert "$NODE_EXTRA_CA_CERTS" -H "Authorization: Bearer $TOKEN" \\
                        -o "$WORK/notes.json" $node/api/v1/shards/notes/openapi.json
                done
                """);
    }

    private static Path jar() throws IOException {
        Path classes = directory.resolve("classes");
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve(Application.class.getName()), "Notes\n");
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        run("javac", "-proc:none", "-cp", classPath, "-d", classes.toString(), TESTS + "/cluster/Notes.java");
        Path jar = directory.resolve("notes.jar");
        run("jar", "cf", jar.toString(), "-C", classes.toString(), ".");
        return jar;
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    @AfterAll
    static void stop() {
        if (processes != null) {
            processes.close();
        }
    }

    /** It runs the guide's command, beside TypeScript 7. {@code -Ddocs.update=true} replaces the checked-in file. */
    @Test
    void theTypesOfThePackagesTestsAreThoseOfTheRealDocument() throws Exception {
        String command = Files.readAllLines(Path.of("../docs/typescript.md")).stream()
                .filter(line -> line.startsWith("npx "))
                .findAny()
                .orElseThrow();
        Path work = Path.of(environment.get("WORK"));
        String lines = "cd \"$WORK\"; " + command.replace("bank", "notes");
        BashLines.run(processes, "types", Map.of("WORK", work.toString()), lines);
        if (Boolean.getBoolean("docs.update")) {
            Files.copy(work.resolve("notes.d.ts"), TESTS.resolve("notes.d.ts"), StandardCopyOption.REPLACE_EXISTING);
        }
        assertThat(TESTS.resolve("notes.d.ts")).hasSameTextualContentAs(work.resolve("notes.d.ts"));
    }

    @Test
    void nodeJsCallsWatchesAndConsumes() throws Exception {
        BashLines.run(processes, "calls", environment, "exec node --test \"$WORK/test/cluster/calls.test.ts\"");
    }

    /** Over HTTP/1.1, Chromium would open only six of a page's watches. This test is last, because it kills a node. */
    @Test
    @Order(Integer.MAX_VALUE)
    void twoUsersHoldTenWatchesEachThroughAKillAndSeeOnlyTheirOwnRows() throws IOException {
        try (Browser ann = new Browser("localhost");
                Browser bob = new Browser("localhost")) {
            Map<String, Browser> users = Map.of("ann", ann, "bob", bob);
            users.forEach(TypeScriptClientTest::signIn);
            users.forEach((_, browser) -> awaitWatches(browser, "live:"));
            users.forEach((_, browser) -> browser.script("addToEach('before')"));
            users.forEach((name, browser) -> awaitWatches(browser, "live: login|" + name + " before"));
            users.forEach((_, browser) -> assertThat(browser.texts(".interrupted"))
                    .as(() -> "the watches lost to " + browser.texts(".cause"))
                    .isEmpty());

            nodes.kill(1);
            users.forEach((_, browser) -> browser.script("addToEach('after')"));
            users.forEach((name, browser) -> {
                String both = "live: login|%1$s before, login|%1$s after".formatted(name);
                awaitWatches(browser, both);
                assertThat(Set.copyOf(browser.texts(".interrupted"))).hasSize(WATCHES);
                browser.awaitText(".renewal", "renewed");
                awaitWatches(browser, both);
                assertThat(browser.texts(".owner")).containsOnly("login|" + name);
                assertThat(browser.texts(".error")).isEmpty();
            });
        }
    }

    private static void signIn(String name, Browser browser) {
        browser.open(PAGE, "/");
        browser.signInAtProvider(name);
    }

    private static void awaitWatches(Browser browser, String text) {
        Browser.eventually(() -> assertThat(browser.texts(".watch"))
                .as(() -> "the watches in " + browser.texts("body"))
                .isEqualTo(Collections.nCopies(WATCHES, text)));
    }
}
