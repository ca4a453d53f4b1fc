package io.quorate.statemachine.node;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ops.ExpectedModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.resource.HeapShares;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Attaches modules to a node. It is separate from {@link QuorateNode}, whose methods are stable. */
public final class NodeModules {
    private NodeModules() {}

    /**
     * Runs a module for as long as the node serves. It never starts on a node that was closed or dismissed.
     *
     * @return what stops the module earlier; it may be run repeatedly
     */
    public static Runnable attach(QuorateNode node, NodeModule module) {
        return node.modules().attach(module);
    }

    /** Returns the names of all admin operations that a node serves now. */
    public static Set<String> operations(QuorateNode node) {
        return node.modules().operations();
    }

    /** Returns true if an older cluster has stopped a node, and can take it back once it is closed and started again. */
    public static boolean awaitsRestart(QuorateNode node) {
        return node.awaitsRestart();
    }

    /** Opens an admin of a module's cluster that starts its searches at the module's node. The caller closes it. */
    public static ClusterAdmin admin(ModuleContext node, Duration timeout, Consumer<String> progress) {
        return admin(node, List.of(node.address()), timeout, progress).bindTo(node.cluster());
    }

    /** Opens an admin with a node's certificate, which is not yet bound to a cluster. The caller closes it. */
    public static ClusterAdmin admin(
            ModuleContext node, List<String> seeds, Duration timeout, Consumer<String> progress) {
        ClusterCalls calls = node.connector().open(ClusterAdmin.checked(seeds), timeout, progress);
        return new ClusterAdmin(calls, node.settings().tls(), Optional.empty(), progress);
    }

    /** Returns the connections of an admin, over which a module's client calls the module's operations. */
    public static ClusterCalls calls(ClusterAdmin admin) {
        return admin.calls();
    }

    /** As {@link ClusterAdmin#removePeer(ShardId, NodeId)}, for a member whose writes an operator has agreed to give up. */
    public static void removeLost(ClusterAdmin admin, ShardId shard, NodeId node) {
        admin.memberChanges().removeLost(shard, node);
    }

    /** Gives the nodes that a builder starts from now on another build of one of their applications. */
    public static void replaceApplication(NodeBuilder node, Supplier<? extends Application> build) {
        node.replaceApplication(build);
    }

    /**
     * Makes the next node of a builder hold the calls of operations that it does not know, until its modules are attached.
     *
     * @return what the caller must run after it has attached them, and also if the start fails
     */
    public static Runnable expectModules(NodeBuilder node) {
        ExpectedModules modules = new ExpectedModules();
        node.expect(modules);
        return modules::release;
    }

    /** Sets the periods of the nodes that a builder starts. */
    public static void periods(NodeBuilder node, Periods periods) {
        node.periods(periods);
    }

    /** Returns the shares of the heap of the nodes that a builder starts. */
    public static HeapShares heap(NodeBuilder node) {
        return node.heap();
    }

    /** Puts an interceptor before all services of the nodes that a builder starts. */
    public static void intercept(NodeBuilder node, ServerInterceptor interceptor) {
        node.intercept(interceptor);
    }
}
