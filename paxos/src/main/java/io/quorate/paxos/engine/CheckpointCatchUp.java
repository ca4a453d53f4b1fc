package io.quorate.paxos.engine;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.wire.ValueCodec;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.transfer.CheckpointDownload;
import io.quorate.wal.transfer.CheckpointReceiver.Order;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches and installs another member's checkpoint when the core asks for it. The event loop calls it, and it never blocks that. */
final class CheckpointCatchUp {
    private static final Logger log = LoggerFactory.getLogger(CheckpointCatchUp.class);
    private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(15);
    private static final int REPORTED_FAILURES = 3;

    /** The failed attempts to get a checkpoint that covers one index, with the source and the cause of the last. */
    private record Failures(long neededIndex, int count, PeerId from, String cause) {}

    private final String name;
    private final UUID group;
    private final EngineParts engine;
    private final ReplicaRunner runner;
    private volatile CheckpointDownload<Described> download;
    /** The checkpoint that is on the disk and waits for the core's decision; null if there is none. */
    private StateCheckpoint received;

    private volatile String lastFailure = "";
    private volatile Optional<Failures> failures = Optional.empty();
    private volatile Optional<String> installFailure = Optional.empty();

    CheckpointCatchUp(String name, UUID group, EngineParts engine, ReplicaRunner runner) {
        this.name = name;
        this.group = group;
        this.engine = engine;
        this.runner = runner;
    }

    long receivedBytes() {
        return Optional.ofNullable(download)
                .map(CheckpointDownload::receivedBytes)
                .orElse(0L);
    }

    void fetch(Action.FetchCheckpoint fetch, GroupListener listener) {
        if (!listener.takesCheckpoints()) {
            runner.post((replica, now) -> replica.checkpointFailed(now));
            return;
        }
        Order order = new Order(
                group,
                fetch.minIndex(),
                false,
                request -> engine.network().call(fetch.from(), request, CHUNK_TIMEOUT),
                engine.node().room());
        CheckpointDownload<Described> started = engine.incoming()
                .start(order, (described, filesChecked) -> verified(described, filesChecked, listener));
        download = started;
        started.result().whenComplete((described, thrown) -> {
            if (thrown == null) {
                arrived(described);
                return;
            }
            String failure = String.valueOf(thrown.getMessage());
            if (!failure.equals(lastFailure)) {
                log.info("[{}] cannot fetch a checkpoint from {}: {}", name, fetch.from(), failure);
            }
            lastFailure = failure;
            failed(fetch, failure);
            download = null;
            runner.post((replica, now) -> replica.checkpointFailed(now));
        });
    }

    private static Described verified(Described described, boolean filesChecked, GroupListener listener)
            throws IOException {
        long index = prefixOf(described).index();
        if (index != described.checkpoint().index()) {
            throw new IOException("a checkpoint at index "
                    + described.checkpoint().index() + " came with the prefix of index " + index);
        }
        listener.verify(described.checkpoint(), filesChecked);
        return described;
    }

    private static Prefix prefixOf(Described described) {
        return Decoder.decode("the prefix of a checkpoint", described.note(), ValueCodec::readPrefix);
    }

    private void failed(Action.FetchCheckpoint fetch, String cause) {
        int count = failures.filter(earlier -> earlier.neededIndex() == fetch.minIndex())
                .map(Failures::count)
                .orElse(0);
        failures = Optional.of(new Failures(fetch.minIndex(), count + 1, fetch.from(), cause));
    }

    /** Describes a transfer that keeps failing, until the replica has got the entries in one way or another. */
    Optional<String> problem(long committed) {
        return failures.filter(last -> last.count() >= REPORTED_FAILURES && committed < last.neededIndex())
                .map(last -> "checkpoint transfer from " + last.from() + " failed " + last.count()
                        + " times in a row and is retried: " + last.cause())
                .or(() -> installFailure);
    }

    private void arrived(Described described) {
        Prefix prefix = prefixOf(described);
        runner.post(
                (replica, now) -> {
                    received = described.checkpoint();
                    replica.checkpointReceived(now, prefix);
                },
                () -> engine.incoming().giveBack(group, described.checkpoint().directory()));
    }

    void install(ApplyQueue queue, GroupListener listener) {
        StateCheckpoint checkpoint = received;
        Optional<CheckpointDownload<Described>> fetched = Optional.ofNullable(download);
        received = null;
        log.info("[{}] installing a checkpoint at index {}", name, checkpoint.index());
        queue.install(() -> listener.install(checkpoint)).whenComplete((healthy, failure) -> {
            download = null;
            if (failure == null) {
                fetched.ifPresent(CheckpointDownload::installed);
                installFailure = Optional.empty();
                runner.post((replica, now) -> replica.checkpointInstalled(now, healthy));
            } else {
                fetched.ifPresent(CheckpointDownload::cancel);
                delete(checkpoint.directory());
                log.warn("[{}] cannot install the checkpoint at index {}", name, checkpoint.index(), failure);
                installFailure =
                        Optional.of("a received checkpoint cannot be installed, so another is fetched: " + failure);
                runner.post((replica, now) -> replica.checkpointInstallFailed(now));
            }
        });
    }

    /** Gives up the checkpoint that is on its way or waits to be installed. */
    void discard() {
        Optional.ofNullable(download).ifPresent(CheckpointDownload::cancel);
        download = null;
        if (received != null) {
            delete(received.directory());
            received = null;
        }
    }

    private void delete(Path directory) {
        engine.threads().workers().execute(() -> {
            try {
                DurableFiles.deleteTree(directory);
            } catch (IOException e) {
                log.warn("[{}] cannot delete an unused checkpoint; the next start will", name, e);
            }
        });
    }
}
