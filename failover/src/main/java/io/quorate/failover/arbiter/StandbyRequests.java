package io.quorate.failover.arbiter;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.failover.arbiter.ArbiterProtocol.Ballot;
import io.quorate.failover.arbiter.ArbiterProtocol.Guard;
import io.quorate.failover.arbiter.ArbiterProtocol.Voted;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.FollowedLog.Standing;
import java.util.Optional;
import java.util.UUID;

/** What a standby's leader answers to its primary and to an operator. Blocking. */
record StandbyRequests(GuardDuties duties, AdminConnector connector) {
    Voted poll(GuardedShard shard, Ballot request) {
        Optional<GuardTerms> known =
                shard.termsInForce().filter(terms -> terms.id().equals(request.id()));
        Optional<GuardTerms> watching = known.filter(terms -> terms.stage() == GuardStage.WATCHING);
        watching.flatMap(terms -> duties.driver(shard, terms))
                .ifPresent(driver -> request.beat().ifPresent(driver::heard));
        Optional<String> problem =
                watching.flatMap(terms -> duties.problems(shard, terms).stream().findFirst());
        return new Voted(known.map(terms -> terms.stage().vote()).orElse(Vote.MISSING), "", problem);
    }

    /** Votes against a promotion unless one has begun, and returns the vote. */
    Vote release(GuardedShard shard, UUID id) {
        Optional<GuardTerms> terms =
                shard.confirmedTerms().filter(known -> known.id().equals(id));
        if (terms.isEmpty()) {
            return Vote.MISSING;
        }
        GuardStage next = terms.get().stage().release();
        shard.advance(terms.get(), next);
        return next.vote();
    }

    /** Takes a new guard in place of any undecided one, after checking that this site reaches the arbiter. */
    Empty guard(GuardedShard shard, Guard request) {
        Optional<GuardTerms> present = shard.confirmedTerms();
        Standing standing = shard.standing();
        if (!standing.standby()
                || present.filter(terms -> terms.stage().vote() == Vote.CLAIMED).isPresent()) {
            throw ArbiterProtocol.refused("shard " + shard.name() + " is not a standby, or is being promoted");
        }
        if (standing.copying()
                || !standing.history().encode().equals(request.history())
                || shard.replica().status().versions().featureLevel() < VersionSupport.FAILOVER) {
            throw new AdminException(
                    AdminError.BEHIND,
                    "shard " + shard.name() + " has not caught up with this primary; see 'quorate standby list'");
        }
        if (request.terms().isPresent()) {
            GuardTerms terms = GuardTerms.decode(request.terms().get());
            SiteLink.at(
                    "arbiter",
                    () -> SiteLink.callOnce(
                            terms.arbiter(),
                            connector,
                            ArbiterProtocol.RECORD_POLL,
                            Ballot.of(terms, terms.arbiter())));
            shard.swap(
                    present.map(GuardTerms::guard).orElseGet(shard::guardWithoutTerms),
                    terms.at(GuardStage.WATCHING).guard());
        }
        return EMPTY;
    }

    /** Begins a promotion whatever the heartbeats say. The driver completes it. */
    Empty takeOver(GuardedShard shard) {
        shard.confirmedTerms()
                .filter(terms -> terms.stage() == GuardStage.WATCHING)
                .ifPresent(terms -> {
                    TakeoverDriver driver = duties.driver(shard, terms)
                            .orElseThrow(() ->
                                    new AdminException(AdminError.NOT_LEADER, "this replica only begins to lead"));
                    shard.unfitness().ifPresent(why -> {
                        throw ArbiterProtocol.refused("standby " + shard.name() + " cannot be promoted: " + why);
                    });
                    String advice =
                            ". To promote without the arbiter, make sure that the primary is down or demoted, and first run"
                                    + " 'quorate standby arbiter remove' here";
                    Vote vote;
                    try {
                        vote = driver.claim(terms, Long.MAX_VALUE);
                    } catch (AdminException e) {
                        throw new AdminException(
                                AdminError.INDETERMINATE,
                                "the arbiter's vote is not known: " + e.getMessage() + advice,
                                e);
                    }
                    if (vote != Vote.CLAIMED) {
                        throw ArbiterProtocol.refused(ArbiterProtocol.describe("arbiter", vote) + advice);
                    }
                });
        return EMPTY;
    }
}
