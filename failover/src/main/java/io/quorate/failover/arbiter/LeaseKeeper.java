package io.quorate.failover.arbiter;

import io.quorate.failover.arbiter.ArbiterProtocol.Ballot;
import io.quorate.failover.arbiter.ArbiterProtocol.Voted;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.LeaseTiming;
import io.quorate.failover.arbiter.core.PrimaryBeat;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.Slot;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Renews the lease of a primary's replica from the arbiter and from the standby, independently, so that a silent site does not delay the
 * other. Followers hold leases too: they serve linearizable reads, and a new leader then needs no round trip to another site.
 */
final class LeaseKeeper implements GuardDuty {
    private final GuardedShard shard;
    private final GuardTerms terms;
    private final SiteLink arbiter;
    private final SiteLink standby;
    private final List<PacedTask> renewals;

    LeaseKeeper(GuardedShard shard, GuardTerms terms, AdminConnector connector) {
        this.shard = shard;
        this.terms = terms;
        this.arbiter = new SiteLink(terms.arbiter(), connector, ArbiterProtocol.POLL_TIMEOUT);
        this.standby = new SiteLink(terms.standby(), connector, ArbiterProtocol.POLL_TIMEOUT);
        this.renewals = List.of(
                renewal("arbiter", arbiter, ArbiterProtocol.RECORD_POLL),
                renewal("standby", standby, ArbiterProtocol.STANDBY_POLL));
        shard.fencing().cover(terms.guard(), this::leadsToStandby);
    }

    private boolean leadsToStandby(Slot slot) {
        ShipTarget target = ShipTarget.parse(slot.target());
        return slot.name().equals(terms.slot())
                || target.shard().orElse(shard.name()).equals(terms.standby().shard())
                        && !Collections.disjoint(
                                target.addresses(), terms.standby().addresses());
    }

    private PacedTask renewal(String site, SiteLink link, AdminOperation<Ballot, Voted> operation) {
        return new PacedTask(
                shard.name(), "the request for a lease from the " + site, () -> renew(site, link, operation));
    }

    @Override
    public void tick(Executor workers) {
        renewals.forEach(task -> task.startIfDue(workers, LeaseTiming.INTERVAL_NANOS));
    }

    private Optional<String> renew(String site, SiteLink link, AdminOperation<Ballot, Voted> operation) {
        Ballot ballot = Ballot.of(terms, link.site());
        Optional<PrimaryBeat> beat = heartbeat();
        long askedNanos = System.nanoTime();
        Voted answer = link.call(operation, beat.map(ballot::with).orElse(ballot));
        Vote vote = answer.vote();
        LeaseTiming.leaseEnd(vote, askedNanos).ifPresent(end -> shard.fencing().extendLease(terms.guard(), end));
        if (beat.isPresent() && vote.freesPrimary()) {
            shard.swap(terms.guard(), ShardGuard.ABSENT);
        }
        return vote.grantsLease()
                ? answer.problem().map(problem -> "at the " + site + ": " + problem)
                : Optional.of(ArbiterProtocol.describe(site, vote));
    }

    /**
     * A heartbeat says that a majority follows this leader, however long its present entry takes. A new leader that is still applying its
     * predecessors' entries cannot know whether the slot was paused, so it does not claim to ship.
     */
    private Optional<PrimaryBeat> heartbeat() {
        if (!shard.leads()) {
            return Optional.empty();
        }
        shard.confirmLeader();
        boolean ships = shard.becomesReady() && isShipping();
        return shard.terms()
                .filter(terms::equals)
                .map(unchanged ->
                        new PrimaryBeat(shard.replica().status().applied().value(), ships));
    }

    /** A primary with a fork has a successor already: another standby, or the shards of a split. */
    private boolean isShipping() {
        return shard.standing().fork().isEmpty()
                && shard.activeTarget(terms.slot())
                        .filter(target ->
                                target.addresses().equals(terms.standby().addresses()))
                        .filter(target -> target.shard()
                                .orElse(shard.name())
                                .equals(terms.standby().shard()))
                        .isPresent();
    }

    @Override
    public List<String> problems() {
        return renewals.stream().flatMap(task -> task.problem().stream()).toList();
    }

    @Override
    public void close() {
        arbiter.close();
        standby.close();
    }
}
