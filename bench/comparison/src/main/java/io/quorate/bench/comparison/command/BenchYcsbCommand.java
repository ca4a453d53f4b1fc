package io.quorate.bench.comparison.command;

import io.quorate.bench.Benchmark;
import io.quorate.bench.command.BenchNodes;
import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.comparison.ycsb.YcsbPlan;
import io.quorate.bench.comparison.ycsb.YcsbReport;
import io.quorate.bench.comparison.ycsb.YcsbTrial;
import io.quorate.bench.comparison.ycsb.YcsbWorkload;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs YCSB on Quorate's engines and on etcd. */
@Command(
        name = "ycsb",
        description = {
            "Runs YCSB's core workloads on Raft and Paxos shards and on etcd.",
            "",
            "Each system gets three new servers; etcd is taken from the PATH. The command fails if a request fails, or if a read does not pass YCSB's integrity check."
        },
        sortOptions = false,
        footer = {"  quorate bench ycsb", "  quorate bench ycsb --systems paxos,etcd --workloads a,c --json"})
final class BenchYcsbCommand implements Callable<Integer> {
    private static final int MAX_CLIENTS = 4096;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--systems",
            paramLabel = "NAME",
            split = ",",
            description = "The systems, in order: raft, paxos, etcd. Default: all that are installed.")
    private List<ComparedSystem> systems = new ArrayList<>();

    @Option(
            names = "--workloads",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "a,b,c,f",
            description =
                    "The workloads, in order: a (half updates), b (one update in twenty), c (only reads), f (half read-modify-writes). Default: ${DEFAULT-VALUE}.")
    private List<YcsbWorkload> workloads;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "100000",
            converter = Converters.LargeCount.class,
            description = "The number of records, of 1,000 bytes each. Default: ${DEFAULT-VALUE} keys.")
    private int keys;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "64",
            converter = Converters.Count.class,
            description =
                    "The number of blocking threads, up to " + MAX_CLIENTS + ". Default: ${DEFAULT-VALUE} clients.")
    private int clients;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = Converters.TimeOrNone.class,
            description = "How long workload a runs first; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "15s",
            converter = Converters.Time.class,
            description = "How long each workload lasts; a bare number is seconds. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Mixin
    private BenchNodes nodes;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        refuseIf(
                systems.contains(ComparedSystem.SOFAJRAFT) || systems.contains(ComparedSystem.RAFT_GRPC),
                "--systems: YCSB runs on raft, paxos or etcd");
        refuseIf(systems.contains(ComparedSystem.POSTGRESQL), "--systems takes raft, paxos or etcd");
        refuseIf(workloads.isEmpty(), "--workloads needs a name");
        refuseIf(clients > MAX_CLIENTS, "--clients must be at most " + MAX_CLIENTS + ", but is " + clients);
        Set<ComparedSystem> chosen = new LinkedHashSet<>(
                systems.isEmpty() ? List.of(ComparedSystem.RAFT, ComparedSystem.PAXOS, ComparedSystem.ETCD) : systems);
        Optional<String> etcd = chosen.contains(ComparedSystem.ETCD) ? PeerServers.etcdVersion() : Optional.empty();
        YcsbPlan plan =
                new YcsbPlan(workloads, keys, clients, warmup.toMillis(), duration.toMillis(), nodes.arguments());
        List<String> conditions = new ArrayList<>(YcsbReport.conditionsOf(plan, etcd));
        if (etcd.isEmpty() && chosen.remove(ComparedSystem.ETCD)) {
            String reason = "there is no etcd on the PATH";
            refuseIf(!systems.isEmpty(), "--systems: " + reason);
            output.progress(reason);
            conditions.add("Left out: " + reason + ".");
        }
        List<YcsbTrial.Result> trials = new ArrayList<>();
        for (ComparedSystem system : chosen) {
            String directory = nodes.directory("ycsb-" + system).toString();
            trials.add(new YcsbTrial(system, plan, directory, nodes.keep()).run(output::progress));
        }
        YcsbReport report = new YcsbReport(
                Benchmark.machine() + ", " + Benchmark.storage(nodes.directory()), plan, trials, conditions);
        output.print(report, report.text());
        return (report.problems().isEmpty() ? ExitCode.OK : ExitCode.FAILED).status();
    }

    private void refuseIf(boolean wrong, String message) {
        if (wrong) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }
}
