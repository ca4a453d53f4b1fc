package io.quorate.cli.command.wal;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.wal.io.Directory;
import io.quorate.wal.segment.SegmentReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Logs in segment files that nobody has open. */
@Command(
        name = "wal",
        description = {
            "Inspects, verifies and repairs a log of segment files (*.wal).",
            "",
            "The log must not be in use. Only 'repair' changes anything."
        },
        footer = {
            "  quorate wal verify /var/lib/app/wal",
            "  quorate wal dump /var/lib/app/wal --from 1200 --count 10",
            "  quorate wal repair /var/lib/app/wal"
        },
        subcommands = {WalVerifyCommand.class, WalInspectCommand.class, WalDumpCommand.class, WalRepairCommand.class})
public final class WalCommand extends CommandGroup {
    /** What its commands have in common. */
    abstract static class OnDirectory {
        @Mixin
        private Output output;

        @Parameters(paramLabel = "DIR", description = "Directory with the segments.")
        private Path path;

        Output output() {
            return output;
        }

        Path path() {
            return path;
        }

        Directory directory() {
            if (!Files.isDirectory(path)) {
                throw new CommandFailure(ExitCode.NOT_FOUND, path + " is no directory");
            }
            return Directory.onDisk(path);
        }
    }

    static String line(SegmentReport segment) {
        String entries = segment.lastLsn() < segment.firstLsn()
                ? "no entries"
                : String.format(
                        Locale.ROOT,
                        "entries %d to %d, the last of %s, digest %08x",
                        segment.firstLsn(),
                        segment.lastLsn(),
                        Instant.ofEpochMilli(segment.lastTimestampMillis()),
                        segment.digest());
        String state = segment.damage()
                .map(what -> "DAMAGED at offset " + segment.end() + ": " + what)
                .or(() -> segment.torn().map(what -> "torn tail, which opening the log cuts: " + what))
                .orElse(segment.sealed() ? "sealed" : "open");
        return segment.file() + "  " + segment.bytes() + " bytes, " + entries + "; " + state;
    }

    static Map<String, Object> json(SegmentReport segment) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("file", segment.file());
        json.put("bytes", segment.bytes());
        json.put("firstLsn", segment.firstLsn());
        json.put("lastLsn", segment.lastLsn());
        json.put("lastTimestampMillis", segment.lastTimestampMillis());
        json.put("sealed", segment.sealed());
        json.put("digest", String.format(Locale.ROOT, "%08x", segment.digest()));
        json.put("end", segment.end());
        segment.torn().ifPresent(what -> json.put("torn", what));
        segment.damage().ifPresent(what -> json.put("damage", what));
        return json;
    }
}
