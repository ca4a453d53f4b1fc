package io.quorate.wal.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.transfer.CheckpointReceiver.Order;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transfer gives up its permit or its files when others need them. */
class TransferGivesWayTest {
    private static final UUID GROUP = new UUID(1, 2);

    @TempDir
    private Path root;

    private final TransferBudget budget = new TransferBudget(1, 1L << 40);
    private StateCheckpoint first;
    private StateCheckpoint newest;
    private long abandonedIndex = -1;
    private CheckpointSender sender;

    @BeforeEach
    void start() throws IOException {
        first = new StateCheckpoint(3, 40, Files.createDirectory(root.resolve("first")));
        newest = first;
        Files.write(first.directory().resolve("a"), new byte[300]);
        Files.write(first.directory().resolve("b"), new byte[400]);
        CheckpointSender.Source source = new CheckpointSender.Source() {
            @Override
            public Described newest(UUID group) {
                return new Described(newest, Bytes.EMPTY);
            }

            @Override
            public void abandoned(UUID group, long index) {
                abandonedIndex = index;
            }
        };
        sender = new CheckpointSender(root.resolve("out"), source, budget);
    }

    private CompletableFuture<Bytes> deliver(Bytes request) {
        return sender.answer(CheckpointRequest.decode(request), Runnable::run);
    }

    @Test
    void aRunningTransferEndsOnceItHoldsTooManyReplacedFiles() throws IOException {
        deliver(CheckpointRequest.begin(GROUP, 7, 0).encode()).join();
        sender.limitReplaced(0);
        assertThat(root.resolve("out"))
                .as("the newest checkpoint takes no extra space")
                .isNotEmptyDirectory();

        newest = new StateCheckpoint(3, 50, Files.createDirectory(root.resolve("compacted")));
        Files.createLink(newest.directory().resolve("a"), first.directory().resolve("a"));
        sender.limitReplaced(400);
        assertThat(root.resolve("out")).as("the shared file does not count").isNotEmptyDirectory();
        sender.limitReplaced(399);

        assertThat(root.resolve("out")).isEmptyDirectory();
        assertThat(abandonedIndex).isEqualTo(40);
        Bytes offer =
                deliver(CheckpointRequest.beginAgain(GROUP, 7, 40).encode()).join();
        assertThat(CheckpointOffer.decode(CheckpointRequest.verified(offer)).index())
                .isEqualTo(50);
    }

    @Test
    void aDownloadWhoseSenderIsBusyLetsOneFromAnIdleSenderPass() throws IOException {
        AtomicInteger polls = new AtomicInteger();
        CompletableFuture<Void> bothStarted = new CompletableFuture<>();
        CompletableFuture<Void> passed = new CompletableFuture<>();
        Function<Bytes, CompletableFuture<Bytes>> busy = request -> {
            if (passed.isDone()) {
                return deliver(request);
            }
            return polls.incrementAndGet() > 1
                    ? CompletableFuture.failedFuture(new IOException("it has kept the permit"))
                    : bothStarted.thenApply(started -> CheckpointRequest.withChecksum(Bytes.EMPTY));
        };
        Function<Bytes, CompletableFuture<Bytes>> idle = request -> {
            passed.complete(null);
            return deliver(request);
        };
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            PeerId self = new PeerId(new NodeId("n2"), new Incarnation(1));
            CheckpointReceiver receiver = new CheckpointReceiver(root.resolve("in"), self, budget, threads);
            List<CheckpointDownload<Described>> downloads = List.of(start(receiver, busy), start(receiver, idle));
            bothStarted.complete(null);

            assertThat(downloads)
                    .allSatisfy(download -> assertThat(download.result()
                                    .join()
                                    .checkpoint()
                                    .directory()
                                    .resolve("b"))
                            .hasSize(400));
            assertThat(budget.receiving().active()).isZero();
        } finally {
            threads.shutdownNow();
        }
    }

    private static CheckpointDownload<Described> start(
            CheckpointReceiver receiver, Function<Bytes, CompletableFuture<Bytes>> peer) {
        return receiver.start(
                new Order(UUID.randomUUID(), 0, false, peer, CopyRoom.UNLIMITED), (received, checked) -> received);
    }
}
