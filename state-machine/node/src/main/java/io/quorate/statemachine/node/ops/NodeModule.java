package io.quorate.statemachine.node.ops;

/**
 * Code of another Maven module that runs on a node while the node serves. Each method is called at most once, and neither may wait for
 * the cluster: the node holds a lock meanwhile.
 */
public interface NodeModule {
    /** Called when the node begins to serve, or when the module is attached to a node that serves already. */
    void start(ModuleContext node);

    /** Called if {@link #start} was, even if that failed: before the node closes its shards, or when the module is detached. */
    void stop();
}
