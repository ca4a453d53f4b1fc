package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EntryPrinter;
import io.quorate.cli.command.support.ErrorReport;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.cli.command.support.OnShards;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.subscribe.LogFollower;
import io.quorate.statemachine.subscribe.LoggedEntries;
import io.quorate.statemachine.subscribe.TrailEntry;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** Reads. */
@Command(
        name = "tail",
        description = {
            "Prints the entries of a shard or a route, with their times, callers and outcomes.",
            "",
            "For a shard with the application 'log', it prints the stored entries: byte for byte to a pipe or a file,"
                    + " and with control characters escaped to a terminal. For other shards, it prints the commands in the"
                    + " leader's log: decoded for 'kv', as JSON for a table application, otherwise with non-text bytes as \\xNN. That log is deleted up to a"
                    + " checkpoint, and the command names the first entry that remains.",
            "",
            "An audit line has the LSN, the time, the caller, the outcome and the entry, with tabs between them. A time after '~' is"
                    + " cluster time. A terminal gets such lines, except from a 'log' shard; a pipe or a file gets them with --audit.",
            "",
            "A route always gives audit lines, each after the name of its shard, in the order of time. It exits with 7 if"
                    + " a shard cannot be read. --from, --slot and --framed need a shard.",
            "",
            "With --framed each is preceded by its length as 4 bytes, as 'log append --framed' takes it, and is never changed. With"
                    + " --json, one object with the array 'entries' and 'next', the LSN to read on from. An entry of a table application also has 'command'.",
            "",
            "--follow prints new entries until it is interrupted, and reports failovers and restarts on standard"
                    + " error. With --json it prints one object per line. It fails once the shard is removed, even if another"
                    + " gets its name."
        },
        footer = {
            "  quorate log tail audit --from 1",
            "  quorate log tail audit --from 1000 --follow --lsn",
            "  quorate log tail shop --audit"
        })
final class LogTailCommand extends OnCluster implements Callable<Integer> {
    private static final Duration LONG_POLL = Duration.ofSeconds(2);
    /** Of one read that is repeated anyway. */
    private static final Duration FOLLOW_PATIENCE = Duration.ofSeconds(5);

    @Parameters(index = "0", paramLabel = "SHARD", description = OnShards.NAME)
    private ShardId shard;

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

    @Option(names = "--audit", description = "Print the LSN, time, caller and outcome before each entry.")
    private boolean audit;

    @Option(names = "--framed", description = "Print entries framed by lengths.")
    private boolean framed;

    @Option(
            names = "--encoding",
            paramLabel = "ENCODING",
            defaultValue = "text",
            description = "How lines are written: text, hex or base64. Default: ${DEFAULT-VALUE}")
    private Encoding encoding;

    private TrailText text;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (framed && (encoding != Encoding.TEXT || audit)) {
            throw new ParameterException(
                    spec.commandLine(), (audit ? "--audit" : "--encoding") + " applies to lines, not to --framed");
        }
        ShardDescriptor found;
        try {
            found = cluster().find(output()::progress, shard);
        } catch (CommandFailure failure) {
            return tailRoute(cluster().routeAfter(failure, shard).orElseThrow(() -> failure));
        }
        boolean isLog = found.application().equals(LogApplication.NAME);
        audit |= output().isTerminal() && !isLog && !framed && encoding == Encoding.TEXT;
        Optional<String> through = Optional.ofNullable(slot);
        try (ClusterAdmin slots = cluster().openAdmin(found, trouble -> {});
                ClusterAdmin reads = cluster().openAdmin(found, trouble -> {}, patience());
                LoggedEntries source = new LoggedEntries(
                        reads, found, through, longPoll(), now -> cluster().client(now, patience()))) {
            source.withDetails(audit || output().json() && !isLog);
            LogFollower<TrailEntry> follower = new LogFollower<>(slots, found, through, source);
            if (through.isEmpty()) {
                follower.moveTo(new Lsn(from.value() - 1));
            }
            return print(found, follower, reads);
        }
    }

    private int tailRoute(List<ShardId> shards) throws InterruptedException {
        for (String option : List.of("--from", "--slot", "--framed")) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        option + " applies to the log of one shard: " + RouteShards.notAShard(shard, shards));
            }
        }
        Duration timeout = follow ? patience() : cluster().timeoutOr(FOLLOW_PATIENCE);
        return new RouteTail(cluster(), output(), encoding, follow, timeout)
                .run(shard, longPoll())
                .status();
    }

    private int print(ShardDescriptor found, LogFollower<TrailEntry> follower, ClusterAdmin admin) throws IOException {
        OutputStream out = new BufferedOutputStream(System.out, 1 << 16); // which others still need: never closed
        text = new TrailText(cluster(), found, encoding, patience());
        EntryPrinter printer = printer(out);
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
            text.close();
        }
        printer.end(follower.position().next(), Optional.empty());
        return isOneObject() ? confirm(follower) : ExitCode.OK.status();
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

    private EntryPrinter printer(OutputStream out) {
        if (output().json()) {
            Function<TrailEntry, ?> json = entry -> text.json(entry, Map.of());
            return follow ? EntryPrinter.objects(output(), json) : EntryPrinter.oneObject(output(), shard, json);
        }
        if (audit) {
            return EntryPrinter.lines(out, false, entry -> Bytes.utf8(text.line(entry)));
        }
        return framed
                ? EntryPrinter.frames(out)
                : EntryPrinter.lines(out, lsn, entry -> text.content(entry.data(), output().isTerminal()));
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

    private void tail(LogFollower<TrailEntry> follower, LogFollower.Reader<TrailEntry> reader, ClusterAdmin admin) {
        if (follow) {
            Function<Lsn, String> resumption = after -> "goes on from lsn " + after.next() + ledBy(admin);
            follower.follow(reader, new FollowNotes("log tail", output(), slot, resumption));
        } else {
            follower.catchUp(reader, !isOneObject());
        }
    }

    private Lsn take(EntryPrinter printer, List<TrailEntry> entries, Lsn end) {
        text.mayBeOutdated();
        try {
            for (TrailEntry entry : entries) {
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
            return ", led by " + admin.typed().leader(shard).node().value();
        } catch (AdminException theNextReadReportsIt) {
            return "";
        }
    }
}
