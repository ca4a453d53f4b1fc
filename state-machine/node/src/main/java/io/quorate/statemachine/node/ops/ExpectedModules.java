package io.quorate.statemachine.node.ops;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Modules that will be attached right after a node has started. The node's port is open by then, and it may lead the metadata. If it refused
 * their operations as unknown, callers would take it for an older release, so it holds those calls. Thread-safe.
 */
public final class ExpectedModules {
    public static final ExpectedModules NONE = new ExpectedModules(0);

    private static final long MAX_WAIT_SECONDS = 10;

    private final CountDownLatch attached;

    public ExpectedModules() {
        this(1);
    }

    private ExpectedModules(int count) {
        this.attached = new CountDownLatch(count);
    }

    /** Lets the calls continue, because all modules are attached or the start has failed. */
    public void release() {
        attached.countDown();
    }

    void await() {
        try {
            attached.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
