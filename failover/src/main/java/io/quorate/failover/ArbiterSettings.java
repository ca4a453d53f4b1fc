package io.quorate.failover;

import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.RemoteShard;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Which arbiter decides about which standby.
 *
 * @param addresses {@code host:port} of nodes of a third cluster, as both other sites reach them
 * @param shard a Raft or Paxos {@code kv} shard of that cluster; it can serve many primaries
 * @param slot the name under which the standby is attached
 * @param promoteAfter the primary's silence, from 5 s to 24 h, after which the promotion begins
 */
@Stable
public record ArbiterSettings(List<String> addresses, ShardId shard, String slot, Duration promoteAfter) {
    public ArbiterSettings {
        addresses = RemoteShard.checked(addresses);
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(slot, "slot");
        GuardTerms.checkTimeout(promoteAfter);
    }

    /** Returns the defaults: the shard {@code arbiter}, the slot {@code standby}, and 15 s. */
    public static ArbiterSettings at(String... addresses) {
        return new ArbiterSettings(List.of(addresses), new ShardId("arbiter"), "standby", Duration.ofSeconds(15));
    }
}
