package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.topology.NodeId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.Rebuild;
import io.quorate.wal.stripe.store.StripedStore;
import io.quorate.wal.stripe.store.Survey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes lost chunks anew. */
@Command(
        name = "rebuild",
        description = {
            "Rebuilds lost chunks: on the same node if it has returned with an empty disk, otherwise on other nodes.",
            "",
            "The chunks of a node that does not answer are rebuilt only if --without names it, because it may return."
                    + " A live node in --without is emptied but gets chunks again later, unless you run 'quorate nodes chunks"
                    + " NODE none'. An interrupted rebuild resumes.",
            "",
            "Exits with 7 if some chunks could not be written, or lie on a node that is waited for."
        },
        footer = {
            "  quorate raid rebuild orders",
            "  quorate raid rebuild orders --without n3 --spares n7 --max-rate 50MiB"
        })
final class RaidRebuild extends OnObjects implements Callable<Integer> {
    @Option(
            names = "--without",
            paramLabel = "NODE",
            split = ",",
            description = "Nodes whose chunks are to be written elsewhere. Default: none")
    private List<NodeId> without = List.of();

    @Option(
            names = "--spares",
            paramLabel = "NODE",
            split = ",",
            description = "Nodes to take before others. Default: spare nodes, then those that hold the least")
    private List<NodeId> spares = List.of();

    @Option(
            names = "--max-rate",
            paramLabel = "SIZE",
            converter = Converters.Pace.class,
            description =
                    "The bytes to write per second, even if that slows appends; 0B for no limit. Default: the rebuild runs for"
                            + " a fifth of the time")
    private Optional<Long> bytesPerSecond = Optional.empty();

    @Override
    public Integer call() {
        Rebuild.Report report = objects(this::rebuild);
        StringBuilder text = new StringBuilder();
        report.left().forEach(line -> text.append(line).append(System.lineSeparator()));
        output().print(
                        Map.of("places", report.seats(), "bytes", report.bytes(), "left", report.left()),
                        text
                                + (report.seats() == 0 && report.left().isEmpty()
                                        ? "nothing is lost"
                                        : "rebuilt " + Amount.of(report.seats(), "node's part", "nodes' parts")
                                                + " of files, " + Amount.size(report.bytes())));
        return report.left().isEmpty() ? ExitCode.OK.status() : ExitCode.PARTLY.status();
    }

    private Rebuild.Report rebuild(StripedStore store) throws IOException {
        Survey survey = store.survey();
        checkKnown(survey, without);
        checkKnown(survey, spares);
        Rebuild.Plan plan = new Rebuild.Plan(
                Set.copyOf(without), Set.copyOf(spares), bytesPerSecond.orElse(0L), bytesPerSecond.isEmpty());
        Rebuild.Report report = store.rebuild(survey, plan, told());
        List<String> left = new ArrayList<>(report.left());
        survey.silent().forEach((node, why) -> {
            long files = survey.objects().published().stream()
                    .filter(object -> object.seats().stream()
                            .anyMatch(seat -> seat.held() && seat.place().node().equals(node)))
                    .count();
            if (files > 0 && !without.contains(node) && survey.use(node) != ChunkUse.NONE) {
                left.add("node " + node + " holds chunks of " + Amount.of(files, "file", "files")
                        + " and does not answer (" + why + "); start it, or give it up with --without " + node);
            }
        });
        return new Rebuild.Report(report.seats(), report.bytes(), left);
    }

    /** A survey knows the nodes of the cluster, and those that left it with chunks. */
    private static void checkKnown(Survey survey, List<NodeId> named) {
        Set<NodeId> known = new TreeSet<>(survey.held().keySet());
        known.addAll(survey.silent().keySet());
        for (NodeId node : named) {
            if (!known.contains(node)) {
                throw new CommandFailure(ExitCode.NOT_FOUND, "there is no node " + node + "; there are " + known);
            }
        }
    }
}
