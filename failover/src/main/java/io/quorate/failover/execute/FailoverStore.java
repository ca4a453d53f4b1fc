package io.quorate.failover.execute;

import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and changes the failover state on the metadata leader. One thread makes all changes, so that they do not conflict with each
 * other, and so that interrupting an action never interrupts the metadata shard. Thread-safe and blocking.
 */
final class FailoverStore {
    private static final int MAX_WAITING = 256;

    private final ModuleContext node;
    private final ThreadPoolExecutor writer;

    FailoverStore(ModuleContext node) {
        this.node = node;
        this.writer = node.threads().pool("failover-store", 1, MAX_WAITING, Stop.FINISH);
    }

    /** Reads linearizably, which a deposed leader cannot. */
    FailoverTransaction read() {
        return new FailoverTransaction(node.requireLedMetadata());
    }

    /** @throws AdminException unless this node still leads the metadata shard, and the replacement is still in the ledger */
    void checkOpen(FailoverDecision replacement) {
        boolean open = node.requireLedMetadata()
                .get(FailoverRecord.KEY, ObjectNode.class)
                .map(FailoverDocument::read)
                .flatMap(document -> document.ledger().openFor(replacement.action()))
                .filter(current -> current.id() == replacement.id() && current.outcome() == replacement.outcome())
                .isPresent();
        if (!open) {
            throw new AdminException(AdminError.REFUSED, "another planner has ended decision " + replacement.id());
        }
    }

    /** Commits a change, and returns the ledger after it. */
    FailoverLedger update(Consumer<FailoverTransaction> change) {
        try {
            return CompletableFuture.supplyAsync(() -> commit(change), writer).join();
        } catch (RejectedExecutionException e) {
            throw new AdminException(
                    AdminError.METADATA_UNAVAILABLE,
                    "the node is stopping, or " + MAX_WAITING + " changes of the failover state are waiting",
                    e);
        } catch (CompletionException e) {
            throw e.getCause() instanceof AdminException refusal ? refusal : e;
        }
    }

    private FailoverLedger commit(Consumer<FailoverTransaction> change) {
        FailoverTransaction transaction = read();
        change.accept(transaction);
        transaction.commit();
        return transaction.ledger();
    }
}
