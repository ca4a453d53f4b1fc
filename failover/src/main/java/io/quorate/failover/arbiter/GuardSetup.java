package io.quorate.failover.arbiter;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.failover.arbiter.ArbiterProtocol.Ballot;
import io.quorate.failover.arbiter.ArbiterProtocol.Guard;
import io.quorate.failover.arbiter.ArbiterProtocol.Voted;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.RemoteShard;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.ShardGuard;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets and removes an arbiter, on the primary's leader. Each step leaves a safe state, so a command may be interrupted and repeated. */
final class GuardSetup {
    private static final Logger log = LoggerFactory.getLogger(GuardSetup.class);

    private final ClusterId cluster;
    private final AdminConnector connector;

    GuardSetup(ClusterId cluster, AdminConnector connector) {
        this.cluster = cluster;
        this.connector = connector;
    }

    /** The primary takes its guard last, when both other sites can grant leases. No claim succeeds before its first heartbeat. */
    synchronized Empty set(GuardedShard shard, ArbiterCalls.Setup request) {
        Optional<GuardTerms> present = shard.confirmedTerms();
        GuardTerms terms = newTerms(shard, request);
        Bytes history = shard.standing().history().encode();
        ShardId standby = terms.standby().shard();
        call("standby", terms.standby(), ArbiterProtocol.STANDBY_GUARD, new Guard(history, Optional.empty(), standby));
        call("arbiter", terms.arbiter(), ArbiterProtocol.RECORD_CREATE, Ballot.of(terms, terms.arbiter()));
        present.ifPresent(old -> remove(shard, old, false));
        try {
            call(
                    "standby",
                    terms.standby(),
                    ArbiterProtocol.STANDBY_GUARD,
                    new Guard(history, Optional.of(terms.guard().terms()), standby));
        } catch (AdminException e) {
            release(terms);
            throw new AdminException(e.error(), e.getMessage() + "; shard " + shard.name() + " has no arbiter now", e);
        }
        shard.swap(ShardGuard.ABSENT, terms.guard());
        return EMPTY;
    }

    private GuardTerms newTerms(GuardedShard shard, ArbiterCalls.Setup request) {
        String slot = request.slot();
        ShipTarget target = checkedTarget(shard, slot);
        List<String> addresses = request.addresses();
        ShardId name = request.arbiterShard();
        RemoteShard arbiter = SiteLink.at("arbiter", () -> SiteLink.locate(addresses, name, connector));
        RemoteShard standby = SiteLink.at(
                "standby",
                () -> SiteLink.locate(target.addresses(), target.shard().orElse(shard.name()), connector));
        if (arbiter.cluster().equals(cluster) || arbiter.cluster().equals(standby.cluster())) {
            throw ArbiterProtocol.refused("the arbiter must be in a third cluster, but " + String.join(",", addresses)
                    + " is that of the " + (arbiter.cluster().equals(cluster) ? "primary" : "standby"));
        }
        Duration promoteAfter = Duration.ofMillis(request.promoteAfterMillis());
        return new GuardTerms(UUID.randomUUID(), GuardStage.PRIMARY, promoteAfter, slot, arbiter, standby);
    }

    private static ShipTarget checkedTarget(GuardedShard shard, String slot) {
        if (shard.name().equals(MetadataShard.ID)) {
            throw ArbiterProtocol.refused("the metadata shard cannot have an arbiter");
        }
        if (shard.standing().standby()) {
            throw ArbiterProtocol.refused(
                    "shard " + shard.name() + " is a standby; set the arbiter in its primary's cluster");
        }
        int level = shard.replica().status().versions().featureLevel();
        if (level < VersionSupport.FAILOVER) {
            throw ArbiterProtocol.refused("shard " + shard.name() + " is at feature level " + level
                    + ", and an arbiter needs " + VersionSupport.FAILOVER + "; raise it with 'quorate shards upgrade'");
        }
        ShipTarget target = shard.activeTarget(slot)
                .orElseThrow(() -> ArbiterProtocol.refused("shard " + shard.name() + " has no active standby named '"
                        + slot + "'; see 'quorate standby list'"));
        if (target.addresses().stream().anyMatch(address -> address.contains("://"))) {
            throw ArbiterProtocol.refused(
                    "standby '" + slot + "' is attached over HTTP, and leases need the nodes' gRPC ports");
        }
        return target;
    }

    /** Drops the primary's guard once either other site has ruled a promotion out. */
    void remove(GuardedShard shard, GuardTerms terms, boolean force) {
        release(terms).ifPresent(why -> {
            if (!force) {
                throw ArbiterProtocol.refused(
                        "the standby of shard " + shard.name() + " may have been promoted (" + why
                                + "). If it certainly takes no writes and never will, run 'quorate standby arbiter remove --force'");
            }
            log.warn("[{}] the arbiter is removed by force: {}", shard.name(), why);
        });
        shard.swap(terms.guard(), ShardGuard.ABSENT);
    }

    /** Asks both sites to release their votes, and returns the reasons if neither did. */
    private Optional<String> release(GuardTerms terms) {
        Optional<String> standby = release("standby", terms.standby(), ArbiterProtocol.STANDBY_RELEASE, terms);
        Optional<String> arbiter = release("arbiter", terms.arbiter(), ArbiterProtocol.RECORD_RELEASE, terms);
        return standby.flatMap(first -> arbiter.map(second -> first + "; " + second));
    }

    private Optional<String> release(
            String name, RemoteShard site, AdminOperation<Ballot, Voted> operation, GuardTerms terms) {
        try {
            Vote vote = call(name, site, operation, Ballot.of(terms, site)).vote();
            return vote.freesPrimary() ? Optional.empty() : Optional.of(ArbiterProtocol.describe(name, vote));
        } catch (AdminException e) {
            return Optional.of(e.getMessage());
        }
    }

    private <Q, R> R call(String name, RemoteShard site, AdminOperation<Q, R> operation, Q arguments) {
        return SiteLink.at(name, () -> SiteLink.callOnce(site, connector, operation, arguments));
    }
}
