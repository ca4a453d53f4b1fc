package io.quorate.failover.arbiter;

import io.quorate.failover.arbiter.ArbiterProtocol.Ballot;
import io.quorate.failover.arbiter.ArbiterProtocol.Voted;
import io.quorate.failover.arbiter.core.ArbiterRecord;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.LeaseTiming;
import io.quorate.failover.arbiter.core.PrimaryBeat;
import io.quorate.failover.arbiter.core.TakeoverCore;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.node.ops.LossRecorder;
import io.quorate.statemachine.node.ops.VersionOperations;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the decisions of {@link TakeoverCore} on a standby's leader, for one guard and one epoch. */
final class TakeoverDriver implements GuardDuty {
    private static final Logger log = LoggerFactory.getLogger(TakeoverDriver.class);

    private final GuardedShard shard;
    private final UUID id;
    private final SiteLink arbiter;
    private final PacedTask task;
    private final LossRecorder losses;

    /** The loss that was recorded for a claim of this driver. Only its task uses it. */
    private volatile Optional<String> announced = Optional.empty();
    /** Guarded by this object's monitor, which is never held during a call. */
    private final TakeoverCore core;

    TakeoverDriver(GuardedShard shard, GuardTerms terms, AdminConnector connector, LossRecorder losses) {
        this.losses = losses;
        this.shard = shard;
        this.id = terms.id();
        this.arbiter = new SiteLink(terms.arbiter(), connector, ArbiterProtocol.POLL_TIMEOUT);
        this.core = new TakeoverCore(terms.promoteAfter());
        this.task = new PacedTask(shard.name(), "the poll of the arbiter", this::step);
    }

    @Override
    public void tick(Executor workers) {
        boolean promoting = shard.terms()
                .filter(terms -> terms.stage().vote() == Vote.CLAIMED)
                .isPresent();
        task.startIfDue(workers, promoting && task.problem().isEmpty() ? 0 : LeaseTiming.INTERVAL_NANOS);
    }

    private Optional<String> step() {
        try {
            return shard.confirmedTerms().filter(terms -> terms.id().equals(id)).flatMap(this::step);
        } catch (AdminException e) {
            synchronized (this) {
                core.pollFailed();
            }
            throw e;
        }
    }

    private Optional<String> step(GuardTerms terms) {
        if (terms.stage() == GuardStage.WATCHING) {
            return watch(terms);
        }
        if (terms.stage() == GuardStage.REVOKING && ask(rules -> rules.leasesHaveEnded(System.nanoTime()))) {
            shard.advance(terms, GuardStage.CLEARED);
            promote();
        } else if (terms.stage() == GuardStage.CLEARED) {
            promote();
        }
        return Optional.empty();
    }

    private Optional<String> watch(GuardTerms terms) {
        ArbiterRecord record = call(terms, ArbiterProtocol.RECORD_POLL, Ballot.of(terms, arbiter.site()));
        if (!ask(TakeoverCore::shouldClaim)) {
            withdrawUnlessClaimed(record.vote());
        }
        if (record.vote() == Vote.MISSING || record.beats() == 0) {
            return Optional.of(ArbiterProtocol.describe("arbiter", record.vote()));
        }
        Optional<String> obstacle = shard.unfitness()
                .or(shard.standing()::problem)
                .or(() -> ask(TakeoverCore::isShipping)
                        ? Optional.empty()
                        : Optional.of("the primary's slot '" + terms.slot() + "' no longer ships to it"));
        if (obstacle.isEmpty() && ask(TakeoverCore::shouldClaim)) {
            log.warn(
                    "[{}] the primary has been silent for {} ms; claiming the arbiter's vote",
                    shard.name(),
                    ask(TakeoverCore::silence).toMillis());
            PossibleLoss loss =
                    LossOps.ofPromotion(shard.replica(), ask(TakeoverCore::primaryLsn), System.currentTimeMillis());
            losses.record(loss);
            announced = Optional.of(loss.id());
            withdrawUnlessClaimed(claim(terms, record.beats()));
        }
        return obstacle.map(why -> "the standby will not promote itself: " + why);
    }

    /** A claim fails if the primary has sent another heartbeat, and then nothing is promoted. */
    private void withdrawUnlessClaimed(Vote vote) {
        if (vote != Vote.CLAIMED) {
            announced.ifPresent(losses::withdraw);
            announced = Optional.empty();
        }
    }

    /** Claims the arbiter's vote unless it has had more heartbeats, and returns that vote. */
    Vote claim(GuardTerms terms, long seenBeats) {
        ShardId store = arbiter.site().shard();
        Ballot claim = new Ballot(terms.id(), Optional.empty(), Optional.empty(), Optional.of(seenBeats), store);
        return call(terms, ArbiterProtocol.RECORD_CLAIM, claim).vote();
    }

    private ArbiterRecord call(GuardTerms terms, AdminOperation<Ballot, Voted> operation, Ballot arguments) {
        ArbiterRecord record =
                ArbiterRecord.decode(arbiter.call(operation, arguments).record());
        shard.advance(terms, ask(rules -> rules.observed(record, System.nanoTime())));
        return record;
    }

    private void promote() {
        CompletableFuture<AppendOutcome> outcome =
                shard.replica().shipping().promote(false, ArbiterProtocol.CHANGE_TIMEOUT);
        long last = VersionOperations.committed(ArbiterProtocol.await(outcome), "the standby was promoted") - 1;
        log.warn(
                "[{}] PROMOTED with the arbiter's vote; the old primary is fenced. This shard has its entries up to {}, and at least {} later"
                        + " ones are lost. The shard now has no standby and no arbiter",
                shard.name(),
                last,
                Math.max(0, ask(TakeoverCore::primaryLsn) - last));
    }

    synchronized void heard(PrimaryBeat beat) {
        core.heard(beat, System.nanoTime());
    }

    synchronized <T> T ask(Function<TakeoverCore, T> question) {
        return question.apply(core);
    }

    @Override
    public List<String> problems() {
        return task.problem().stream().toList();
    }

    @Override
    public void close() {
        arbiter.close();
    }
}
