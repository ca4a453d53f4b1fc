package io.quorate.statemachine.raft.election;

import io.quorate.topology.ShardId;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a replica leads and campaigns: not while it is parked. What is asked of Ratis goes in the order of the calls, one thing after
 * the other. Thread-safe.
 *
 * <p>A pause leaves a trap behind: the election timeout ends a follower's role all the same ({@code RaftServerImpl.changeToCandidate},
 * 3.3.1), no election begins, and none does after the pause, since only a follower's timeout begins one. Unless another replica comes
 * to lead, such a candidate waits for ever; it is opened anew.
 */
public final class Candidacy {
    /** What Ratis does about the elections of a group; futures fail with what it says. */
    public interface Elections {
        CompletableFuture<?> pause();

        CompletableFuture<?> resume();

        /** If it leads. */
        void stepDown();

        boolean isCandidate();
    }

    private static final Logger log = LoggerFactory.getLogger(Candidacy.class);

    private static final int CHECKS_UNTIL_STUCK = 3;

    private final ShardId shard;
    private final Elections elections;
    private final Supplier<CompletableFuture<?>> handOn;
    private final Executor worker;
    private final Executor anElectionLater;
    private final Runnable reopen;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    private boolean abdicated;
    private int checksWithoutElection;
    private boolean reported;

    /**
     * @param handOn completes once the voters have the log of this replica, if it leads, or have had their time
     * @param worker where Ratis is asked: not where its own threads tell of something
     * @param anElectionLater runs what it is given after the longest election timeout
     * @param reopen has the group opened anew
     */
    public Candidacy(
            ShardId shard,
            Elections elections,
            Supplier<CompletableFuture<?>> handOn,
            Executor worker,
            Executor anElectionLater,
            Runnable reopen) {
        this.shard = shard;
        this.elections = elections;
        this.handOn = handOn;
        this.worker = worker;
        this.anElectionLater = anElectionLater;
        this.reopen = reopen;
    }

    /**
     * Campaigns no more, and steps down if it leads. Until {@link #campaignAgain} or until the group is opened again. First it hands its
     * log on: all who have the last entries may park, too, and would vote for nobody who lacks them.
     */
    public synchronized void abdicate() {
        abdicated = true;
        last = last.thenComposeAsync(before -> elections.pause(), worker)
                .exceptionally(failure -> {
                    log.warn("[{}] cannot be kept from campaigning", shard, failure);
                    return null;
                })
                .thenCompose(paused -> handOn.get())
                .handle((handedOn, failure) -> {
                    if (failure != null) {
                        log.warn("[{}] steps down without having handed its log on: {}", shard, failure.toString());
                    }
                    elections.stepDown();
                    return null;
                });
    }

    /** Undoes {@link #abdicate}. */
    public synchronized void campaignAgain() {
        abdicated = false;
        last = last.thenComposeAsync(before -> elections.resume(), worker).handle((done, failure) -> {
            if (failure != null) {
                log.warn("[{}] cannot campaign again until a restart", shard, failure);
            } else if (elections.isCandidate()) {
                anElectionLater.execute(this::reopenIfStillCandidate);
            }
            return null;
        });
    }

    /**
     * Reopens a candidate whose election has ended with an exception, as when its vote cannot be stored on a full disk. Ratis begins no
     * further one ({@code LeaderElection.runImpl}, 3.3.1). Call this about once a second.
     *
     * @param slowdown of this node
     */
    public synchronized void check(BooleanSupplier electionRuns, Slowdown slowdown) {
        boolean stuck = !abdicated && elections.isCandidate() && !electionRuns.getAsBoolean();
        checksWithoutElection = stuck ? checksWithoutElection + 1 : 0;
        reported &= stuck;
        if (!reported && checksWithoutElection >= Timeout.STUCK_CANDIDATE.of(CHECKS_UNTIL_STUCK, slowdown)) {
            reported = true;
            log.warn(
                    "[{}] the replica is stuck as a candidate after a failed election; reopening the Raft group",
                    shard);
            reopen.run();
        }
    }

    private void reopenIfStillCandidate() {
        if (elections.isCandidate()) {
            log.warn(
                    "[{}] replica is stuck as a candidate after elections were paused; reopening the Raft group",
                    shard);
            reopen.run();
        }
    }
}
