package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.access.AccessToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Three clusters of one node: a primary, its standby and their arbiter. Each has its own token, and gives the others the least role. */
@Tag("integration")
class SeparateCredentialsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> OTHERS_ROLES = List.of(
            "{n2: {orders: shipper}}", "{n1: {orders: shipper}}", "{n1: {arbiter: lease}, n2: {arbiter: lease}}");
    private static final Logger AUDIT = (Logger) LoggerFactory.getLogger("io.quorate.audit");
    private static final List<String> AUDITED = new CopyOnWriteArrayList<>();
    private static final AppenderBase<ILoggingEvent> RECORDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            AUDITED.add(event.getFormattedMessage());
        }
    };

    @TempDir
    private static Path directory;

    private static TrialCredentials credentials;
    private static LocalCluster nodes;

    @BeforeAll
    static void start() throws IOException {
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1,n2,n3");
        nodes = LocalCluster.daemons(directory);
        for (int site = 1; site <= 3; site++) {
            AccessToken token = AccessToken.generate();
            Files.writeString(credentials.file("site" + site + ".token"), token.secret());
            Files.writeString(
                    credentials.file(site + ".yaml"), """
                    certificates: {node: [n%d], shards: %s}
                    tokens: [{name: site, role: operator, sha256: '%s'}]
                    """.formatted(site, OTHERS_ROLES.get(site - 1), token.sha256()));
            nodes.start(site, credentials.settings("n" + site).replace("access.yaml", site + ".yaml"));
            run(site, "init");
        }
        RECORDER.start();
        AUDIT.setLevel(Level.INFO);
        AUDIT.addAppender(RECORDER);
    }

    @BeforeEach
    void forgetTheAuditLog() {
        AUDITED.clear();
    }

    @AfterAll
    static void stop() throws IOException {
        AUDIT.detachAppender(RECORDER);
        AUDIT.setLevel(null);
        nodes.close();
    }

    private static CommandRun attempt(int site, String command) {
        return CommandRun.of(
                (command + " --server " + nodes.address(site) + credentials.tokenOptions("site" + site)).split(" "));
    }

    private static String run(int site, String command) {
        CommandRun run = attempt(site, command);
        assertThat(run.status()).as("%s: %s", command, run).isZero();
        return run.out().strip();
    }

    private static String withTokenOf(int site) {
        return " --other-token-file " + credentials.file("site" + site + ".token");
    }

    /** A cluster audits a token that it does not know as "unknown token". */
    private static void assertNoTokenWentAstray() {
        assertThat(AUDITED).isNotEmpty().noneMatch(line -> line.contains("unknown token"));
    }

    @Test
    void aMirrorSendsEachTokenOnlyToItsOwnCluster() {
        run(1, "shards create prices --replicas 1");
        run(1, "shards create copy --replicas 1");
        run(2, "shards create prices --replicas 1");
        run(1, "kv put prices apple 3");
        String mirror = "mirror prices " + nodes.address(2) + " --once";

        CommandRun refused = attempt(1, mirror);
        assertThat(refused.status()).isEqualTo(ExitCode.REFUSED.status());
        assertThat(refused.err()).contains("--other-token-file", "anonymous");

        run(1, mirror + withTokenOf(2));
        assertThat(run(2, "kv get prices apple")).isEqualTo("3");
        run(1, "mirror prices " + nodes.address(1) + " --into copy --name local --once");
        assertThat(run(1, "kv get copy apple")).isEqualTo("3");
        assertNoTokenWentAstray();
    }

    @Test
    void theLeastRolesShipLeaseSwitchOverAndFence() {
        run(1, "shards create orders --replicas 1");
        run(2, "standby create orders --replicas 1");
        run(3, "shards create arbiter --replicas 1");
        run(1, "standby attach orders " + nodes.address(2));
        run(1, "standby arbiter set orders " + nodes.address(3));
        run(1, "kv put orders apple 3");
        assertThat(run(1, "standby arbiter status orders")).contains("LEASED");
        assertThat(AUDITED).noneMatch(line -> line.contains("needs the role"));
        assertThat(AUDITED).anyMatch(line -> line.matches(".*arbiter.record.create .* by CN=n1.*"));

        String switchover = "standby switchover orders " + nodes.address(2) + " --yes";
        assertThat(attempt(1, switchover).status()).isEqualTo(ExitCode.REFUSED.status());
        run(1, "kv put orders pear 4");
        run(1, switchover + withTokenOf(2));
        run(2, "kv put orders plum 5");
        assertThat(run(2, "standby arbiter status orders")).contains("LEASED");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(run(1, "kv get orders plum --consistency eventual"))
                        .isEqualTo("5"));

        run(1, "standby promote orders --yes");
        run(1, "kv put orders fig 6");
        assertThat(attempt(2, "kv put orders fig 7 --timeout 1s").status()).isNotZero();
        assertNoTokenWentAstray();
    }
}
