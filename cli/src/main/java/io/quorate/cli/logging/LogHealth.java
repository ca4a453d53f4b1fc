package io.quorate.cli.logging;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.quorate.cli.logging.OutputQueue.Loss;
import io.quorate.cli.logging.OutputQueue.State;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Reports outputs that take no lines, and what they have lost, because the log itself cannot. */
final class LogHealth implements NodeModule {
    private static final Duration STALLED = Duration.ofSeconds(5);
    private static final Duration SAVE_PERIOD = Duration.ofSeconds(1);

    private final Collection<LogOutput> outputs;
    private final Optional<UnwrittenAudit> unwritten;

    LogHealth(Collection<LogOutput> outputs, Optional<UnwrittenAudit> unwritten) {
        this.unwritten = unwritten;
        this.outputs = outputs;
    }

    void register(MetricRegistry metrics) {
        metrics.register("quorate_log_dropped_lines_total", counter(Loss::lines));
        metrics.register("quorate_audit_dropped_records_total", counter(Loss::auditRecords));
    }

    private Counter counter(ToLongFunction<Loss> part) {
        return new Counter() {
            @Override
            public long getCount() {
                return outputs.stream()
                        .map(output -> output.queue().state().lost())
                        .mapToLong(part)
                        .sum();
            }
        };
    }

    @Override
    public void start(ModuleContext node) {
        String name = node.self().node().value();
        unwritten.ifPresent(file -> PeriodicWork.onSharedInstants(
                node.threads().timer(name + "-audit-file", Stop.FINISH),
                "saving the waiting audit records",
                () -> file.follow(SAVE_PERIOD),
                SAVE_PERIOD::toMillis));
        node.addFindingsToStatus(() -> outputs.stream()
                .filter(LogOutput::carriesLog)
                .flatMap(output -> findings(name, output.name(), output.queue().state()).stream())
                .toList());
    }

    static List<ClusterFinding> findings(String node, String output, State state) {
        List<ClusterFinding> findings = new ArrayList<>();
        if (state.failing() || state.delay().compareTo(STALLED) >= 0) {
            String how = state.failing()
                    ? " cannot be written"
                    : " is " + state.delay().toSeconds() + " s behind";
            findings.add(new ClusterFinding(
                    Code.LOG_STALLED,
                    node,
                    "",
                    node + ": its log on " + output + how + " (audit records waiting: " + state.waitingAuditRecords()
                            + ", lines dropped: " + state.lost().lines() + ")"));
        }
        if (state.lost().auditRecords() > 0) {
            findings.add(new ClusterFinding(
                    Code.AUDIT_RECORDS_LOST,
                    node,
                    "",
                    node + ": its log on " + output + " lacks " + state.lost().auditRecords()
                            + " of the audit records"));
        }
        return findings;
    }

    @Override
    public void stop() {}
}
