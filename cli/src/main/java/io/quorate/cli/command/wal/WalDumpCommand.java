package io.quorate.cli.command.wal;

import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EntryText;
import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.JsonText;
import io.quorate.cli.command.support.Output;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.LogDump;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints entries. */
@Command(
        name = "dump",
        description = {
            "Prints the entries of a log, one per line: LSN, epoch, time, kind, writer, sequence and payload, with"
                    + " non-text bytes as \\xNN.",
            "",
            "With --json, it prints one object with the array 'entries'. At a damaged entry it fails, after printing"
                    + " the intact entries before it."
        },
        footer = "  quorate wal dump /var/lib/app/wal --from 1200 --count 10")
final class WalDumpCommand extends WalCommand.OnDirectory implements Callable<Integer> {
    @Option(
            names = "--from",
            paramLabel = "LSN",
            defaultValue = "1",
            converter = Converters.Position.class,
            description = "The first entry to print. Default: ${DEFAULT-VALUE}")
    private Lsn from;

    @Option(
            names = "--count",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "How many at most, up to a million. Default: all.")
    private Integer most;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Converters.Moment.class,
            description = "Omit entries before this log time, such as 2026-12-18T09:59:00Z. Default: all.")
    private Instant since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Converters.Moment.class,
            description = "Omit entries after this time. Default: all.")
    private Instant until;

    private int printed;

    @Override
    public Integer call() throws IOException {
        Directory directory = directory();
        if (output().json()) {
            output().line("{\"entries\":[");
        }
        try {
            LogDump.run(directory, from, since == null ? Instant.MIN : since, this::print);
        } catch (IOException e) {
            if (!output().json()) {
                throw e;
            }
            output().line("],\"error\":" + ErrorReport.json(ExitCode.FAILED, e.getMessage()) + "}");
            return ExitCode.FAILED.status();
        }
        if (output().json()) {
            output().line("]}");
        }
        return ExitCode.OK.status();
    }

    /** @return whether to go on */
    private boolean print(LogEntry entry) {
        Instant time = Instant.ofEpochMilli(entry.timestampMillis());
        if (until != null && time.isAfter(until)) {
            return false;
        }
        output().line(output().json() ? (printed > 0 ? "," : "") + Output.toJson(json(entry)) : line(entry));
        printed++;
        return most == null || printed < most;
    }

    private static String line(LogEntry entry) {
        return entry.lsn() + "\t" + entry.epoch() + "\t" + entry.timestampMillis() + "\t" + entry.kind() + "\t"
                + entry.record().writer() + "/" + entry.record().sequence() + "\t"
                + EntryText.readable(entry.payload());
    }

    private static Map<String, Object> json(LogEntry entry) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("lsn", entry.lsn().value());
        json.put("epoch", entry.epoch());
        json.put("timestampMillis", entry.timestampMillis());
        json.put("kind", entry.kind());
        json.put("writer", entry.record().writer());
        json.put("sequence", entry.record().sequence());
        JsonText.put(json, "payload", entry.payload());
        return json;
    }
}
