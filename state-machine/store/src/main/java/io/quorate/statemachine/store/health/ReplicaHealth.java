package io.quorate.statemachine.store.health;

import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.statemachine.store.replica.EntryHeldException;
import io.quorate.statemachine.store.replica.SkippedEntryAppliedException;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReplicaProblem;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What is wrong with a replica, if anything; and where it is parked. Thread-safe. */
public final class ReplicaHealth {
    private static final long LOOK_AGAIN_MILLIS = 100;

    private static final String WARNING = "warning: ";

    private final String engine;
    /** Empty where the replica has no descriptor yet. */
    private final Optional<ShardId> shard;

    private final Activity activity = new Activity();
    private volatile Optional<ReplicaProblem> warning = Optional.empty();
    private volatile LogDemand logDemand = new LogDemand() {};

    private String parked;
    private Optional<Throwable> haltCause = Optional.empty();
    /** Where it is parked, if it is so since the application failed, or that entry is held. */
    private Optional<HaltedEntry> poison = Optional.empty();

    /** Its state is another than that of the others. */
    private boolean diverged;

    private String logFailure;
    private boolean divisionClosed;
    /** Why this process must not take part, if so. */
    private Optional<ReplicaProblem> refusal = Optional.empty();
    /** Log or apply stand still; unlike a failure that may pass. */
    private Optional<ProgressWatch.Finding> standstill = Optional.empty();

    private boolean ranOutOfSpace;
    /** The log failed otherwise than for lack of room: what is on the disk nobody knows, whatever else happens. */
    private boolean logBroken;

    private boolean closing;

    /** Of a replica that Raft replicates. */
    public ReplicaHealth() {
        this(Consensus.RAFT);
    }

    public ReplicaHealth(Consensus consensus) {
        this(consensus, Optional.empty());
    }

    public ReplicaHealth(Consensus consensus, Optional<ShardId> shard) {
        this.shard = shard;
        this.engine = consensus.engine().substring(0, 1).toUpperCase(Locale.ROOT)
                + consensus.engine().substring(1);
    }

    /** Returns the engine's name as messages spell it. */
    public String engine() {
        return engine;
    }

    public synchronized void park(Lsn applied, long index, Throwable cause) {
        activity.note();
        if (cause instanceof ApplyFailedException failed) {
            poison = Optional.of(
                    new HaltedEntry(failed.lsn(), index, failed.checksum(), false, String.valueOf(failed.getCause())));
        } else if (cause instanceof EntryHeldException held) {
            poison = Optional.of(new HaltedEntry(held.lsn(), index, held.checksum(), true, "held"));
        }
        haltCause = Optional.of(cause);
        if (cause instanceof OutcomeDiffersException) {
            parked = cause.getMessage()
                    + ". Restart it with the build that answered, or see 'quorate shards reconcile --help'";
            return;
        }
        ranOutOfSpace |= OutOfSpace.isCauseOf(cause);
        diverged |= cause instanceof SkippedEntryAppliedException;
        parked = diverged
                ? cause.getMessage()
                : "cannot apply the entry at index " + index + ", behind lsn " + applied + ": "
                        + marked(cause.toString());
        if (cause instanceof ApplyFailedException) {
            parked += ". If every replica fails at it and no fix is possible, see 'quorate shards skip --help'";
        }
    }

    /** An exception of the application or of its store may quote rows. */
    private String marked(String text) {
        return shard.map(id -> StoredText.of(id, text)).orElseGet(() -> StoredText.ofAnyShard(text));
    }

    /** True if its state is another than that of the others: nothing but a snapshot or rebuilding it from them mends that. */
    public synchronized boolean isDiverged() {
        return diverged;
    }

    public synchronized Optional<HaltedEntry> poison() {
        return poison;
    }

    /** Returns the latest reason for which the replica is halted. */
    public synchronized Optional<Throwable> haltCause() {
        return haltCause;
    }

    public synchronized boolean isParked() {
        return parked != null;
    }

    /**
     * Holds the caller while the replica is parked; true if it must not apply the entry that it came with: the replica is closing, or
     * a received snapshot takes the place of all up to that entry.
     *
     * @param letGo whether there is such a snapshot, or the group is being closed by someone else; asked again and again
     */
    public synchronized boolean awaitUnparked(BooleanSupplier letGo) {
        while (parked != null && !closing && !letGo.getAsBoolean()) {
            try {
                wait(LOOK_AGAIN_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return true;
            }
        }
        return parked != null;
    }

    /** The state was replaced by one beyond the entry that could not be applied; false if the replica was not parked. */
    public synchronized boolean unpark() {
        boolean was = parked != null;
        parked = null;
        haltCause = Optional.empty();
        poison = Optional.empty();
        diverged = false;
        notifyAll();
        return was;
    }

    /** True for the first failure: Ratis tells of each further entry, too, and says of those only that one failed before. */
    public synchronized boolean logFailed(Throwable cause) {
        activity.note();
        boolean first = logFailure == null;
        boolean full = OutOfSpace.isCauseOf(cause);
        boolean told = !first && (full || logBroken);
        ranOutOfSpace |= full;
        logBroken |= !full;
        if (told) {
            return false;
        }
        logFailure = "the " + engine + " log cannot be written: " + cause
                + (full
                        ? "; make room on the disk, and the shard then reopens by itself"
                        : "; check the disk, then restart the node");
        return first;
    }

    /** True if it stopped for lack of room on its disk and nothing else: once there is room, its group may be opened anew. */
    public synchronized boolean ranOutOfSpace() {
        return ranOutOfSpace && !logBroken && !closing && refusal.isEmpty();
    }

    /** Returns true if the log failed for another reason than a full disk. Reopening it could count entries that never reached the disk. */
    public synchronized boolean isLogBroken() {
        return logBroken;
    }

    /** Returns false if the log has failed, or if the state is damaged, disputed or not this process's to write. */
    public synchronized boolean trustsItsFiles() {
        return !logBroken && !diverged && refusal.isEmpty();
    }

    /** Returns true if the replica has halted or failed. It then stands still for that reason, and nothing hangs. */
    public synchronized boolean hasStopped() {
        return parked != null || refusal.isPresent() || logFailure != null;
    }

    /** What stands still now, if anything; returns what did before. */
    public synchronized Optional<ProgressWatch.Finding> standsStill(Optional<ProgressWatch.Finding> now) {
        Optional<ProgressWatch.Finding> before = standstill;
        standstill = now;
        return before;
    }

    /** This process must not take part, ever. */
    public void refuse(String why) {
        refuse(ReplicaProblem.failed(why));
    }

    /** Stops the replica permanently, for a problem of any kind. */
    public synchronized void refuse(ReplicaProblem why) {
        activity.note();
        refusal = Optional.of(why);
    }

    /** Returns true if a full disk is all that ails the store. Its group is then reopened once there is room. */
    public synchronized boolean storeRanOutOfSpace(Throwable failure) {
        activity.note();
        boolean full = OutOfSpace.isCauseOf(failure);
        ranOutOfSpace |= full;
        return full;
    }

    /** Stops a replica whose store does not open, and returns true if nothing else forbids reopening its group. */
    public synchronized boolean storeFailed(String why) {
        boolean mayReopen = !logBroken && !closing && refusal.isEmpty();
        refuse(refusal.orElse(ReplicaProblem.failed(marked(why))));
        return mayReopen;
    }

    /** Returns the replica's activity. Each new problem counts as an event. */
    public Activity activity() {
        return activity;
    }

    /** Sets what the replica needs of its log, before the engine opens it. */
    public void setLogDemand(LogDemand demand) {
        logDemand = demand;
    }

    public LogDemand logDemand() {
        return logDemand;
    }

    public synchronized void divisionClosed() {
        activity.note();
        divisionClosed = true;
    }

    public synchronized boolean isClosing() {
        return closing;
    }

    /** Lets go whoever is held, so that the replica can close. */
    public synchronized void close() {
        activity.note();
        closing = true;
        notifyAll();
    }

    /** Empty if all is well. */
    public synchronized Optional<String> problem() {
        if (refusal.isPresent()) {
            return refusal.map(ReplicaProblem::text);
        }
        if (parked != null) {
            return Optional.of(parked);
        }
        if (logFailure != null) {
            return Optional.of(logFailure);
        }
        if (standstill.isPresent()) {
            return standstill.map(ProgressWatch.Finding::message);
        }
        return divisionClosed && !closing ? Optional.of("its Raft division is closed") : Optional.empty();
    }

    /** Returns {@link #problem} with its kind. */
    public synchronized Optional<ReplicaProblem> failure() {
        return refusal.or(() -> problem().map(ReplicaProblem::failed));
    }

    /** Sets or clears a problem that needs an operator, but does not keep this replica from serving. */
    public void notice(Optional<ReplicaProblem> problem) {
        activity.note();
        warning = problem.map(its -> new ReplicaProblem(its.kind(), WARNING + its.text()));
    }

    public Optional<String> warning() {
        return warning.map(ReplicaProblem::text);
    }

    /** Returns {@link #warning} with its kind. */
    public Optional<ReplicaProblem> noticed() {
        return warning;
    }
}
