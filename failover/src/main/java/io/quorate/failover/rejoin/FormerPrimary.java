package io.quorate.failover.rejoin;

import io.quorate.failover.rejoin.RejoinException.Reason;
import io.quorate.failover.salvage.ClusterSalvage;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.host.LogFork;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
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

/** The part of a rejoin that precedes the removal. It needs the caller's file, and leaves the shard as it is. Blocking. */
final class FormerPrimary {
    private final ClusterAdmin admin;
    private final ShardId shard;
    private final RejoinListener listener;
    private final ReplicaStatus leader;
    private final LogFork fork;
    private final Listing objects;

    /** @throws RejoinException unless the shard is a former primary that needs a rejoin */
    FormerPrimary(ClusterAdmin admin, ShardId shard, boolean dropFiles, RejoinListener listener) {
        this.admin = admin;
        this.shard = shard;
        this.listener = listener;
        this.leader = admin.typed().leader(shard);
        if (!leader.isStandby() || leader.fork().isEmpty()) {
            throw new RejoinException(
                    Reason.REFUSED,
                    "no standby took the place of shard " + shard + " as far as it knows; it is "
                            + (leader.isStandby()
                                    ? "a standby: attach it to its primary"
                                    : "a primary. If its standby was promoted, and the two have not reached each other,"
                                            + " first run 'quorate standby attach " + shard
                                            + " ADDRESS --name successor' here"));
        }
        this.fork = admin.findFork(shard);
        String group = leader.descriptor().orElseThrow().groupId().toString();
        this.objects = NodeModules.calls(admin)
                .onLeader(LogOps.OBJECTS, new LogOps.ObjectQuery(shard, group, Optional.empty(), true))
                .listing();
        if (filesToDrop(dropFiles).isEmpty()
                && leader.appliedLsn() <= fork.common().value()) {
            throw new RejoinException(
                    Reason.REFUSED,
                    "shard " + shard + " has nothing that its successor lacks: attach it there, and it follows");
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

    /**
     * Saves what only this shard has, and returns the plan with which it may be removed.
     *
     * @param declared reads the voters that the shard should have, which may change while the file is written
     */
    RejoinPlan save(RejoinFile file, Supplier<DeclaredVoters> declared) {
        explainFork();
        listener.confirm();
        boolean inLog = logReaches(fork.common().next());
        long lines = file.save(inLog ? this::writeEntries : this::writeState, !inLog);
        RejoinPlan.Saved saved = new RejoinPlan.Saved(
                file.path().toAbsolutePath().toString(),
                fork.common().value(),
                fork.doubt().isEmpty(),
                !inLog,
                lines);
        listener.progress(saved.describe() + " saved to " + file.path());
        if (inLog && fork.successorRemoved()) {
            // The file has only the entries after the fork, and a removed successor no longer has those before it.
            SetAsideReplica copy = copy("it rejoined a successor that had been removed");
            listener.note("the successor was removed, so the whole shard is kept; see 'quorate salvage read "
                    + copy.id() + "'");
        }
        List<String> advice = tieringAdvice();
        new EndingProtection(admin, listener::note).announce(shard);
        DeclaredVoters places = declared.get();
        ReplicaStatus last = requireUnchanged(file);
        return new RejoinPlan(
                last.descriptor().orElseThrow().withPeers(last.peers()),
                Math.max(places.count(), DeclaredVoters.among(last.peers())),
                places.vacancies(),
                saved,
                advice);
    }

    private void explainFork() {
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
            if (!e.error().equals("TRUNCATED")) {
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
    private void writeState(OutputStream out) throws IOException {
        listener.note("the log does not reach back to the fork, so all keys of the shard are saved");
        ClusterSalvage salvage = new ClusterSalvage(NodeModules.calls(admin), listener::progress);
        SetAsideReplica copy = copy("'quorate standby rejoin' copied it");
        try {
            if (copy.lastLsn() < leader.appliedLsn()) {
                throw new IOException("the leader's copy ends at entry " + copy.lastLsn() + " of " + leader.appliedLsn()
                        + "; run 'quorate snapshot take' first");
            }
            salvage.read(leader.address(), copy, out);
        } finally {
            salvage.discard(copy); // The shard itself still has all of it.
        }
    }

    private SetAsideReplica copy(String reason) {
        SalvageOperations.Copy request = new SalvageOperations.Copy(shard, reason);
        return NodeModules.calls(admin)
                .call(leader.address(), SalvageOperations.COPY, request, AdminProtocol.MOST_TIMEOUT);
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

    /** The shard may have been promoted or recreated while the operator was asked, or while its entries were saved. */
    private ReplicaStatus requireUnchanged(RejoinFile file) {
        ReplicaStatus now = admin.typed().leader(shard);
        if (now.catchingUp()) {
            throw new RejoinException(
                    Reason.UNAVAILABLE,
                    "the leader of shard " + shard + " cannot apply its log: "
                            + now.problem().orElse("") + "; nothing was changed");
        }
        if (!now.generation().equals(leader.generation())) {
            throw new RejoinException(
                    Reason.REFUSED,
                    "shard " + shard + " was recreated or recovered while " + file.path()
                            + " was written; nothing was changed");
        }
        // A fenced shard still logs control entries, but only a new timeline can bring it a write.
        boolean stayedFenced = now.fork().isPresent()
                && now.history().isPresent()
                && now.history().equals(leader.history());
        if (!now.isStandby() || now.appliedLsn() > leader.appliedLsn() && !stayedFenced) {
            throw new RejoinException(
                    Reason.REFUSED,
                    "shard " + shard + " took entries while " + file.path() + " was written; nothing was changed");
        }
        return now;
    }
}
