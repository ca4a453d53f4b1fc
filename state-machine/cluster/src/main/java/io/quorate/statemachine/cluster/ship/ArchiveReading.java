package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member that is being preloaded reads the archive by itself, in a thread of its own, so that nothing passes the network twice. It ends at the
 * entry that it was told, at a failure, or with its preload. Thread-safe.
 */
public final class ArchiveReading {
    private static final Logger log = LoggerFactory.getLogger(ArchiveReading.class);

    private final Order order;
    private final FutureTask<Stage> task;
    private volatile long applied;
    private volatile long bytes;

    /**
     * What is to be read.
     *
     * @param attempt tells one asking from the next
     * @param manifest as {@link ArchiveManifest#identity}: another one might lead another way to the same entry
     */
    public record Order(String attempt, ShardId shard, String manifest, Until until) {}

    /** How far it is. */
    public enum Stage {
        READING,
        DONE,
        /** This node does not find that archive, or failed at it: the rest has to be sent, which says what is wrong if that fails, too. */
        GIVEN_UP
    }

    /**
     * Begins.
     *
     * @param preloads applies a request; empty if its shard is not being preloaded
     */
    public ArchiveReading(
            Order order,
            Supplier<ArchiveStore> store,
            Function<ShipRequest, Optional<ShipAnswer>> preloads,
            ThreadOwner threads) {
        this.order = order;
        this.task = new FutureTask<>(() -> read(store, preloads));
        threads.tasks("restore-" + order.shard(), Stop.FINISH).newThread(task).start();
    }

    private Stage read(Supplier<ArchiveStore> store, Function<ShipRequest, Optional<ShipAnswer>> preloads)
            throws IOException {
        Archive archive = Archive.find(store.get())
                .filter(found -> found.manifest().identity().equals(order.manifest()))
                .orElseThrow(() -> new IOException("it is not there, or has another manifest"));
        ArchiveRestore restore = new ArchiveRestore(archive, Optional.empty(), (lsn, read) -> {
            applied = lsn;
            bytes = read;
        });
        restore.send(order.shard(), () -> linkTo(preloads), order.until());
        return Stage.DONE;
    }

    private StandbyLink linkTo(Function<ShipRequest, Optional<ShipAnswer>> preloads) {
        return new StandbyLink() {
            @Override
            public CompletableFuture<ShipAnswer> send(ShipRequest request) {
                if (task.isCancelled()) {
                    throw new CancellationException();
                }
                return CompletableFuture.completedFuture(preloads.apply(request)
                        .orElseGet(() ->
                                ShipAnswer.refused(RejectReason.INVALID, "it was removed, or its node restarted")));
            }

            @Override
            public void close() {
                // holds nothing
            }
        };
    }

    /** What it was told. */
    public Order order() {
        return order;
    }

    /** Waits for its end. */
    public Stage await(Duration atMost) {
        try {
            return task.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return Stage.READING;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Stage.READING;
        } catch (CancellationException | ExecutionException e) {
            log.info("[{}] its archive is not read here, and is to be sent: {}", order.shard(), e.toString());
            return Stage.GIVEN_UP;
        }
    }

    /** Last entry that the preload has. */
    public long applied() {
        return applied;
    }

    /** Read so far. */
    public long bytes() {
        return bytes;
    }

    /** It ends behind the record that it is at. */
    public void cancel() {
        task.cancel(false);
    }
}
