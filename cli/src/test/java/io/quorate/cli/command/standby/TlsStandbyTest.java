package io.quorate.cli.command.standby;

import static io.quorate.cli.command.TwoClusters.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Standbys that are reached with mutual TLS: one over gRPC, one over HTTPS. */
@Tag("chaos")
class TlsStandbyTest {
    @TempDir
    private Path directory;

    private final int https = FreePorts.pick(1).get(0);

    private static String showing(String name, String trusted, boolean mutual) {
        return "shippingKey: ../key\ntls: {certificate: ../%1$s.crt, key: ../%1$s.key, ca: ../%2$s.crt, mutual: %3$s}\n"
                .formatted(name, trusted, mutual);
    }

    @Test
    void onlyASenderWithACertificateOfTheAuthorityIsHeardAndOnlyInTls13() throws Exception {
        TlsFiles own = TestCertificates.make(directory, "own", "EC");
        TlsFiles foreign = TestCertificates.make(directory, "foreign", "EC");
        Path both = Files.writeString(
                directory.resolve("both.crt"),
                Files.readString(own.certificate()) + Files.readString(foreign.certificate()));
        String trusted = showing("own", "own", true);
        try (TwoClusters two =
                new TwoClusters(directory, 1, showing("foreign", "both", true), trusted + "http: 127.0.0.1:" + https)) {
            two.found("--tls-ca " + both, "--tls-cert " + own.certificate(), "--tls-key " + own.privateKey());
            two.createOrders("kv");
            two.atB("standby create second --replicas 1");
            two.atA("kv put orders k v");
            two.atA("standby attach orders " + two.b.address(1));
            two.atA("standby attach orders https://127.0.0.1:" + https + " --as second --name second");
            assertBothRefuse(two);

            two.a.stopAll();
            two.a.start(1, showing("foreign", "both", false)); // over gRPC it shows none then
            assertBothRefuse(two);

            two.a.stopAll();
            two.a.start(1, trusted);
            two.awaitSentBy(two.a);
            assertThat(List.of(two.b.digest("orders"), two.b.digest("second"))).containsOnly(two.a.digest("orders"));

            for (int port : List.of(https, Integer.parseInt(two.b.address(1).split(":")[1]))) {
                assertThat(TestCertificates.speaks(port, own, "TLSv1.3")).isTrue();
                assertThat(TestCertificates.speaks(port, own, "TLSv1.2")).isFalse();
            }
            assertNothingIsSentInTls12(two, own, "");
            assertNothingIsSentInTls12(two, own, "https://");
        }
    }

    private static void assertBothRefuse(TwoClusters two) {
        for (String problem : List.of("PROBLEM: node at .*certificate", "PROBLEM: https:.*certificate")) {
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(two.atA("standby list orders")).containsPattern(problem));
        }
        for (String name : List.of("orders", "second")) {
            ManagedShard standby = two.b.replicas(name).get(0);
            assertThat(standby.status().applied()).isEqualTo(Lsn.ZERO);
            assertThat(standby.shipping().primary()).isEmpty();
        }
    }

    private static void assertNothingIsSentInTls12(TwoClusters two, TlsFiles own, String scheme) throws IOException {
        try (SSLServerSocket old = (SSLServerSocket) TlsMaterial.load(own)
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            old.setEnabledProtocols(new String[] {"TLSv1.2"});
            old.setSoTimeout((int) PATIENCE.toMillis());
            int port = old.getLocalPort();
            two.atA("standby attach orders " + scheme + "127.0.0.1:" + port + " --name old" + scheme.length());
            try (SSLSocket sender = (SSLSocket) old.accept()) {
                assertThatThrownBy(sender::startHandshake).hasMessageContaining("[TLSv1.3]");
            }
        }
    }
}
