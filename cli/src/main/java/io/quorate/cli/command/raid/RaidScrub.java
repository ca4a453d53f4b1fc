package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.wal.stripe.store.Scrub;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks all chunks. */
@Command(
        name = "scrub",
        description = {
            "Reads every chunk of a shard's striped files, checks it, recomputes parity, and repairs what is damaged.",
            "",
            "Exits with 7 if something is wrong that it could not repair: for chunks that a node lacks there is 'quorate raid rebuild'."
        },
        footer = "  quorate raid scrub orders --max-rate 100MiB")
final class RaidScrub extends OnObjects implements Callable<Integer> {
    @Option(
            names = "--max-rate",
            paramLabel = "SIZE",
            defaultValue = "0B",
            converter = Converters.Pace.class,
            description = "The most bytes to read per second; 0B for no limit. Default: ${DEFAULT-VALUE}")
    private long bytesPerSecond;

    @Override
    public Integer call() {
        Scrub.Report report = objects(store -> store.scrub(bytesPerSecond, told()));
        StringBuilder text = new StringBuilder();
        report.findings().forEach(line -> text.append(line).append(System.lineSeparator()));
        output().print(
                        Map.of(
                                "chunks", report.chunks(),
                                "repaired", report.repaired(),
                                "found", report.found(),
                                "findings", report.findings()),
                        text + Amount.of(report.chunks(), "chunk is", "chunks are") + " intact, "
                                + Amount.of(report.repaired(), "was", "were") + " repaired");
        return report.found() == report.repaired() ? ExitCode.OK.status() : ExitCode.PARTLY.status();
    }
}
