package io.quorate.failover.arbiter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.RemoteShard;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.ShardGuard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets and removes an arbiter, on the primary's leader. Each step leaves a safe state, so a command may be interrupted and repeated. */
final class GuardSetup {
    private static final Logger log = LoggerFactory.getLogger(GuardSetup.class);

    private final ClusterId cluster;
    private final Optional<TlsFiles> tls;

    GuardSetup(ClusterId cluster, Optional<TlsFiles> tls) {
        this.cluster = cluster;
        this.tls = tls;
    }

    /** The primary takes its guard last, when both other sites can grant leases. No claim succeeds before its first heartbeat. */
    synchronized JsonNode set(GuardedShard shard, JsonNode arguments) {
        Optional<GuardTerms> present = shard.confirmedTerms();
        GuardTerms terms = newTerms(shard, arguments);
        ObjectNode request = ClusterCalls.none()
                .put(
                        "history",
                        ArbiterProtocol.base64(shard.standing().history().encode()));
        call("standby", terms.standby(), ArbiterProtocol.STANDBY_GUARD, request);
        call("arbiter", terms.arbiter(), ArbiterProtocol.RECORD_CREATE, ArbiterProtocol.about(terms));
        present.ifPresent(old -> remove(shard, old, false));
        try {
            call(
                    "standby",
                    terms.standby(),
                    ArbiterProtocol.STANDBY_GUARD,
                    request.put("terms", ArbiterProtocol.base64(terms.guard().terms())));
        } catch (AdminException e) {
            release(terms);
            throw new AdminException(e.error(), e.getMessage() + "; shard " + shard.name() + " has no arbiter now", e);
        }
        shard.swap(ShardGuard.ABSENT, terms.guard());
        return ClusterCalls.none();
    }

    private GuardTerms newTerms(GuardedShard shard, JsonNode arguments) {
        String slot = DescriptorJson.text(arguments, "slot");
        ShipTarget target = checkedTarget(shard, slot);
        List<String> addresses = new ArrayList<>();
        arguments.path("addresses").forEach(address -> addresses.add(address.asText()));
        ShardId name = new ShardId(DescriptorJson.text(arguments, "arbiterShard"));
        RemoteShard arbiter = SiteLink.at("arbiter", () -> SiteLink.locate(addresses, name, tls));
        RemoteShard standby = SiteLink.at(
                "standby",
                () -> SiteLink.locate(target.addresses(), target.shard().orElse(shard.name()), tls));
        if (arbiter.cluster().equals(cluster) || arbiter.cluster().equals(standby.cluster())) {
            throw ArbiterProtocol.refused("the arbiter must be in a third cluster, but " + String.join(",", addresses)
                    + " is that of the " + (arbiter.cluster().equals(cluster) ? "primary" : "standby"));
        }
        Duration promoteAfter =
                Duration.ofMillis(arguments.path("promoteAfterMillis").asLong());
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

    private Optional<String> release(String name, RemoteShard site, String operation, GuardTerms terms) {
        try {
            Vote vote = ArbiterProtocol.vote(call(name, site, operation, ArbiterProtocol.about(terms)));
            return vote.freesPrimary() ? Optional.empty() : Optional.of(ArbiterProtocol.describe(name, vote));
        } catch (AdminException e) {
            return Optional.of(e.getMessage());
        }
    }

    private JsonNode call(String name, RemoteShard site, String operation, ObjectNode arguments) {
        return SiteLink.at(name, () -> SiteLink.callOnce(site, tls, operation, arguments));
    }
}
