package io.quorate.cli.command.data;

import io.quorate.cli.command.data.EntryReader.MalformedInputException;
import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.cli.text.CountedStreams;
import io.quorate.statemachine.client.OrderedWriter;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Appends. */
@Command(
        name = "append",
        description = {
            "Appends each line of a file, without its line end, as one entry, each once.",
            "",
            "The input is UTF-8, or UTF-16 with a byte order mark; lines end with LF or CRLF. Entries are UTF-8 without the mark. Other "
                    + "input is refused; --raw takes any.",
            "",
            "Entries are appended in the order of the file. The command stops at the first one that fails, appends none after it, and "
                    + "says with which --skip to resume.",
            "",
            "With --framed each entry is preceded by its length as 4 bytes, big-endian, and may hold any bytes. Input that ends within "
                    + "an entry ends the command with 2, after the entries before it; the message counts them."
        },
        footer = {
            "  quorate log append audit --input events.txt",
            "  quorate log append audit --input events.txt --skip 1200",
            "  quorate log append audit --input - --framed"
        })
final class LogAppendCommand extends OnOneShard implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            required = true,
            converter = Converters.Input.class,
            description = "What to append; - is standard input.")
    private Path input;

    @Option(names = "--framed", description = "The input is framed by lengths, not by lines.")
    private boolean framed;

    @Option(names = "--raw", description = "Split the input at line feeds, and keep every other byte as it is.")
    private boolean raw;

    @Option(
            names = "--encoding",
            paramLabel = "ENCODING",
            defaultValue = "text",
            description = "How lines are written: text, hex or base64. Default: ${DEFAULT-VALUE}")
    private Encoding encoding;

    @Option(
            names = "--skip",
            paramLabel = "N",
            defaultValue = "0",
            description = "Pass over the first N lines or frames. Default: ${DEFAULT-VALUE}")
    private long skip;

    private final AppendWindow outstanding = new AppendWindow();
    private AppendTally tally;

    @Override
    public Integer call() {
        DataFiles.checkInput(spec, "--input", input);
        checkOptions();
        ShardDescriptor found = cluster().find(output()::progress, shard());
        ShardKinds.requireWritable(found, LogApplication.NAME);
        tally = new AppendTally(skip);
        Optional<CommandFailure> unread = Optional.empty();
        try (InputStream in = DataFiles.isStandard(input)
                        ? DataFiles.open(input)
                        : CountedStreams.reading(DataFiles.open(input), ByteProgress.of(output(), "read"));
                QuorateClient client = cluster().client(found)) {
            append(client.orderedWriter(shard()), entries(in));
        } catch (MalformedInputException e) {
            unread = Optional.of(new CommandFailure(
                    ExitCode.USAGE, "--input " + input + ", " + e.getMessage() + "; " + tally.text(), e));
        } catch (IOException e) {
            unread = Optional.of(
                    new CommandFailure(ExitCode.FAILED, "--input: " + Failures.text(e) + "; " + tally.text(), e));
        }
        return report(tally.failed() ? tally.result() : unread).status();
    }

    private void checkOptions() {
        if (framed && raw || (framed || raw) && encoding != Encoding.TEXT) {
            throw new ParameterException(spec.commandLine(), "give only one of --framed, --raw and --encoding");
        }
        if (skip < 0) {
            throw new ParameterException(spec.commandLine(), "--skip: '" + skip + "' is not a number of 0 or more");
        }
    }

    /** The input after what is to be skipped. */
    private EntryInput entries(InputStream in) throws IOException, MalformedInputException {
        EntryInput entries = framed || raw ? new EntryReader(in, framed) : new TextLines(in, encoding);
        for (long skipped = 0; skipped < skip; skipped++) {
            if (!entries.skip()) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--skip " + skip + ": the input has only " + Amount.entries(skipped));
            }
        }
        return entries;
    }

    /** However the input ends: what was read before is appended, and its outcome known. */
    private void append(OrderedWriter writer, EntryInput entries) throws IOException, MalformedInputException {
        try {
            Optional<Bytes> entry;
            while (!tally.failed() && (entry = entries.next()).isPresent()) {
                Bytes command = io.quorate.statemachine.logapp.LogCommand.append(entry.get())
                        .encode();
                while (outstanding.isOldestDone() || !outstanding.hasRoomFor(command.length())) {
                    tally.settle(outstanding.settleOldest());
                }
                outstanding.add(command.length(), writer.append(command));
            }
        } finally {
            while (!outstanding.isEmpty()) {
                tally.settle(outstanding.settleOldest());
            }
        }
    }

    private ExitCode report(Optional<CommandFailure> failure) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("appended", tally.appended());
        json.put("lastLsn", tally.last().value());
        if (failure.isEmpty()) {
            json.put("missing", tally.missing());
            output().print(json, tally.text());
            return tally.missing().isEmpty() ? ExitCode.OK : ExitCode.PARTLY;
        }
        ExitCode code = failure.get().code();
        String message = failure.get().getMessage() + "; " + tally.resume(shard());
        if (!output().json()) {
            throw new CommandFailure(code, message, failure.get());
        }
        json.put("skip", tally.done());
        json.put("undecided", tally.undecided());
        json.put("error", ErrorReport.json(code, message));
        json.put("missing", tally.missing());
        output().line(Output.toJson(json));
        return code;
    }
}
