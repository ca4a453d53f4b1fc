package io.quorate.failover.arbiter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.FollowedLog.Standing;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;

/** What a standby's leader answers to its primary and to an operator. Blocking. */
record StandbyRequests(GuardDuties duties, Optional<TlsFiles> tls) {
    JsonNode poll(GuardedShard shard, JsonNode arguments) {
        Optional<GuardTerms> known = termsOf(shard, ArbiterProtocol.id(arguments));
        ObjectNode answer =
                ArbiterProtocol.answer(known.map(terms -> terms.stage().vote()).orElse(Vote.MISSING));
        known.filter(terms -> terms.stage() == GuardStage.WATCHING).ifPresent(terms -> {
            duties.driver(shard, terms)
                    .ifPresent(driver -> ArbiterProtocol.beat(arguments).ifPresent(driver::heard));
            duties.problems(shard, terms).stream().findFirst().ifPresent(problem -> answer.put("problem", problem));
        });
        return answer;
    }

    /** Votes against a promotion unless one has begun, and returns the vote. */
    Vote release(GuardedShard shard, UUID id) {
        Optional<GuardTerms> terms = termsOf(shard, id);
        if (terms.isEmpty()) {
            return Vote.MISSING;
        }
        GuardStage next = terms.get().stage().release();
        shard.advance(terms.get(), next);
        return next.vote();
    }

    private static Optional<GuardTerms> termsOf(GuardedShard shard, UUID id) {
        return shard.confirmedTerms().filter(terms -> terms.id().equals(id));
    }

    /** Takes a new guard in place of any undecided one, after checking that this site reaches the arbiter. */
    JsonNode guard(GuardedShard shard, JsonNode arguments) {
        Optional<GuardTerms> present = shard.confirmedTerms();
        Standing standing = shard.standing();
        if (!standing.standby()
                || present.filter(terms -> terms.stage().vote() == Vote.CLAIMED).isPresent()) {
            throw ArbiterProtocol.refused("shard " + shard.name() + " is not a standby, or is being promoted");
        }
        if (standing.copying()
                || !ArbiterProtocol.base64(standing.history().encode())
                        .equals(arguments.path("history").asText())
                || shard.replica().status().versions().featureLevel() < VersionSupport.FAILOVER) {
            throw new AdminException(
                    "BEHIND",
                    "shard " + shard.name() + " has not caught up with this primary; see 'quorate standby list'");
        }
        if (arguments.has("terms")) {
            GuardTerms terms = GuardTerms.decode(Bytes.wrap(
                    Base64.getDecoder().decode(arguments.path("terms").asText())));
            SiteLink.at(
                    "arbiter",
                    () -> SiteLink.callOnce(
                            terms.arbiter(), tls, ArbiterProtocol.RECORD_POLL, ArbiterProtocol.about(terms)));
            shard.swap(
                    present.map(GuardTerms::guard).orElseGet(shard::guardWithoutTerms),
                    terms.at(GuardStage.WATCHING).guard());
        }
        return ClusterCalls.none();
    }

    /** Begins a promotion whatever the heartbeats say. The driver completes it. */
    JsonNode takeOver(GuardedShard shard) {
        shard.confirmedTerms()
                .filter(terms -> terms.stage() == GuardStage.WATCHING)
                .ifPresent(terms -> {
                    TakeoverDriver driver = duties.driver(shard, terms)
                            .orElseThrow(() -> new AdminException("NOT_LEADER", "this replica only begins to lead"));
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
                                "INDETERMINATE", "the arbiter's vote is not known: " + e.getMessage() + advice, e);
                    }
                    if (vote != Vote.CLAIMED) {
                        throw ArbiterProtocol.refused(ArbiterProtocol.describe("arbiter", vote) + advice);
                    }
                });
        return ClusterCalls.none();
    }
}
