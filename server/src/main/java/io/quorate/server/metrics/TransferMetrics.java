package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.wal.engine.TransferBudget;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The checkpoint transfers of a node. All metrics are 0 while it serves no shards. */
public record TransferMetrics(MetricRegistry registry, Supplier<Optional<TransferBudget>> budget) {
    public void register() {
        gauge("quorate_transfers_sending", now -> now.sending().active());
        gauge("quorate_transfers_receiving", now -> now.receiving().active());
        gauge("quorate_transfers_waiting", now -> now.receiving().waiting());
        gauge("quorate_transfers_remaining_bytes", TransferBudget::remainingBytes);
        gauge("quorate_transfers_sent_bytes_total", now -> now.sending().bytes());
        gauge("quorate_transfers_received_bytes_total", now -> now.receiving().bytes());
    }

    private void gauge(String name, ToLongFunction<TransferBudget> value) {
        Gauge<Long> gauge = () -> budget.get().map(value::applyAsLong).orElse(0L);
        registry.register(name, gauge);
    }
}
