package io.quorate.cli.node;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigProperties;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import io.opentelemetry.sdk.resources.Resource;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.node.NodeBuilder;
import java.io.Closeable;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports a daemon's spans by OTLP, as the standard {@code OTEL_*} variables say. It leaves the global instance of OpenTelemetry to the
 * application. The SDK queues spans for a thread of its own, and drops them if the collector falls behind.
 */
final class TraceExport implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(TraceExport.class);
    private static final String PROTOCOL = "http/protobuf";
    private static final Duration LONGEST_FLUSH = Duration.ofSeconds(2);

    private final OpenTelemetrySdk sdk;

    private TraceExport(OpenTelemetrySdk sdk) {
        this.sdk = sdk;
    }

    /**
     * Gives a node its exporter. Unless the environment names an endpoint or an exporter, the SDK is not even loaded.
     *
     * @return what to close after the node
     */
    static Closeable attachIfConfigured(NodeBuilder node, Map<String, String> environment) {
        boolean wanted = Stream.of(
                        "OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_TRACES_EXPORTER")
                .anyMatch(name -> !environment.getOrDefault(name, "").isBlank());
        return wanted ? Setup.attach(node) : () -> {};
    }

    /** Is loaded only if it is used. */
    private static final class Setup {
        static Closeable attach(NodeBuilder node) {
            Resource instance = Resource.create(Attributes.builder()
                    .put("service.instance.id", node.node().value())
                    .build());
            try {
                OpenTelemetrySdk sdk = AutoConfiguredOpenTelemetrySdk.builder()
                        .addPropertiesSupplier(() -> Map.of("otel.exporter.otlp.protocol", PROTOCOL))
                        .addPropertiesCustomizer(Setup::overrides)
                        .addResourceCustomizer((resource, _) -> instance.merge(named(resource)))
                        .disableShutdownHook()
                        .build()
                        .getOpenTelemetrySdk();
                node.openTelemetry(sdk);
                return new TraceExport(sdk);
            } catch (ConfigurationException | IllegalArgumentException e) {
                // A platform may set these variables for all its processes, and that must not keep a node down.
                log.warn(
                        "[{}] no traces are exported, because the OTEL_* variables cannot be followed: {}",
                        node.node(),
                        e.getMessage());
                return () -> {};
            }
        }

        private static Resource named(Resource resource) {
            boolean unnamed = String.valueOf(resource.getAttribute(AttributeKey.stringKey("service.name")))
                    .startsWith("unknown_service");
            return unnamed ? resource.toBuilder().put("service.name", "quorate").build() : resource;
        }

        /** A node has no metrics and no logs for the SDK. */
        private static Map<String, String> overrides(ConfigProperties settings) {
            String protocol = settings.getString(
                    "otel.exporter.otlp.traces.protocol", settings.getString("otel.exporter.otlp.protocol", PROTOCOL));
            boolean off = settings.getBoolean("otel.sdk.disabled", false)
                    || settings.getList("otel.traces.exporter").contains("none");
            if (!off && !protocol.equals(PROTOCOL)) {
                throw new ConfigurationException("the protocol '" + protocol + "' is not supported; set "
                        + "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=" + PROTOCOL + ", which a collector takes on port 4318");
            }
            return Map.of("otel.metrics.exporter", "none", "otel.logs.exporter", "none");
        }
    }

    /** Sends the last spans, but does not wait long for a collector that hangs. */
    @Override
    public void close() {
        Thread flush = DaemonThreads.unstarted("flush-spans", sdk::close);
        flush.start();
        try {
            flush.join(LONGEST_FLUSH);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
