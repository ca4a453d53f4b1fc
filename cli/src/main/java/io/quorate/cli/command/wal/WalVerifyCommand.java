package io.quorate.cli.command.wal;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.wal.io.Directory;
import io.quorate.wal.segment.LogCheck;
import io.quorate.wal.segment.SegmentReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Reads everything. */
@Command(
        name = "verify",
        description = {
            "Reads every byte of a log and compares it with its checksums.",
            "",
            "Exits with 0 if all is intact, a torn tail that a crash left included; with 1 if something is damaged."
        },
        footer = "  quorate wal verify /var/lib/app/wal")
final class WalVerifyCommand extends WalCommand.OnDirectory implements Callable<Integer> {
    @Override
    public Integer call() throws IOException {
        Directory directory = directory();
        List<SegmentReport> segments = new ArrayList<>();
        LogCheck.run(directory, segment -> {
            segments.add(segment);
            output().progress(WalCommand.line(segment));
        });
        long damaged = segments.stream()
                .filter(segment -> segment.damage().isPresent())
                .count();
        long entries = segments.stream()
                .mapToLong(segment -> segment.lastLsn() - segment.firstLsn() + 1)
                .sum();
        Optional<String> missing = segments.isEmpty()
                ? Optional.empty()
                : LogCheck.missingBehind(
                        directory, segments.get(segments.size() - 1).lastLsn());
        boolean intact = damaged == 0 && missing.isEmpty();
        String verdict = intact
                ? "all intact"
                : missing.map(what -> what + "; ").orElse("") + damaged
                        + " segments DAMAGED; 'quorate wal repair' says what can be done";
        output().print(
                        Map.of(
                                "intact",
                                intact,
                                "entries",
                                entries,
                                "segments",
                                segments.stream().map(WalCommand::json).toList()),
                        entries + " entries in " + segments.size() + " segments, " + verdict);
        return (intact ? ExitCode.OK : ExitCode.FAILED).status();
    }
}
