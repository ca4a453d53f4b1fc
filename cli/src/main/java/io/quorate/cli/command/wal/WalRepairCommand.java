package io.quorate.cli.command.wal;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.wal.io.Directory;
import io.quorate.wal.segment.LogRepair;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Cuts. */
@Command(
        name = "repair",
        description = {
            "Makes a damaged log usable again, by taking out as little as it can.",
            "",
            "Where a replica or a backup has the log, restore it from there instead: nothing is lost then.",
            "",
            "If all damage lies before the log's checkpoint, only segments that are no longer needed are removed."
                    + " Otherwise the log is truncated after the last intact entry before the damage, and all later entries are"
                    + " lost. Removed data is kept beside the log, in files that begin with 'cut-'."
        },
        footer = {"  quorate wal repair /var/lib/app/wal", "  quorate wal repair /var/lib/app/wal --yes"})
final class WalRepairCommand extends WalCommand.OnDirectory implements Callable<Integer> {
    @Option(names = "--yes", description = "Do not ask whether entries may be lost.")
    private boolean confirmed;

    @Override
    public Integer call() throws IOException {
        Directory directory = directory();
        List<String> kept = new ArrayList<>();
        boolean loses = false;
        Optional<LogRepair> done = Optional.empty();
        for (Optional<LogRepair> next = LogRepair.plan(directory); next.isPresent(); next = LogRepair.plan(directory)) {
            LogRepair repair = next.get();
            if (repair.loses()) {
                Confirmation.of(output())
                        .require(confirmed, "entries behind entry " + repair.lastLsn() + " will be lost");
            }
            kept.addAll(repair.apply());
            loses |= repair.loses();
            done = next;
        }
        output().print(
                        json(done, loses, kept),
                        done.map(repair -> text(repair, kept)).orElse("nothing is damaged; nothing was changed"));
        return ExitCode.OK.status();
    }

    private static Map<String, Object> json(Optional<LogRepair> done, boolean loses, List<String> kept) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("repaired", done.isPresent());
        done.ifPresent(repair -> {
            json.put("firstLsn", repair.firstLsn());
            json.put("lastLsn", repair.lastLsn());
            json.put("lost", loses);
            json.put("kept", kept);
        });
        return json;
    }

    private static String text(LogRepair repair, List<String> kept) {
        String log = repair.lastLsn() < repair.firstLsn()
                ? "the log is empty, and goes on with entry " + repair.firstLsn()
                : "the log has entries " + repair.firstLsn() + " to " + repair.lastLsn();
        String what = repair.loses()
                ? "; what followed is lost to it"
                : "; nothing was lost that its checkpoint does not cover";
        return log + what + (kept.isEmpty() ? "" : ". Taken out: " + String.join(", ", kept));
    }
}
