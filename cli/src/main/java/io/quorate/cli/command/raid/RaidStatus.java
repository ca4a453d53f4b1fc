package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.topology.NodeId;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.HeldChunks;
import io.quorate.wal.stripe.store.StripedStore;
import io.quorate.wal.stripe.store.Survey;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Shows all striped files of a shard. */
@Command(
        name = "status",
        description = {
            "Shows the striped files of a shard, whether nodes lack chunks of them, and how much room all that takes.",
            "",
            "Exits with 7 if chunks are missing or a node does not answer."
        },
        footer = "  quorate raid status orders")
final class RaidStatus extends OnObjects implements Callable<Integer> {
    /** As it is printed as JSON. */
    private record File(String name, String redundancy, long bytes, int held, int lost, int silent) {
        static boolean isWhole(File file) {
            return file.lost == 0 && file.silent == 0;
        }
    }

    @Override
    public Integer call() {
        Survey survey = objects(StripedStore::survey);
        List<File> files = new ArrayList<>();
        for (StripedObject object : survey.objects().published()) {
            files.add(new File(
                    object.name(),
                    object.form().redundancy().toString(),
                    object.length(),
                    survey.count(object, Condition.HELD),
                    survey.count(object, Condition.LOST),
                    survey.count(object, Condition.SILENT)));
        }
        long bytes = files.stream().mapToLong(File::bytes).sum();
        Map<String, Long> nodes = new TreeMap<>();
        for (NodeId node : survey.held().keySet()) {
            nodes.put(node.value(), survey.bytesOn(node));
        }
        long stored = nodes.values().stream().mapToLong(Long::longValue).sum();
        long unwanted = survey.unwanted().values().stream()
                .flatMap(List::stream)
                .mapToLong(HeldChunks::bytes)
                .sum();
        boolean whole = survey.silent().isEmpty() && files.stream().allMatch(File::isWhole);
        Map<String, Object> all = new TreeMap<>();
        all.put("files", files);
        all.put("bytes", bytes);
        all.put("storedBytes", stored);
        all.put("unwantedBytes", unwanted);
        all.put("beingWritten", survey.objects().drafts().size());
        all.put("nodes", nodes);
        all.put("silent", survey.silent());
        output().print(
                        all,
                        text(files, nodes, survey) + sum(bytes, stored - unwanted, unwanted, isSettled(survey, files)));
        return whole ? ExitCode.OK.status() : ExitCode.PARTLY.status();
    }

    private static String text(List<File> files, Map<String, Long> nodes, Survey survey) {
        StringBuilder text = new StringBuilder();
        for (File file : files) {
            String missing = (file.lost() > 0 ? ", " + file.lost() + " lost" : "")
                    + (file.silent() > 0 ? ", " + file.silent() + " silent" : "");
            text.append(String.format(
                    Locale.ROOT,
                    "%-40s %10s  %-10s on %d nodes%s%n",
                    file.name(),
                    Amount.size(file.bytes()),
                    file.redundancy(),
                    file.held(),
                    missing));
        }
        nodes.forEach((node, held) ->
                text.append(String.format(Locale.ROOT, "node %-10s holds %s%n", node, Amount.size(held))));
        survey.silent()
                .forEach((node, why) ->
                        text.append(String.format(Locale.ROOT, "node %-10s does not answer: %s%n", node, why)));
        return text.toString();
    }

    /** Whether what lies on the nodes that answer is what the files take, no less and no more. */
    private static boolean isSettled(Survey survey, List<File> files) {
        return survey.objects().drafts().isEmpty() && files.stream().allMatch(File::isWhole);
    }

    private static String sum(long bytes, long stored, long unwanted, boolean settled) {
        String factor = bytes == 0 || !settled
                ? ""
                : String.format(Locale.ROOT, ", %.2f times as much", (double) stored / bytes);
        String left = unwanted == 0
                ? ""
                : "; " + Amount.size(unwanted) + " more that no file needs, to be freed with 'quorate raid collect'";
        return "files " + Amount.size(bytes) + ", on disk " + Amount.size(stored) + factor + left;
    }
}
