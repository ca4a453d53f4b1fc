package io.quorate.statemachine.cluster.protocol;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/** The operations on the messages that a shard has yet to deliver. Any replica with data answers them. */
public final class PendingOps {
    public static final AdminOperation<Count, Sender> COUNT =
            AdminOperation.read("pending.count", Count.class, Sender.class, AdminOperation.Access.DATA);

    /** Writes one receiver's messages to a file in the node's data directory. */
    public static final AdminOperation<Save, Saved> SAVE =
            AdminOperation.change("pending.save", Save.class, Saved.class);

    /** @param route tells the receivers; without it, no message is read */
    public record Count(ShardId shard, Optional<Route> route) implements ShardRequest {}

    /**
     * What a shard does with messages.
     *
     * @param inUse true if it declares messages, or has ever sent or received one
     * @param sentToItself true if it has sent messages, and has never been one of several shards
     */
    public record Sender(boolean inUse, boolean sentToItself, boolean standby, List<Flow> flows) {}

    /**
     * The pending messages from one shard to another.
     *
     * @param receiver empty for the keys that the route sends to no shard
     * @param first the position of the oldest in the sender's queue; positions rise
     */
    public record Flow(ShardId sender, Optional<ShardId> receiver, long count, Bytes first, Bytes last) {
        public String describe() {
            return count + " from shard " + sender + " to "
                    + receiver.map(shard -> "shard " + shard).orElse("keys without a shard");
        }
    }

    /** Names the messages of a {@link Flow}. */
    public record Save(ShardId shard, Route route, Optional<ShardId> receiver) implements ShardRequest {}

    /** A file of JSON Lines, with one request in each. */
    public record Saved(String node, String path, long count) {}

    private PendingOps() {}
}
