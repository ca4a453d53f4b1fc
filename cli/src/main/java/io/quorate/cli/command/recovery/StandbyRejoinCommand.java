package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.JsonText;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.host.LogFork;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Brings a former primary back. */
@Command(
        name = "rejoin",
        description = {
            "Turns a former primary whose log has diverged into a standby; in the former primary's cluster.",
            "",
            "It first saves the entries that the new primary lacks, one JSON object per line, and counts them; they"
                    + " may have been acknowledged. It then recreates the shard as a standby, which you attach to the new"
                    + " primary.",
            "",
            "The two logs are compared to find these entries: a primary that was restored from a backup has some from before the"
                    + " promotion. If the logs cannot be compared, all entries that the standby did not confirm are saved.",
            "",
            "A former primary without such entries, and without striped files, needs none of this: attach it."
        },
        footer = "  quorate standby rejoin orders --save lost-orders.jsonl --server a1:7001 --yes")
final class StandbyRejoinCommand extends OnOneShard implements Runnable {
    @Option(
            names = "--save",
            paramLabel = "FILE",
            required = true,
            converter = Converters.OutputFile.class,
            description = "Where to put the entries that only this shard has; must not exist yet.")
    private Path file;

    @Option(names = "--yes", description = "Do not ask whether the shard may be recreated.")
    private boolean confirmed;

    @Option(
            names = "--drop-files",
            description = "Give up the shard's striped files, which its successor does not have.")
    private boolean dropFiles;

    @Override
    public void run() {
        ReplicaStatus leader = ask(admin -> admin.leader(shard()));
        long last = leader.appliedLsn();
        if (!leader.isStandby() || leader.fork().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "no standby took the place of shard " + shard() + " as far as it knows; it is "
                            + (leader.isStandby()
                                    ? "a standby: attach it to its primary"
                                    : "a primary. If its standby was promoted, and the two have not reached each other, first run 'quorate standby attach "
                                            + shard() + " ADDRESS --name successor' here"));
        }
        LogFork found = withAdmin(admin -> admin.findFork(shard()));
        long fork = found.common().value();
        List<String> files = filesToDrop();
        if (last <= fork && files.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "shard " + shard() + " has nothing that its successor lacks: attach it there, and it follows");
        }
        explain(found, Math.min(last, leader.fork().get().value()));
        Confirmation.of(output()).require(confirmed, "shard " + shard() + " is made anew as a standby");
        boolean inLog = logReaches(new Lsn(fork + 1));
        long saved = inLog ? save(new Lsn(fork + 1), last) : saveState(leader.address(), last);
        requireUnchanged(leader);
        String what = inLog ? Amount.entries(saved) : "its whole state, " + Amount.of(saved, "line", "lines") + ",";
        output().progress(what + " saved to " + file);
        if (inLog && found.successorRemoved()) {
            keepCopy(leader.address());
        }
        List<NodeId> nodes = new ArrayList<>();
        for (Peer peer : leader.peers()) {
            NodeId node = peer.id().node();
            if (peer.role() == Role.WITNESS) {
                output().note("node " + node + " is its witness no more; add it again once the standby follows");
            } else {
                nodes.add(node);
            }
        }
        String application = leader.application();
        Consensus consensus = leader.descriptor().orElseThrow().consensus();
        withAdmin(admin -> {
            LapseNotices.announce(admin, shard(), output());
            admin.removeShard(shard());
            return admin.typed().createStandby(shard(), application, nodes, nodes.size(), consensus);
        });
        printResult(
                Map.of(
                        "shard",
                        shard(),
                        "fork",
                        fork,
                        "exact",
                        found.doubt().isEmpty(),
                        "saved",
                        saved,
                        "file",
                        file.toString()),
                "shard " + shard() + " is a standby that waits for its primary; " + what
                        + (inLog ? " behind entry " + fork + " are in " : " is in ") + file);
    }

    /** @param expected where the fork is unless the shard was restored from a backup */
    private void explain(LogFork found, long expected) {
        if (found.doubt().isPresent()) {
            output().note("the logs cannot be compared after entry " + found.common() + " ("
                    + found.doubt().get()
                    + "): all later entries are saved, and the successor may have those up to entry "
                    + expected + ", too");
        } else if (found.common().value() < expected) {
            output().note("the logs differ after entry " + found.common()
                    + ", which is before the promotion, as when this shard was restored from a backup");
        }
    }

    /** The file has only the entries after the fork, and a removed successor no longer has those before it. */
    private void keepCopy(String leader) {
        SalvageOperations.Copy request =
                new SalvageOperations.Copy(shard(), "it rejoined a successor that had been removed");
        SetAsideReplica copy = withAdmin(admin ->
                NodeModules.calls(admin).call(leader, SalvageOperations.COPY, request, AdminProtocol.MOST_TIMEOUT));
        output().note("the successor was removed, so the whole shard is kept; see 'quorate salvage read " + copy.id()
                + "'");
    }

    /** The shard may have been promoted while the operator was asked, or while its entries were saved. */
    private void requireUnchanged(ReplicaStatus before) {
        ReplicaStatus now = ask(admin -> admin.leader(shard()));
        if (now.catchingUp()) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    "the leader of shard " + shard() + " cannot apply its log: "
                            + now.problem().orElse("") + "; nothing was changed");
        }
        // A fenced shard still logs control entries, but only a new timeline can bring it a write.
        boolean stayedFenced = now.fork().isPresent()
                && now.history().isPresent()
                && now.history().equals(before.history());
        if (!now.isStandby() || now.appliedLsn() > before.appliedLsn() && !stayedFenced) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "shard " + shard() + " took entries while " + file + " was written; nothing was changed");
        }
    }

    /** Refuses with all names: no other command lists those of a standby. */
    private List<String> filesToDrop() {
        List<String> files = withAdmin(admin -> {
            try (ClusterObjects objects = admin.objects(shard())) {
                return objects.files();
            }
        });
        if (!files.isEmpty() && !dropFiles) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "shard " + shard() + " has striped files that its successor lacks: " + String.join(", ", files)
                            + ". Save them ('quorate raid get'), and repeat this with --drop-files");
        }
        return files;
    }

    private boolean logReaches(Lsn from) {
        return cluster().admin(trouble -> {}, admin -> {
            try {
                admin.tail(shard(), from, Duration.ZERO);
                return true;
            } catch (AdminException e) {
                if (!e.error().equals("TRUNCATED")) {
                    throw e;
                }
                return false;
            }
        });
    }

    /** Saves what 'quorate salvage read' would, and returns the number of lines. */
    private long saveState(String leader, long last) {
        if (Files.exists(file)) {
            throw new CommandFailure(ExitCode.USAGE, file + " exists already; nothing was changed");
        }
        output().note("the log does not reach back to the fork, so all keys of the shard are saved");
        return withAdmin(admin -> {
            ClusterCalls calls = NodeModules.calls(admin);
            SalvageOperations.Copy request = new SalvageOperations.Copy(shard(), "'quorate standby rejoin' copied it");
            SetAsideReplica copy = calls.call(leader, SalvageOperations.COPY, request, AdminProtocol.MOST_TIMEOUT);
            SalvageSource source = new SalvageSource.InCluster(calls, output()::progress);
            try {
                if (copy.lastLsn() < last) {
                    source.discard(copy);
                    throw new IOException("the leader's copy ends at entry " + copy.lastLsn() + " of " + last
                            + "; run 'quorate snapshot take' first");
                }
                source.save(copy, file);
                source.discard(copy);
                try (Stream<String> lines = Files.lines(file)) {
                    return lines.count();
                }
            } catch (IOException e) {
                throw new CommandFailure(
                        ExitCode.FAILED, "cannot write " + file + ": " + e.getMessage() + "; the shard is unchanged");
            }
        });
    }

    /** Durably, before anything is removed. */
    private long save(Lsn from, long last) {
        long saved = 0;
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            Lsn next = from;
            while (next.value() <= last) {
                Lsn first = next;
                LogSlice slice = cluster().admin(trouble -> {}, admin -> admin.tail(shard(), first, Duration.ZERO));
                for (LogEntry entry : slice.entries()) {
                    Map<String, Object> json = new LinkedHashMap<>();
                    json.put("lsn", entry.lsn().value());
                    json.put("timestampMillis", entry.timestampMillis());
                    JsonText.put(json, "entry", entry.payload());
                    ByteBuffer line = ByteBuffer.wrap((Output.toJson(json) + "\n").getBytes(StandardCharsets.UTF_8));
                    while (line.hasRemaining()) {
                        out.write(line);
                    }
                    saved++;
                }
                if (slice.next().equals(next)) {
                    throw new CommandFailure(
                            ExitCode.UNAVAILABLE,
                            "entry " + next + " cannot be read now; nothing was changed: remove " + file
                                    + ", and try again");
                }
                next = slice.next();
            }
            out.force(true);
            DurableFiles.syncDirectory(file.toAbsolutePath().getParent());
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailure(ExitCode.USAGE, file + " exists already; nothing was changed");
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILED, "cannot write " + file + ": " + e.getMessage() + "; nothing was changed");
        }
        return saved;
    }
}
