package io.quorate.tests.contract;

import io.quorate.topology.Peer;
import io.quorate.wal.log.ReplicatedLog;
import java.util.List;

/** The contract on shards that real nodes host, whatever their engine. */
abstract class HostedLogContract extends ReplicatedLogContract {
    static final int TOO_LARGE = 4 << 20;

    abstract RaftLogs logs();

    @Override
    protected List<ReplicatedLog> replicas() {
        return logs().replicas();
    }

    @Override
    protected ReplicatedLog leader() {
        return logs().leader();
    }

    @Override
    protected ReplicatedLog closeable() {
        return logs().alone();
    }

    @Override
    protected ReplicatedLog reopened(ReplicatedLog closeable) {
        return logs().reopened(closeable);
    }

    @Override
    protected Peer newcomer(ReplicatedLog closeable) {
        return logs().newcomer(closeable);
    }

    @Override
    protected ReplicatedLog leaderOfNobody() {
        return logs().leaderOfNobody();
    }

    @Override
    protected int tooLarge() {
        return TOO_LARGE;
    }
}
