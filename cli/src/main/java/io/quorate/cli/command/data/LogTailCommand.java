package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EntryPrinter;
import io.quorate.cli.command.support.EntryText;
import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.logapp.LogPage;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.subscribe.LogFollower;
import io.quorate.statemachine.subscribe.LoggedEntries;
import io.quorate.tables.calls.LoggedCommands;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** Reads. */
@Command(
        name = "tail",
        description = {
            "Prints entries from an LSN on, one per line.",
            "",
            "For a shard with the application 'log', it prints the stored entries: byte for byte to a pipe or a file,"
                    + " and with control characters escaped to a terminal. For other shards, it prints the commands in the"
                    + " leader's log: decoded for 'kv', as JSON for a table application, otherwise with non-text bytes as \\xNN. That log is deleted up to a"
                    + " checkpoint, and the command names the first entry that remains.",
            "",
            "With --framed each is preceded by its length as 4 bytes, as 'log append --framed' takes it, and is never changed. With"
                    + " --json, one object with the array 'entries' and 'next', the LSN to read on from. An entry of a table application also has 'command'.",
            "",
            "--follow prints new entries until it is interrupted, and reports failovers and restarts on standard"
                    + " error. With --json it prints one object per line. It fails once the shard is removed, even if another"
                    + " gets its name."
        },
        footer = {"  quorate log tail audit --from 1", "  quorate log tail audit --from 1000 --follow --lsn"})
final class LogTailCommand extends OnOneShard implements Callable<Integer> {
    private static final Duration LONG_POLL = Duration.ofSeconds(2);
    /** Of one read that is repeated anyway. */
    private static final Duration FOLLOW_PATIENCE = Duration.ofSeconds(5);

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--from",
            paramLabel = "LSN",
            defaultValue = "1",
            converter = Converters.Position.class,
            description = "LSN of the first entry to print. Default: ${DEFAULT-VALUE}")
    private Lsn from;

    @Option(
            names = "--slot",
            paramLabel = "NAME",
            converter = Converters.SlotName.class,
            description =
                    "Begin after what a replication slot has confirmed, and confirm what was printed; see 'quorate slots'."
                            + " Default: none.")
    private String slot;

    @Option(names = "--follow", description = "Keep printing new entries until interrupted.")
    private boolean follow;

    @Option(names = "--lsn", description = "Print the LSN before each entry.")
    private boolean lsn;

    @Option(names = "--framed", description = "Print entries framed by lengths.")
    private boolean framed;

    @Option(
            names = "--encoding",
            paramLabel = "ENCODING",
            defaultValue = "text",
            description = "How lines are written: text, hex or base64. Default: ${DEFAULT-VALUE}")
    private Encoding encoding;

    /** Opened once an entry looks like a command of a table application. */
    private Optional<QuorateClient> catalogClient = Optional.empty();

    private LoggedCommands commands;

    @Override
    public Integer call() throws IOException {
        if (framed && encoding != Encoding.TEXT) {
            throw new ParameterException(spec.commandLine(), "--encoding applies to lines, not to --framed");
        }
        ShardDescriptor found = cluster().find(output()::progress, shard());
        Optional<String> through = Optional.ofNullable(slot);
        try (ClusterAdmin slots = cluster().openAdmin(found, trouble -> {});
                ClusterAdmin reads = cluster().openAdmin(found, trouble -> {}, patience());
                LoggedEntries source = new LoggedEntries(
                        reads, found, through, longPoll(), now -> cluster().client(now, patience()))) {
            LogFollower<LogPage.Entry> follower = new LogFollower<>(slots, found, through, source);
            if (through.isEmpty()) {
                follower.moveTo(new Lsn(from.value() - 1));
            }
            return print(found, follower, reads);
        }
    }

    private int print(ShardDescriptor found, LogFollower<LogPage.Entry> follower, ClusterAdmin admin)
            throws IOException {
        OutputStream out = new BufferedOutputStream(System.out, 1 << 16); // which others still need: never closed
        commands = new LoggedCommands(() -> catalogSource(found));
        EntryPrinter printer = printer(found, out);
        printer.begin();
        try {
            tail(follower, (entries, end) -> take(printer, entries, end), admin);
        } catch (RuntimeException e) {
            CommandFailure failure = ErrorReport.failure(e, spec.commandLine().getErr());
            ObjectNode error = ErrorReport.json(failure.code(), failure.getMessage());
            if (printer.end(follower.position().next(), Optional.of(error))) {
                return failure.code().status();
            }
            throw failure;
        } finally {
            catalogClient.ifPresent(QuorateClient::close);
        }
        printer.end(follower.position().next(), Optional.empty());
        return isOneObject() ? confirm(follower) : ExitCode.OK.status();
    }

    /** Each reading takes a new client, because the shard may have moved since the last. */
    private Optional<ShardClient> catalogSource(ShardDescriptor found) {
        if (ApplicationCatalog.builtIn().names().contains(found.application())) {
            return Optional.empty();
        }
        catalogClient.ifPresent(QuorateClient::close);
        catalogClient = Optional.of(cluster().client(found, patience()));
        return catalogClient.map(client -> client.shard(shard()));
    }

    /** The object on standard output is whole: there is no room for an error there. */
    private int confirm(LogFollower<?> follower) {
        try {
            follower.confirmAll();
            return ExitCode.OK.status();
        } catch (RuntimeException e) {
            CommandFailure failure = ErrorReport.failure(e, spec.commandLine().getErr());
            output().note("log tail: what was printed is not confirmed to slot " + slot + ": " + failure.getMessage());
            return failure.code().status();
        }
    }

    /** Of no use to its reader before it has ended. */
    private boolean isOneObject() {
        return output().json() && !follow;
    }

    private EntryPrinter printer(ShardDescriptor found, OutputStream out) {
        if (output().json()) {
            return follow
                    ? EntryPrinter.objects(output(), commands)
                    : EntryPrinter.oneObject(output(), shard(), commands);
        }
        return framed ? EntryPrinter.frames(out) : EntryPrinter.lines(out, lsn, form(found.application()));
    }

    private EntryText.Form form(String application) {
        boolean escaped = output().isTerminal() && application.equals(LogApplication.NAME);
        EntryText.Form plain = EntryText.of(application);
        return encoding != Encoding.TEXT || escaped
                ? entry -> Bytes.utf8(encoding.field(entry))
                : entry -> commands.json(entry)
                        .map(json -> Bytes.utf8(TerminalText.lines(json)))
                        .orElseGet(() -> plain.of(entry));
    }

    private Duration patience() {
        boolean shorter = follow && FOLLOW_PATIENCE.compareTo(cluster().timeout()) < 0;
        return shorter ? FOLLOW_PATIENCE : cluster().timeout();
    }

    private Duration longPoll() {
        Duration half = patience().dividedBy(2);
        Duration wait = LONG_POLL.compareTo(half) < 0 ? LONG_POLL : half;
        return follow ? wait : Duration.ZERO;
    }

    private void tail(
            LogFollower<LogPage.Entry> follower, LogFollower.Reader<LogPage.Entry> reader, ClusterAdmin admin) {
        if (follow) {
            Function<Lsn, String> resumption = after -> "goes on from lsn " + after.next() + ledBy(admin);
            follower.follow(reader, new FollowNotes("log tail", output(), slot, resumption));
        } else {
            follower.catchUp(reader, !isOneObject());
        }
    }

    private Lsn take(EntryPrinter printer, List<LogPage.Entry> entries, Lsn end) {
        commands.mayBeOutdated();
        try {
            for (LogPage.Entry entry : entries) {
                printer.print(entry);
            }
            printer.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        output().requireTaken();
        return end;
    }

    private String ledBy(ClusterAdmin admin) {
        try {
            return ", led by " + admin.typed().leader(shard()).node().value();
        } catch (AdminException theNextReadReportsIt) {
            return "";
        }
    }
}
