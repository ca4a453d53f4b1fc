package io.quorate.bench.comparison.ycsb;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.measure.BenchResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * A whole YCSB run, as it is written to JSON.
 *
 * @param conditions the method, and the differences between the systems
 */
public record YcsbReport(String machine, YcsbPlan plan, List<YcsbTrial.Result> trials, List<String> conditions)
        implements BenchResult {
    private static final String ROW = "%-6s  %-7s  %12s  %11s  %7s  %12s  %7s  %14s";

    /** States the method. The version of etcd is empty if etcd does not take part. */
    public static List<String> conditionsOf(YcsbPlan plan, Optional<String> etcdVersion) {
        List<String> conditions = new ArrayList<>();
        conditions.add(String.format(
                Locale.ROOT,
                "Load: YCSB's CoreWorkload with %,d records of ten 100-byte fields, chosen by its Zipfian distribution. %d blocking threads"
                        + " share one client in a new JVM, on the same machine as the three servers. The warm-up is workload A for %.1f s, and each workload lasts %.1f s.",
                plan.keys(),
                plan.clients(),
                plan.warmupMillis() / 1e3,
                plan.durationMillis() / 1e3));
        conditions.add(
                "Binding: every system stores a record as one value, under the number in its YCSB key as eight bytes. An update is one put"
                        + " of all fields (writeallfields=true), synced by a majority. A read is linearizable and goes to the leader."
                        + " A read-modify-write is a read and then an update, without a transaction.");
        conditions.add(
                "Integrity: YCSB verifies every read (dataintegrity=true). Its values depend only on the key and the field, so it detects"
                        + " missing, damaged and misplaced records, but not stale reads or lost updates.");
        conditions.add(
                "Quorate: one shard on RocksDB with default settings, and the public client, which batches concurrent requests. JVM options: "
                        + String.join(" ", plan.jvmArgs()) + ".");
        etcdVersion.ifPresent(
                version -> conditions.add(
                        "etcd " + version
                                + ": default settings, with pre-vote and a quota of 8 GiB. It takes one gRPC call for each request, and keeps every revision."));
        return conditions;
    }

    /** Lists the systems that failed, and the phases in which a read did not pass the integrity check. */
    @JsonProperty
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (YcsbTrial.Result trial : trials) {
            trial.failures().forEach(failure -> problems.add(trial.system() + " failed: " + failure));
            for (YcsbPhase phase : trial.phases()) {
                if (phase.failedReads() != 0) {
                    problems.add(String.format(
                            Locale.ROOT,
                            "%s, phase %s: %,d of %,d reads failed YCSB's integrity check",
                            trial.system(),
                            phase.name(),
                            phase.failedReads(),
                            phase.reads().count()));
                }
            }
        }
        return problems;
    }

    @Override
    public String text() {
        StringJoiner table = new StringJoiner("\n");
        table.add(String.format(
                Locale.ROOT,
                ROW,
                "system",
                "phase",
                "operations/s",
                "read p50 ms",
                "p99 ms",
                "write p50 ms",
                "p99 ms",
                "verified reads"));
        trials.forEach(trial -> trial.phases().forEach(phase -> table.add(row(trial.system(), phase))));
        List<String> parts =
                new ArrayList<>(List.of(machine, table.toString(), "- " + String.join("\n- ", conditions)));
        parts.addAll(problems());
        return String.join("\n\n", parts);
    }

    private static String row(ComparedSystem system, YcsbPhase phase) {
        return String.format(
                Locale.ROOT,
                ROW,
                system,
                phase.name(),
                String.format(Locale.ROOT, "%,.0f", phase.perSecond()),
                millis(phase.reads().p50Millis()),
                millis(phase.reads().p99Millis()),
                millis(phase.writes().p50Millis()),
                millis(phase.writes().p99Millis()),
                String.format(Locale.ROOT, "%,d", phase.verified()));
    }

    private static String millis(double millis) {
        return millis == 0 ? "-" : String.format(Locale.ROOT, "%.2f", millis);
    }
}
