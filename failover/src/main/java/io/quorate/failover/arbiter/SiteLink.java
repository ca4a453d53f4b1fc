package io.quorate.failover.arbiter;

import io.quorate.failover.arbiter.core.RemoteShard;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Calls the leader of a shard in another cluster. It never repeats a call, so no change arrives twice. Blocking and thread-safe. */
final class SiteLink implements AutoCloseable {
    private final RemoteShard site;
    private final Duration timeout;
    private final ClusterCalls calls;
    private volatile Optional<String> leader = Optional.empty();

    SiteLink(RemoteShard site, AdminConnector connector, Duration timeout) {
        this.site = site;
        this.timeout = timeout;
        this.calls = connect(site.addresses(), connector, timeout);
        calls.binding().bind(site.cluster());
    }

    /** Asks the nodes which cluster they form. */
    static RemoteShard locate(List<String> addresses, ShardId shard, AdminConnector connector) {
        try (ClusterCalls calls = connect(RemoteShard.checked(addresses), connector, ArbiterProtocol.CHANGE_TIMEOUT)) {
            return new RemoteShard(ClusterId.parse(calls.cluster()), shard, addresses);
        }
    }

    /** Makes one call over a connection of its own. */
    static <Q, R> R callOnce(RemoteShard site, AdminConnector connector, AdminOperation<Q, R> operation, Q arguments) {
        try (SiteLink link = new SiteLink(site, connector, ArbiterProtocol.CHANGE_TIMEOUT)) {
            return link.call(operation, arguments);
        }
    }

    /** Runs a step of an operator's command. A failure names the site, so that it is not taken for one of the operator's own cluster. */
    static <T> T at(String site, Supplier<T> step) {
        try {
            return step.get();
        } catch (AdminException e) {
            throw new AdminException(
                    e.kind() == AdminError.BEHIND ? AdminError.BEHIND : AdminError.REFUSED,
                    "at the " + site + ": " + e.getMessage(),
                    e);
        }
    }

    private static ClusterCalls connect(List<String> addresses, AdminConnector connector, Duration timeout) {
        return connector.open(addresses, timeout, line -> {});
    }

    RemoteShard site() {
        return site;
    }

    <Q, R> R call(AdminOperation<Q, R> operation, Q arguments) {
        try {
            String address = leader.orElseGet(
                    () -> calls.locateLeader(site.shard(), List.of()).address());
            leader = Optional.of(address);
            return calls.call(address, operation, arguments, timeout);
        } catch (AdminException e) {
            leader = Optional.empty();
            throw e.kind() == AdminError.UNKNOWN_OPERATION
                    ? ArbiterProtocol.refused(
                            "the leader of shard " + site.shard() + " is embedded without Failover.start")
                    : e;
        } catch (RejectedExecutionException e) {
            throw new AdminException(AdminError.INTERRUPTED, "the connection was closed", e);
        }
    }

    @Override
    public void close() {
        calls.close();
    }
}
