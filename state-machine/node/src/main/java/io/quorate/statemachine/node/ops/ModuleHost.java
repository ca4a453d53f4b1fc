package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.client.CallRouting;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.NodeUsage;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.membership.MembershipService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node's modules in the order in which they were attached, and stops them in reverse. Thread-safe. */
public final class ModuleHost {
    private static final Logger log = LoggerFactory.getLogger(ModuleHost.class);

    private final LocalNode node;
    private final NodeOperations operations;
    private final ModuleContext.Settings settings;
    private final LossRecorder losses;
    private final ThreadOwner nodeThreads;
    private final AdminConnector connector;
    private final CallRouting clientRouting;
    private final List<Attached> modules = new ArrayList<>();
    private final Map<Class<?>, Object> offers = new ConcurrentHashMap<>();
    private Optional<ShardHost> serving = Optional.empty();
    private boolean stopped;

    public ModuleHost(
            LocalNode node,
            NodeOperations operations,
            ModuleContext.Settings settings,
            LossRecorder losses,
            ThreadOwner threads,
            AdminConnector connector,
            CallRouting clientRouting) {
        this.clientRouting = clientRouting;
        this.nodeThreads = threads;
        this.connector = connector;
        this.losses = losses;
        this.node = node;
        this.operations = operations;
        this.settings = settings;
    }

    /** Starts the module now if the node serves, and throws what that throws. Returns what stops and detaches the module. */
    public synchronized Runnable attach(NodeModule module) {
        Attached attached = new Attached(module);
        if (!stopped) {
            serving.ifPresent(attached::start);
            modules.add(attached);
        }
        return () -> detach(attached);
    }

    private synchronized void detach(Attached attached) {
        modules.remove(attached);
        attached.stop();
    }

    /** Starts the modules. The node serves without one that fails to start. */
    public synchronized void start(ShardHost shards) {
        serving = Optional.of(shards);
        for (Attached attached : modules) {
            try {
                attached.start(shards);
            } catch (RuntimeException | Error e) {
                log.error("[{}] a module cannot start", node.identity().node(), e);
            }
        }
    }

    /** Returns the names of the admin operations of the node and its modules. */
    public Set<String> operations() {
        return operations.names();
    }

    /** Stops the modules permanently. */
    public synchronized void stop() {
        stopped = true;
        while (!modules.isEmpty()) {
            detach(modules.get(modules.size() - 1));
        }
    }

    /** One module, and what it has added to the node. */
    private final class Attached implements ModuleContext {
        private final NodeModule module;
        private final List<Runnable> withdrawals = new ArrayList<>();
        private volatile ShardHost shards;
        private volatile ThreadOwner threads;
        private boolean running;

        Attached(NodeModule module) {
            this.module = module;
        }

        void start(ShardHost served) {
            shards = served;
            threads = nodeThreads.child();
            running = true;
            try {
                module.start(this);
            } catch (RuntimeException | Error e) {
                Cleanup.after(e, this::stop);
                throw e;
            }
        }

        void stop() {
            if (!running) {
                return;
            }
            running = false;
            withdrawals.forEach(Runnable::run);
            try {
                module.stop();
            } catch (RuntimeException | Error e) {
                log.error("[{}] a module failed to stop", node.identity().node(), e);
            } finally {
                threads.stop();
            }
        }

        private void add(Supplier<Runnable> addition) {
            synchronized (ModuleHost.this) {
                if (running) {
                    withdrawals.add(addition.get());
                }
            }
        }

        @Override
        public PeerId self() {
            return node.identity().peer();
        }

        @Override
        public ClusterId cluster() {
            return node.identity().cluster().orElseThrow();
        }

        @Override
        public String address() {
            return node.address();
        }

        @Override
        public Settings settings() {
            return settings;
        }

        @Override
        public Optional<LineageKeeper> lineage() {
            return node.lineage();
        }

        @Override
        public LossRecorder losses() {
            return losses;
        }

        @Override
        public ShardHost shards() {
            return shards;
        }

        @Override
        public ThreadOwner threads() {
            return threads;
        }

        @Override
        public AdminConnector connector() {
            return connector;
        }

        @Override
        public CallRouting clientRouting() {
            return clientRouting;
        }

        @Override
        public Optional<MembershipService> membership() {
            return node.membership();
        }

        @Override
        public <Q, R> void serve(AdminOperation<Q, R> operation, Function<Q, R> handler) {
            add(() -> operations.serve(operation, handler));
        }

        @Override
        public <Q, R> void serveWithCaller(AdminOperation<Q, R> operation, BiFunction<Q, Credential, R> handler) {
            add(() -> operations.serveWithCaller(operation, handler));
        }

        @Override
        public <T> void offer(Class<T> type, T value) {
            add(() -> {
                offers.put(type, value);
                return () -> offers.remove(type, value);
            });
        }

        @Override
        public <T> Optional<T> offered(Class<T> type) {
            return Optional.ofNullable(offers.get(type)).map(type::cast);
        }

        @Override
        public void addToStatus(Supplier<NodeStatus.Monitor> view) {
            add(() -> operations.status().include(view));
        }

        @Override
        public void addUsageToStatus(Supplier<NodeUsage> usage) {
            add(() -> {
                operations.status().usage = () -> Optional.of(usage.get());
                return () -> operations.status().usage = Optional::empty;
            });
        }

        @Override
        public void addFindingsToStatus(Supplier<List<ClusterFinding>> source) {
            add(() -> operations.status().report(source));
        }
    }
}
