package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.util.concurrent.CompletableFuture;

/** A way to one node of a standby. */
interface StandbyLink extends AutoCloseable {
    /** Sends one request behind those before it; fails with a {@link StandbyLostException} if it is not known what became of it. */
    CompletableFuture<ShipAnswer> send(ShipRequest request);

    @Override
    void close();
}
