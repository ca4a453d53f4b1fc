package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.raft.NodeChannels;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.LocalPort;
import io.quorate.wal.engine.ThreadOwner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The source of all admin clients on a node. They carry the node's certificate, and the node owns their threads. Thread-safe. */
public final class AdminConnector implements AutoCloseable {
    private final Optional<TlsFiles> tls;
    private final ThreadOwner threads;
    private final NodeChannels shared;
    private final Function<String, Optional<LocalPort>> localPorts;

    /** @param localPorts returns the node's own port for its address, and nothing for any other */
    public AdminConnector(
            Optional<TlsFiles> tls, ThreadOwner threads, Function<String, Optional<LocalPort>> localPorts) {
        this.localPorts = localPorts;
        this.tls = tls;
        this.threads = threads;
        this.shared = new NodeChannels(tls, Optional.empty());
    }

    /** Returns a client for single calls over the node's shared connections. It need not be closed; an interrupt ends a call. */
    public AdminClient shared() {
        return new AdminClient(shared, () -> {}, threads);
    }

    /**
     * Opens separate connections for a workflow, which has its own timeout and remembers its cluster and whether it has changed
     * something. The caller closes them, which also ends the calls in progress.
     */
    public ClusterCalls open(List<String> seeds, Duration timeout, Consumer<String> progress) {
        NodeChannels own = new NodeChannels(tls, Optional.empty());
        AdminClient client = new AdminClient(own, own::close, threads, localPorts);
        return new ClusterCalls(client, seeds, timeout, timeout, progress);
    }

    /** As {@link #open}, but over the shared connections, for calls that are repeated often. Closing it leaves them open. */
    public ClusterCalls openShared(List<String> seeds, Duration timeout, Consumer<String> progress) {
        return new ClusterCalls(shared(), seeds, timeout, timeout, progress);
    }

    /** Closes the shared connections. */
    @Override
    public void close() {
        shared.close();
    }
}
