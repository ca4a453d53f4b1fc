package io.quorate.failover.operations.rejoin;

import io.quorate.failover.operations.rejoin.RejoinException.Reason;
import io.quorate.failover.operations.salvage.ClusterSalvage;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.hosted.LogFork;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.UserFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The part of a rejoin that precedes the removal. It runs in the caller, and leaves the shard as it is. Blocking. */
final class FormerPrimary {
    private final ClusterAdmin admin;
    private final ShardId shard;

    private final RejoinCalls cluster;
    private final ReplicaStatus leader;
    private final LogFork fork;
    private final Listing objects;

    /**
     * @param keep whether the whole shard is to be set aside, which makes sense even if it has no entry of its own
     * @throws RejoinException unless the shard is a former primary that needs a rejoin
     */
    FormerPrimary(ClusterAdmin admin, ShardId shard, boolean dropFiles, boolean keep) {
        this.admin = admin;
        this.shard = shard;

        this.cluster = new RejoinCalls(admin, shard);
        this.leader = admin.typed().leader(shard);
        this.fork = findFork();
        String group = leader.descriptor().orElseThrow().groupId().toString();
        this.objects = NodeModules.calls(admin)
                .onLeader(LogOps.OBJECTS, new LogOps.ObjectQuery(shard, group, Optional.empty(), true))
                .listing();
        if (filesToDrop(dropFiles).isEmpty()
                && !keep
                && leader.appliedLsn() <= fork.common().value()) {
            throw new RejoinException(
                    Reason.REFUSED,
                    "shard " + shard + " has nothing that its successor lacks: attach it there, and it follows. If the"
                            + " successor is lost, run 'quorate standby promote " + shard + "' to continue here");
        }
    }

    /** Only the leader knows whether a standby without a successor was demoted beside another side. */
    private LogFork findFork() {
        String none = "no standby took the place of shard " + shard + " as far as it knows; it is ";
        if (!leader.isStandby()) {
            throw new RejoinException(
                    Reason.REFUSED,
                    none + "a primary. If its standby was promoted, and the two have not reached each other,"
                            + " first run 'quorate standby attach " + shard + " ADDRESS --name successor' here");
        }
        try {
            return admin.findFork(shard);
        } catch (AdminException e) {
            if (e.kind() == AdminError.REFUSED && leader.fork().isEmpty()) {
                throw new RejoinException(Reason.REFUSED, none + "a standby: attach it to its primary", e);
            }
            throw e;
        }
    }

    /** Refuses with all names, because no other command lists those of a standby. */
    private List<String> filesToDrop(boolean dropFiles) {
        List<String> files = UserFiles.of(objects);
        if (!files.isEmpty() && !dropFiles) {
            throw new RejoinException(
                    Reason.REFUSED,
                    "shard " + shard + " has striped files that its successor lacks: " + String.join(", ", files)
                            + ". Save them ('quorate raid get'), and repeat this with --drop-files");
        }
        return files;
    }

    RejoinPreview preview() {
        return new RejoinPreview(
                shard,
                fork.common().value(),
                leader.appliedLsn(),
                fork.doubt().isEmpty(),
                UserFiles.of(objects),
                FencedLog.of(leader).version());
    }

    /**
     * Saves what only this shard has, and returns the request with which it may be removed.
     *
     * @param keep whether to set the whole shard aside besides the file, so that no successor need answer
     * @param declared reads the voters that the shard should have, which may change while the file is written
     */
    RejoinRequest save(
            RejoinOptions options, boolean keep, RejoinListener listener, Supplier<DeclaredVoters> declared) {
        FencedLog confirmed = FencedLog.of(leader);
        if (options.version()
                .filter(version -> !version.equals(confirmed.version()))
                .isPresent()) {
            throw new RejoinException(
                    Reason.REFUSED, "shard " + shard + " is not as it was in that preview; nothing was changed");
        }
        boolean inLog = options.file().isPresent() && logReaches(fork.common().next());
        Optional<String> reasonToKeep = options.file().flatMap(file -> reasonToKeep(keep, inLog));
        explainFork(listener);
        listener.confirm();
        RejoinReport saved = options.file()
                .map(file -> saveTo(new RejoinFile(file), listener))
                .orElseGet(this::setAside);
        Optional<String> keptCopy =
                reasonToKeep.map(reason -> cluster.setAside(leader, reason).id());
        List<String> advice = tieringAdvice();
        new EndingProtection(admin, listener::note).announce(shard);
        DeclaredVoters places = declared.get();
        ReplicaStatus last = admin.typed().leader(shard);
        confirmed.requireUnchanged(last, options.file().map(Object::toString).orElseGet(saved::place));
        RejoinPlan plan = new RejoinPlan(
                last.descriptor().orElseThrow().withPeers(last.peers()),
                Math.max(places.count(), DeclaredVoters.among(last.peers())),
                places.vacancies(),
                saved,
                advice,
                keptCopy);
        return new RejoinRequest(shard, Optional.of(plan), Optional.of(confirmed));
    }

    /** Refuses before the operator is asked, and before a file is written in vain. */
    private Optional<String> reasonToKeep(boolean keep, boolean inLog) {
        if (keep) {
            return Optional.of("it rejoined with --set-aside");
        }
        return cluster.gate()
                .reasonToKeep(!inLog, fork.common())
                .or(() -> inLog && fork.successorRemoved() ? Optional.of(RemovalGate.REMOVED) : Optional.empty());
    }

    private RejoinReport saveTo(RejoinFile file, RejoinListener listener) {
        boolean inLog = logReaches(fork.common().next());
        long lines = file.save(inLog ? this::writeEntries : out -> writeState(out, listener), !inLog);
        RejoinReport saved = new RejoinReport(
                Optional.of(file.path().toAbsolutePath().toString()),
                fork.common().value(),
                fork.doubt().isEmpty(),
                !inLog,
                lines,
                Optional.empty());
        listener.progress(saved.content() + " saved to " + file.path());
        return saved;
    }

    private RejoinReport setAside() {
        SetAsideReplica copy = cluster.setAside(
                leader, "it rejoined its successor, which may lack its entries after " + fork.common());
        return new RejoinReport(
                Optional.empty(), fork.common().value(), fork.doubt().isEmpty(), true, 0, Optional.of(copy.id()));
    }

    private void explainFork(RejoinListener listener) {
        if (leader.fork().isEmpty()) {
            listener.note("no promotion tells where the logs part, so all that this shard has is saved");
            return;
        }
        // The fork is at the promotion, unless the shard was restored from a backup.
        long expected =
                Math.min(leader.appliedLsn(), leader.fork().orElseThrow().value());
        if (fork.doubt().isPresent()) {
            listener.note("the logs cannot be compared after entry " + fork.common() + " ("
                    + fork.doubt().get()
                    + "): all later entries are saved, and the successor may have those up to entry " + expected
                    + ", too");
        } else if (fork.common().value() < expected) {
            listener.note("the logs differ after entry " + fork.common()
                    + ", which is before the promotion, as when this shard was restored from a backup");
        }
    }

    private boolean logReaches(Lsn from) {
        try {
            admin.tail(shard, from, Duration.ZERO);
            return true;
        } catch (AdminException e) {
            if (e.kind() != AdminError.TRUNCATED) {
                throw e;
            }
            return false;
        }
    }

    private void writeEntries(OutputStream out) throws IOException {
        Lsn next = fork.common().next();
        while (next.value() <= leader.appliedLsn()) {
            LogSlice slice = admin.tail(shard, next, Duration.ZERO);
            if (slice.next().equals(next)) {
                throw new RejoinException(
                        Reason.UNAVAILABLE, "entry " + next + " cannot be read now; nothing was changed, so try again");
            }
            for (LogEntry entry : slice.entries()) {
                out.write(RejoinFile.lineOf(entry));
            }
            next = slice.next();
        }
    }

    /** Writes what {@code quorate salvage read} would. */
    private void writeState(OutputStream out, RejoinListener listener) throws IOException {
        listener.note(
                "the log does not reach back to where it diverged from the new primary's, so all keys of the shard are saved");
        ClusterSalvage salvage = new ClusterSalvage(NodeModules.calls(admin), listener::progress);
        SetAsideReplica copy = cluster.setAside(leader, "'quorate standby rejoin' copied it");
        try {
            salvage.read(leader.address(), copy, out);
        } finally {
            salvage.discard(copy); // The shard itself still has all of it.
        }
    }

    /** The policy is an entry of the shard's own log, and a standby has no entries of its own. */
    private List<String> tieringAdvice() {
        return objects.tiering().stream()
                .map(policy -> "shard " + shard + " kept its old log as "
                        + policy.form().redundancy() + ", with chunks of "
                        + policy.form().chunkBytes() + " bytes and " + policy.keepBytes()
                        + " bytes as copies; a standby cannot, so run 'quorate raid tier' once it is promoted")
                .toList();
    }
}
