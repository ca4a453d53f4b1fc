package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/**
 * A link to the sender's own node. Its thread applies the requests while the sender reads the next ones, and an interrupt of the sender
 * does not reach the store. The sender's window bounds the queue.
 */
final class LocalStandbyLink implements StandbyLink {
    private final Supplier<Optional<ArchiveRestore.Receiver>> receiver;
    private final ExecutorService applier;

    /** @param receiver is asked for each request, and returns nothing once the sender may no longer bypass the port */
    LocalStandbyLink(Supplier<Optional<ArchiveRestore.Receiver>> receiver, ThreadOwner threads) {
        this.receiver = receiver;
        this.applier = threads.pool("restore-apply", 1, Stop.FINISH);
    }

    @Override
    public CompletableFuture<ShipAnswer> send(ShipRequest request) {
        return CompletableFuture.completedFuture(request).thenComposeAsync(this::take, applier);
    }

    private CompletableFuture<ShipAnswer> take(ShipRequest request) {
        return receiver.get()
                .orElseThrow(() -> new StandbyLostException("this node no longer takes its own requests directly"))
                .take(request);
    }

    @Override
    public void close() {
        applier.shutdown();
    }
}
