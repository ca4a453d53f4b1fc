package io.quorate.bench.command;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.topology.Consensus;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The consensus engines that a benchmark measures in turn. A mixin. */
final class BenchEngines {
    @Option(
            names = "--consensus",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "raft",
            converter = EngineOptions.Name.class,
            description =
                    "The engines to measure in turn (raft, paxos, gossip); each is compared with the first. Default:"
                            + " ${DEFAULT-VALUE}.")
    private List<Consensus> engines;

    @Option(
            names = "--coding",
            paramLabel = "K",
            converter = Converters.Count.class,
            description = EngineOptions.CODING_HELP)
    private Integer coding;

    /** As {@link #all}, for a measurement that needs a leader or a total order. */
    List<Consensus> withLeader() {
        if (engines.stream().anyMatch(Consensus::isMultiMaster)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--consensus gossip has no leader, linearizable reads or slots; use 'bench append' or 'bench gossip'");
        }
        return all();
    }

    /** Returns at least one engine. In a comparison, {@code --coding} applies to all but Raft. */
    List<Consensus> all() {
        if (engines.isEmpty() || Set.copyOf(engines).size() < engines.size()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--consensus must name one or more different engines, not " + engines);
        }
        return engines.stream()
                .map(engine -> coding == null || engine.equals(Consensus.RAFT) && engines.size() > 1
                        ? engine
                        : EngineOptions.coded(engine, coding))
                .toList();
    }
}
