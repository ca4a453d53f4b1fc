package io.quorate.cli.command.wal;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.wal.io.Directory;
import io.quorate.wal.segment.LogCheck;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.SegmentReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Shows the segments. */
@Command(
        name = "inspect",
        description = {
            "Shows whose log it is, and each segment: which entries it has, whether it is sealed, and what is wrong with it.",
            "",
            "Equal digests of two replicas' segments mean equal entries."
        },
        footer = "  quorate wal inspect /var/lib/app/wal --json")
final class WalInspectCommand extends WalCommand.OnDirectory implements Callable<Integer> {
    @Override
    public Integer call() throws IOException {
        Directory directory = directory();
        List<SegmentReport> segments = new ArrayList<>();
        Optional<LogIdentity> identity = LogCheck.run(directory, segments::add);
        Map<String, Object> json = new LinkedHashMap<>();
        identity.ifPresent(known -> {
            json.put("cluster", known.cluster().toString());
            json.put("shard", known.shard().value());
            json.put("generation", known.generation().value());
        });
        json.put("segments", segments.stream().map(WalCommand::json).toList());
        output().print(
                        json,
                        identity.map(known -> "log of " + known).orElse("no segment tells whose log it is")
                                + segments.stream()
                                        .map(segment -> System.lineSeparator() + WalCommand.line(segment))
                                        .collect(Collectors.joining()));
        return ExitCode.OK.status();
    }
}
