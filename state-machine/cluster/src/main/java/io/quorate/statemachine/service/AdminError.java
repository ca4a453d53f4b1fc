package io.quorate.statemachine.service;

import io.quorate.topology.api.Stable;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kinds of {@link AdminException}. Their names are those in the JSON of commands and of the HTTP API. Later releases may add kinds, so a
 * switch needs a default.
 */
@Stable
public enum AdminError {
    // The call did not arrive, or its answer did not.

    /** A node could not be reached, and so has not heard of the call. */
    UNREACHABLE(Retry.MAY_PASS, Effect.NONE),
    /** A node was sent the call, and did not answer in time. */
    NO_ANSWER(Retry.MAY_PASS, Effect.UNKNOWN),
    /** No node answers at all, and the caller has given up. */
    NO_NODE(Retry.LASTS, Effect.NONE),
    /** The caller's settings do not fit the node, for example with TLS on one side only. */
    WRONG_SETTINGS(Retry.LASTS, Effect.NONE),
    /** A node belongs to another cluster. */
    WRONG_CLUSTER(Retry.LASTS, Effect.NONE),
    /** The caller lacks the role that the call needs. */
    PERMISSION_DENIED(Retry.LASTS, Effect.NONE),
    /** The calling thread was interrupted, or the node is stopping. */
    INTERRUPTED(Retry.LASTS, Effect.NONE),

    // The cluster is not ready.

    /** The nodes are part of no cluster. */
    NO_CLUSTER(Retry.LASTS, Effect.NONE),
    /** The node is not part of a cluster yet. */
    NOT_INITIALIZED(Retry.MAY_PASS, Effect.NONE),
    /** The metadata shard did not answer. */
    METADATA_UNAVAILABLE(Retry.MAY_PASS, Effect.UNKNOWN),
    /** The shard has no leader. */
    NO_LEADER(Retry.MAY_PASS, Effect.NONE),
    /** The node does not lead the shard. */
    NOT_LEADER(Retry.MAY_PASS, Effect.NONE),
    /** A replica or the metadata has not caught up yet. */
    BEHIND(Retry.MAY_PASS, Effect.UNKNOWN),
    /** Another change of the shard's members is under way. */
    CHANGING(Retry.MAY_PASS, Effect.NONE),
    /** The shard is being removed. */
    REMOVING(Retry.MAY_PASS, Effect.NONE),
    /** Another change came first, and the call must read again. */
    CONFLICT(Retry.MAY_PASS, Effect.NONE),

    // The call failed.

    /** The change was not confirmed in time. */
    INDETERMINATE(Retry.MAY_PASS, Effect.UNKNOWN),
    /** The work failed, for example on a disk. */
    FAILED(Retry.LASTS, Effect.UNKNOWN),
    /** The node met a bug. */
    INTERNAL(Retry.LASTS, Effect.UNKNOWN),
    /** A record of the metadata cannot be read. */
    METADATA_DAMAGED(Retry.LASTS, Effect.NONE),
    /** A disk is below its reserve. */
    DISK_FULL(Retry.LASTS, Effect.NONE),

    // Something does not exist.

    /** The shard does not exist. */
    UNKNOWN_SHARD(Retry.LASTS, Effect.NONE),
    /** The node is not registered. */
    UNKNOWN_NODE(Retry.LASTS, Effect.NONE),
    /** The node is not a member of the shard. */
    UNKNOWN_PEER(Retry.LASTS, Effect.NONE),
    /** No replica was set aside under that id. */
    UNKNOWN_REPLICA(Retry.LASTS, Effect.NONE),
    /** No possible loss has that id. */
    UNKNOWN_LOSS(Retry.LASTS, Effect.NONE),
    /** The backup, or a chosen shard of it, does not exist. */
    UNKNOWN_BACKUP(Retry.LASTS, Effect.NONE),
    /** The node does not have the call, for example because it runs an older release. */
    UNKNOWN_OPERATION(Retry.LASTS, Effect.NONE),
    /** The cluster has no operation with that id. */
    UNKNOWN_OPERATION_ID(Retry.LASTS, Effect.NONE),
    /** This replica's log no longer has the position. */
    TRUNCATED(Retry.LASTS, Effect.NONE),
    /** No reachable replica has the position any more. */
    POSITION_GONE(Retry.LASTS, Effect.NONE),
    /** Other shards have taken the shard's keys. */
    SHARD_REPLACED(Retry.LASTS, Effect.NONE),

    // The request is refused.

    /** The request is refused for a reason that has no name of its own. */
    REFUSED(Retry.LASTS, Effect.NONE),
    /** An argument is wrong. */
    INVALID(Retry.LASTS, Effect.NONE),
    /** The request exceeds a limit of size. */
    TOO_LARGE(Retry.LASTS, Effect.NONE),
    /** The request or a copy is not complete. */
    INCOMPLETE(Retry.LASTS, Effect.NONE),
    /** The node has reached a limit of concurrent work. */
    BUSY(Retry.LASTS, Effect.NONE),
    /** The name is in use for something else. */
    EXISTS(Retry.LASTS, Effect.NONE),
    /** A node's release or configuration lacks the feature. */
    UNSUPPORTED(Retry.LASTS, Effect.NONE),
    /** The feature level of the cluster or the shard is too low. */
    FEATURE_LEVEL(Retry.LASTS, Effect.NONE),

    // Nodes and members.

    /** The nodes belong to a cluster that other nodes have bootstrapped. */
    FOUNDED(Retry.LASTS, Effect.NONE),
    /** Two nodes have one name. */
    DUPLICATE_NODE(Retry.LASTS, Effect.NONE),
    /** The cluster has another node of that name. */
    NAME_TAKEN(Retry.LASTS, Effect.NONE),
    /** The cluster has another node at that address. */
    ADDRESS_IN_USE(Retry.LASTS, Effect.NONE),
    /** The node is a member of the shard at another address. */
    MOVED(Retry.LASTS, Effect.NONE),
    /** The node was removed from the cluster. */
    REMOVED_NODE(Retry.LASTS, Effect.NONE),
    /** The node serves nothing any more. */
    DISMISSED(Retry.LASTS, Effect.NONE),
    /** The call means another incarnation of the node than the one at its address. */
    EARLIER_LIFE(Retry.LASTS, Effect.NONE),
    /** A node that was named as lost or gone still answers. */
    ALIVE(Retry.LASTS, Effect.NONE),
    /** The node is still a member of shards. */
    STILL_MEMBER(Retry.LASTS, Effect.NONE),
    /** The node still holds chunks of striped files. */
    HOLDS_CHUNKS(Retry.LASTS, Effect.NONE),
    /** No node can hold the shard. */
    NO_NODES(Retry.LASTS, Effect.NONE),
    /** The cluster has fewer nodes than the shard needs. */
    TOO_FEW_NODES(Retry.LASTS, Effect.NONE),
    /** No node can take a replica that has to move. */
    NO_TARGET(Retry.LASTS, Effect.NONE),
    /** The shard's members are not the expected ones. */
    MEMBERS_CHANGED(Retry.LASTS, Effect.NONE),
    /** The remaining voters would have no working majority. */
    QUORUM_WOULD_BE_LOST(Retry.LASTS, Effect.NONE),
    /** The node has lost its votes in the shard, and must be admitted again. */
    VOTES_LOST(Retry.LASTS, Effect.NONE),
    /** The replica has applied an entry that the others skip. */
    DIVERGED(Retry.LASTS, Effect.NONE),

    // Splits, standbys and restores.

    /** The shard is a standby. */
    STANDBY(Retry.LASTS, Effect.NONE),
    /** A route has sent the keys of an earlier shard of that name to others. */
    SPLIT(Retry.LASTS, Effect.NONE),
    /** The key belongs to another shard. */
    WRONG_SHARD(Retry.LASTS, Effect.NONE),
    /** The shard that would give up keys still takes writes. */
    STILL_WRITABLE(Retry.LASTS, Effect.NONE),
    /** The shard that would get keys is not a promoted copy of their owner. */
    NO_COPY(Retry.LASTS, Effect.NONE),
    /** The shard has pending timers, which each copy would fire. */
    HAS_TIMERS(Retry.LASTS, Effect.NONE),
    /** The shard has striped files. */
    HAS_FILES(Retry.LASTS, Effect.NONE),
    /** An earlier restore of the shard has finished. */
    COMPLETE(Retry.LASTS, Effect.NONE),
    /** The restored shard stays a standby, because another side may take writes. */
    RESTORE_FENCED(Retry.LASTS, Effect.NONE),

    // Recoveries.

    /** Nodes that may have the latest writes neither answer nor are named as lost. */
    UNACCOUNTED(Retry.LASTS, Effect.NONE),
    /** No survivor has the metadata shard. */
    NO_METADATA(Retry.LASTS, Effect.NONE),
    /** The cluster has changed since the plan was made. */
    PLAN_CHANGED(Retry.LASTS, Effect.NONE),

    // Long operations.

    /** Another operation works on the same shard, node or place. */
    OPERATION_RUNNING(Retry.LASTS, Effect.NONE),
    /** The operation needs the caller's files, credentials or network. */
    NEEDS_CALLER(Retry.LASTS, Effect.NONE),
    /** Something else has changed what the operation works on. */
    CHANGED(Retry.LASTS, Effect.NONE),
    /** The operation was aborted or taken over while its caller ran it. */
    STOPPED(Retry.LASTS, Effect.NONE),
    /** Another node has taken over the operation. */
    DEPOSED(Retry.LASTS, Effect.NONE),

    /** This release does not know the name, which {@link AdminException#error()} has. */
    OTHER(Retry.LASTS, Effect.NONE);

    private enum Retry {
        MAY_PASS,
        LASTS
    }

    private enum Effect {
        NONE,
        UNKNOWN
    }

    private static final Map<String, AdminError> BY_NAME =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(AdminError::name, Function.identity()));

    private final Retry retry;
    private final Effect effect;

    AdminError(Retry retry, Effect effect) {
        this.retry = retry;
        this.effect = effect;
    }

    /** Returns the kind of that name, or {@link #OTHER}. */
    public static AdminError named(String name) {
        return BY_NAME.getOrDefault(name, OTHER);
    }

    /** Returns whether a later attempt may succeed without an operator's help. */
    public boolean mayPass() {
        return retry == Retry.MAY_PASS;
    }

    /**
     * Returns whether the one call that failed in this way may have taken effect. A method that makes several calls may have made earlier
     * ones, which {@code ClusterAdmin.mayHaveChanged} tells.
     */
    public boolean mayHaveChanged() {
        return effect == Effect.UNKNOWN;
    }
}
