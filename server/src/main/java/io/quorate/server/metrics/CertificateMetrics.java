package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.client.tls.Expiry;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TlsManagers;
import io.quorate.statemachine.store.metrics.MetricName;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/** The time until a node's certificate and its authority expire. The values follow renewals. */
public final class CertificateMetrics {
    private CertificateMetrics() {}

    public static void register(MetricRegistry registry, TlsFiles files) {
        gauge(registry, "certificate", () -> TlsManagers.certificateExpiry(files));
        gauge(registry, "ca", () -> TlsManagers.authorityExpiry(files));
    }

    private static void gauge(MetricRegistry registry, String file, Supplier<Expiry> expiry) {
        Gauge<Long> seconds =
                () -> Duration.between(Instant.now(), expiry.get().notAfter()).toSeconds();
        registry.register(
                MetricName.of("quorate_tls_expiry_seconds").with("file", file).toString(), seconds);
    }
}
