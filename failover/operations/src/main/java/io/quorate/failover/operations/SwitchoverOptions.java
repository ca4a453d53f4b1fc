package io.quorate.failover.operations;

import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * How to swap the roles of a primary and its standby.
 *
 * @param standby {@code host:port} of the standby's nodes, as the primary's nodes reach them
 * @param standbyCluster the cluster to which those addresses must lead, if the caller knows it
 * @param slot the name under which the standby is attached
 * @param returnAddresses where the new primary reaches the old one; empty for its voters' addresses
 * @param endSlots whether the slots that cannot move may end
 * @param maxPauseMillis how long to wait for the last entries before the primary takes writes again
 */
public record SwitchoverOptions(
        ShardId shard,
        List<String> standby,
        Optional<ClusterId> standbyCluster,
        String slot,
        List<String> returnAddresses,
        boolean endSlots,
        long maxPauseMillis) {
    /** The {@code kind} of its operations. */
    public static final String KIND = "switchover";

    public SwitchoverOptions {
        standby = List.copyOf(standby);
        returnAddresses = List.copyOf(returnAddresses);
        if (standby.isEmpty()) {
            throw new IllegalArgumentException("a switchover needs the address of a node of the standby");
        }
        standby.forEach(NodeAddress::parse);
        returnAddresses.forEach(address -> NodeAddress.parse(address.replaceFirst("^https?://", "")));
        OperationsAdmin.checkPause(maxPauseMillis);
    }

    /** Returns the options for the slot {@code standby}, with a pause of at most ten seconds. */
    public static SwitchoverOptions of(ShardId shard, List<String> standby) {
        return new SwitchoverOptions(
                shard, standby, Optional.empty(), "standby", List.of(), false, OperationsAdmin.DEFAULT_PAUSE_MILLIS);
    }
}
