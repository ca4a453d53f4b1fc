package io.quorate.failover.detector;

import io.quorate.topology.api.Stable;

/** Why a node or replica is in its state. Later versions may add causes. */
@Stable
public enum HealthCause {
    /** It is healthy. */
    NONE,
    /** The observer has not heard of it yet, or does not poll its node. */
    NOT_OBSERVED,
    /** The node answers, but runs no monitor: it is starting, stopping or of an older version. */
    NO_MONITOR,
    /** Connections to the node's port are refused. */
    REFUSED,
    /** The node has not answered for much longer than usual. */
    SILENT,
    /** Another node or incarnation answers at the address, or the node says that it serves nothing. */
    NOT_SERVING,
    /** The observer cannot reach the node, although the node calls the observer or answers others. */
    PARTITIONED,
    /** The node does not reach a majority. As the cause of {@link Health#UNKNOWN}, it is the observer that does not. */
    CUT_OFF,
    /** The node answers, but the membership protocol keeps suspecting it. */
    SUSPECTED,
    /** The node's fsyncs take much longer than those of the others. */
    DISK_SLOW,
    /** An fsync does not return, or fails. */
    DISK_STALLED,
    /** Less than the reserve is free. */
    DISK_FULL,
    /** The replica has the state of its node. */
    NODE,
    /** The replica has stopped applying or logging entries. */
    HALTED,
    /** The replica is a member, but its node does not serve it. */
    MISSING,
    /** The replica is far behind, or receives a checkpoint. */
    LAGGING,
    /** The replica knows no leader, although the shard has one. */
    NO_LEADER,
    /** The replica reports another problem. */
    PROBLEM,
    /** The evidence is better than the state, but has not lasted long enough yet. */
    RECOVERING
}
