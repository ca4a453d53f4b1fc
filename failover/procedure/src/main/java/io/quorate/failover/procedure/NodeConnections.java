package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.topology.ClusterId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The connections of one procedure. They carry the node's certificate. One thread owns them. */
final class NodeConnections implements ProcedureKind.Connections, AutoCloseable {
    private final ModuleContext node;
    private final Duration timeout;
    private final Consumer<ClusterCalls> setup;
    private final Consumer<String> progress;
    private final List<ClusterAdmin> opened = new ArrayList<>();
    private Optional<ClusterAdmin> own = Optional.empty();
    private Memo memo = Memo.inMemory();
    private Function<String, Optional<Submission>> holders = lock -> Optional.empty();

    NodeConnections(ModuleContext node, Duration timeout, Consumer<ClusterCalls> setup, Consumer<String> progress) {
        this.node = node;
        this.timeout = timeout;
        this.setup = setup;
        this.progress = progress;
    }

    @Override
    public ClusterAdmin here() {
        if (own.isEmpty()) {
            own = Optional.of(to(List.of(node.address()), Optional.of(node.cluster())));
            ClusterCalls calls = NodeModules.calls(own.get());
            calls.sendAs(node.self());
            calls.addContacts(node.shards().addresses().addresses());
        }
        return own.get();
    }

    @Override
    public ClusterAdmin to(List<String> addresses, Optional<ClusterId> cluster) {
        ClusterAdmin admin = NodeModules.admin(node, addresses, timeout, progress);
        opened.add(admin);
        cluster.ifPresent(admin::bindTo);
        setup.accept(NodeModules.calls(admin));
        return admin;
    }

    @Override
    public void progress(String line) {
        progress.accept(line);
    }

    @Override
    public Optional<Submission> holderOf(String lock) {
        return holders.apply(lock);
    }

    NodeConnections keeping(Memo stored, Function<String, Optional<Submission>> lockHolders) {
        holders = lockHolders;
        memo = stored;
        return this;
    }

    @Override
    public Memo memo() {
        return memo;
    }

    @Override
    public <T> Optional<T> offered(Class<T> type) {
        return node.offered(type);
    }

    boolean mayHaveChanged() {
        return opened.stream().anyMatch(ClusterAdmin::mayHaveChanged);
    }

    @Override
    public void close() {
        opened.forEach(ClusterAdmin::close);
    }
}
