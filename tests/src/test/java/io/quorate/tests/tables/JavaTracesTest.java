package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.tables.wire.Messages;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.TraceParent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces the calls of a Java client, on nodes that have the program's own OpenTelemetry. */
class JavaTracesTest {
    record Key(String name) {}

    record Ticks(String name, int count) {}

    sealed interface Call<R> extends Request<R> {}

    record Start(String name) implements Call<Void> {}

    record Tick(String name, int count) implements Call<Void> {}

    record Count(String name) implements Call<Integer> {}

    private static final int TICKS = 20;
    private static final Table<Key, Ticks> CLOCKS = Table.of("clocks", Key.class, Ticks.class);
    private static final Outbox<Key> STARTED = Outbox.of("started", Key.class);
    private static final Schema SCHEMA = Schema.builder("clocks", Call.class)
            .table(CLOCKS)
            .outbox(STARTED)
            .command(Start.class, (it, state) -> {
                if (state.get(CLOCKS, new Key(it.name())).isPresent()) {
                    throw new Refusal("running", "it runs already");
                }
                state.emit(STARTED, new Key(it.name()));
                return tick(new Tick(it.name(), 0), state);
            })
            .timer(Tick.class, JavaTracesTest::tick)
            .query(
                    Count.class,
                    (it, state) -> state.get(CLOCKS, new Key(it.name()))
                            .orElseThrow(() -> new Refusal("no-clock", "none"))
                            .count())
            .build();

    private final List<SpanData> spans = new CopyOnWriteArrayList<>();

    private static Void tick(Tick tick, Writes state) {
        state.put(CLOCKS, new Ticks(tick.name(), tick.count()));
        if (tick.count() < TICKS) {
            state.schedule(CLOCKS, new Key(tick.name()), Duration.ZERO, new Tick(tick.name(), tick.count() + 1));
        }
        return null;
    }

    @Test
    @Tag("integration")
    void aCallContinuesTheCurrentSpanThroughItsTimersAndEvents(@TempDir Path directory) throws IOException {
        try (OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
                        .setTracerProvider(SdkTracerProvider.builder()
                                .addSpanProcessor(SimpleSpanProcessor.create(new Collector()))
                                .build())
                        .build();
                LocalCluster nodes = LocalCluster.servers(
                                directory,
                                node -> node.application(() -> new TableApplication(SCHEMA))
                                        .openTelemetry(sdk))
                        .init(2);
                QuorateClient client = nodes.client()) {
            nodes.run("shards create clocks --application clocks --replicas 2");
            TableClient clocks = TableClient.of(SCHEMA, client.shard(new ShardId("clocks")));
            Span caller = sdk.getTracer("test").spanBuilder("caller").startSpan();
            try (Scope _ = caller.makeCurrent()) {
                clocks.call(new Start("traced"));
                clocks.callAsync(new Count("traced")).join();
            }
            clocks.call(new Start("plain"));
            await().atMost(BankNodes.TIMEOUT).until(() -> clocks.call(new Count("traced")) == TICKS);

            assertThat(spans)
                    .extracting(SpanData::getTraceId)
                    .containsOnly(caller.getSpanContext().getTraceId());
            assertThat(spans).extracting(SpanData::getName).containsOnlyOnce("command Start", "query Count");
            assertThat(spans)
                    .filteredOn(span -> span.getName().equals("timer Tick"))
                    .hasSize(16);
            checkEvents(clocks);
            checkIds(nodes, clocks);
        }
    }

    private void checkEvents(TableClient clocks) {
        SpanData start = spans.stream()
                .filter(span -> span.getName().equals("command Start"))
                .findAny()
                .orElseThrow();
        List<String> seen = new ArrayList<>();

        clocks.deliver(
                STARTED,
                event -> seen.add(event.key() + " " + event.traceparent().orElse("-") + " "
                        + Span.current().getSpanContext().getSpanId()));

        assertThat(seen)
                .containsExactlyInAnyOrder(
                        "plain - 0000000000000000",
                        "traced 00-%s-%s-01 %2$s".formatted(start.getTraceId(), start.getSpanId()));
    }

    private static void checkIds(LocalCluster nodes, TableClient clocks) {
        Refusal command = catchThrowableOfType(Refusal.class, () -> clocks.call(new Start("plain")));
        Refusal query = (Refusal)
                catchThrowable(() -> clocks.callAsync(new Count("other")).join())
                        .getCause();

        assertThat(nodes.run("tables requests clocks --id " + command.callId().orElseThrow()))
                .contains("command Start", "refused (running)");
        assertThat(nodes.run("tables requests clocks --id " + query.callId().orElseThrow()))
                .contains("query Count", "refused (no-clock)");
        assertThat(nodes.run("tables requests clocks --outcome failed")).startsWith("no node has such a call");
        nodes.expect(ExitCode.NOT_FOUND, "tables requests clocks --id 0000000000000001");
    }

    @Test
    void aReceiverBelowLevel14LogsMessagesWithoutTheirTraces() {
        Optional<Bytes> trace = Optional.of(new TraceParent(1, 2, 3, 1).encode());
        TableApplication receiver = new TableApplication(SCHEMA);

        assertThat(receiver.commandToLog(batch(trace), new LogVersions(13, 1))).isEqualTo(batch(Optional.empty()));
        assertThat(receiver.commandToLog(batch(trace), new LogVersions(14, 1))).isEqualTo(batch(trace));
    }

    private static Bytes batch(Optional<Bytes> trace) {
        Messages.Message message =
                new Messages.Message(new UUID(1, 2), new Messages.Id(3, 0), 4, Bytes.utf8("x"), trace);
        return new Messages.Deliver(Bytes.EMPTY, List.of(message), Optional.empty(), Optional.empty()).encode();
    }

    private final class Collector implements SpanExporter {
        @Override
        public CompletableResultCode export(Collection<SpanData> ended) {
            spans.addAll(ended);
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode flush() {
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode shutdown() {
            return CompletableResultCode.ofSuccess();
        }
    }
}
