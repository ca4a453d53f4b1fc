package io.quorate.wal.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.engine.TransferProgress;
import io.quorate.wal.engine.TransferProgress.Phase;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.transfer.CheckpointReceiver.Order;
import io.quorate.wal.transfer.CheckpointRequest.Step;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class CheckpointDownloadTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final Bytes NOTE = Bytes.utf8("note");
    private static final int MIB = 1 << 20;
    private static final long FAST = 1L << 40;
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    @TempDir
    Path root;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, byte[]> files = new HashMap<>();
    private final Map<String, Integer> manifest = new HashMap<>();
    private final List<Long> held = new CopyOnWriteArrayList<>();
    private final AtomicLong sentBytes = new AtomicLong();

    private volatile long index = 40;
    private volatile Optional<StateCheckpoint> older = Optional.empty();
    private volatile CheckpointSender sender;
    private volatile boolean filesChecked;
    private TransferBudget sending;
    private TransferBudget receiving;
    private CheckpointReceiver receiver;
    private CopyRoom room = CopyRoom.UNLIMITED;

    @BeforeEach
    void start() throws IOException {
        write("a", random(1, 3 * MIB));
        write("empty", new byte[0]);
        write("sub/b", random(2, 4 * MIB + 5));
        startSender();
        startReceiver();
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }

    private static byte[] random(int seed, int length) {
        byte[] content = new byte[length];
        new Random(seed).nextBytes(content);
        return content;
    }

    private void write(String name, byte[] content) throws IOException {
        remove(name);
        Path file = root.resolve("checkpoint").resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
        files.put(name, content);
        manifest.put(name, Bytes.wrap(content).crc32c());
    }

    private byte[] remove(String name) throws IOException {
        Files.deleteIfExists(root.resolve("checkpoint").resolve(name));
        manifest.remove(name);
        return files.remove(name);
    }

    private long totalBytes() {
        return files.values().stream().mapToLong(content -> content.length).sum();
    }

    private void startSender() throws IOException {
        sending = new TransferBudget(1, FAST);
        CheckpointSender.Source source = new CheckpointSender.Source() {
            @Override
            public Described newest(UUID group) {
                return new Described(
                        new StateCheckpoint(3, index, root.resolve(older.isEmpty() ? "checkpoint" : "compacted")),
                        NOTE);
            }

            @Override
            public Optional<Described> retain(UUID group, long wanted) {
                return older.filter(kept -> kept.index() == wanted).map(kept -> new Described(kept, NOTE));
            }

            @Override
            public Map<String, Integer> checksumsOf(Path checkpoint) {
                return manifest;
            }

            @Override
            public void sending(UUID group, long sentIndex, long sizeBytes) {
                held.add(sentIndex);
            }
        };
        sender = new CheckpointSender(root.resolve("out"), source, sending);
    }

    private void startReceiver() throws IOException {
        receiving = new TransferBudget(1, FAST);
        PeerId self = new PeerId(new NodeId("n2"), new Incarnation(1));
        receiver = new CheckpointReceiver(root.resolve("in"), self, receiving, threads);
    }

    private CompletableFuture<Bytes> deliver(CheckpointRequest request) {
        return sender.answer(request, Runnable::run).thenApply(answer -> {
            sentBytes.addAndGet(request.step() == Step.READ ? answer.length() - Integer.BYTES : 0);
            return answer;
        });
    }

    private CheckpointDownload<Described> download(
            UUID group, long minIndex, Function<CheckpointRequest, CompletableFuture<Bytes>> network) {
        Order order = new Order(group, minIndex, false, bytes -> network.apply(CheckpointRequest.decode(bytes)), room);
        return receiver.start(order, (received, checked) -> {
            filesChecked = checked;
            return received;
        });
    }

    private Described fetch(Function<CheckpointRequest, CompletableFuture<Bytes>> network) {
        return download(GROUP, 0, network).result().join();
    }

    private Described fetchWith(Executable beforeEachRequest) {
        return fetch(request -> {
            assertDoesNotThrow(beforeEachRequest);
            return deliver(request);
        });
    }

    /** Stops a download after some further chunks. The sender learns nothing of that, as after a crash. */
    private void cutAfter(int chunks) {
        AtomicInteger reads = new AtomicInteger();
        CompletableFuture<Void> cut = new CompletableFuture<>();
        CheckpointDownload<Described> download = download(GROUP, 0, request -> {
            if (request.step() == Step.READ && reads.incrementAndGet() > chunks) {
                cut.complete(null);
            }
            return cut.isDone() ? new CompletableFuture<>() : deliver(request);
        });
        CompletableFuture.anyOf(cut, download.result()).join();
        download.cancel();
        assertThatThrownBy(download.result()::join).hasMessageContaining("cancelled");
    }

    private void assertComplete(Described received) throws IOException {
        Path directory = received.checkpoint().directory();
        assertThat(ReceivedParts.filesIn(directory)).hasSize(files.size());
        files.forEach((name, content) -> assertThat(directory.resolve(name)).hasBinaryContent(content));
        assertThat(root.resolve("in").toFile().list())
                .containsExactly(directory.getFileName().toString());
    }

    @Test
    void aCheckpointArrivesWholeAlthoughItIsDeletedAndAChunkIsGarbledOnce() throws IOException {
        AtomicInteger calls = new AtomicInteger();
        CheckpointDownload<Described> download = download(
                GROUP,
                40,
                request -> deliver(request).thenApply(answer -> {
                    try {
                        DurableFiles.deleteTree(root.resolve("checkpoint"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    byte[] garbled = answer.toArray();
                    garbled[0] ^= (byte) (calls.incrementAndGet() == 3 ? 1 : 0);
                    return Bytes.wrap(garbled);
                }));
        Described received = download.result().join();

        assertComplete(received);
        assertThat(received)
                .isEqualTo(new Described(
                        new StateCheckpoint(3, 40, received.checkpoint().directory()), NOTE));
        assertThat(filesChecked).isTrue();
        assertThat(held).as("the beginning, eight chunks and a retry").hasSize(10);
        assertThat(root.resolve("out")).isEmptyDirectory();
        assertThat(List.of(sending.sending().active(), receiving.receiving().active()))
                .containsOnly(0);
        assertThat(receiving.progressOf(GROUP))
                .contains(new TransferProgress(Phase.INSTALLING, totalBytes(), totalBytes(), 0, false));
        download.installed();
        assertThat(receiving.progressOf(GROUP)).isEmpty();
    }

    @Test
    void nothingIsSentTwiceAfterACutAndRestartsOfEitherEnd() throws IOException {
        cutAfter(2);
        cutAfter(2);
        startReceiver();
        cutAfter(2);
        startSender();

        assertComplete(fetch(this::deliver));
        assertThat(sentBytes).hasValue(totalBytes());
    }

    @Test
    void aReturningReceiverGetsTheSameCheckpointAlthoughThereIsANewerOne() throws IOException {
        cutAfter(2);
        byte[] earlier = files.get("a");
        write("a", random(3, 3 * MIB));
        index = 50;
        startReceiver();

        StateCheckpoint received = fetch(this::deliver).checkpoint();

        assertThat(received.index()).isEqualTo(40);
        assertThat(received.directory().resolve("a")).hasBinaryContent(earlier);
        assertThat(held).containsOnly(40L);
    }

    @Test
    void aLaterCheckpointReusesEqualFilesUnderAnyNameButNoBytesThatDiffer() throws IOException {
        cutAfter(6);
        write("renamed", remove("a"));
        byte[] changed = remove("sub/b");
        changed[2 * MIB]++;
        write("sub/b", changed);
        index = 50;
        sentBytes.set(0);

        assertComplete(download(GROUP, 50, this::deliver).result().join());
        assertThat(sentBytes).hasValue(2 * MIB + 5);
    }

    @Test
    void aPartThatWasDamagedOnTheReceiversDiskIsFetchedAgainFromThere() throws IOException {
        manifest.clear(); // Only the comparison of blocks protects a store without a manifest.
        cutAfter(2);
        Path part = ReceivedParts.filesIn(root.resolve("in")).get(0);
        byte[] damaged = Files.readAllBytes(part);
        damaged[MIB]++;
        Files.write(part, damaged);

        assertComplete(fetch(this::deliver));
        assertThat(sentBytes).hasValue(totalBytes() + MIB);
    }

    @Test
    void aCompleteFileThatDiffersIsReplacedWithoutChangingItsOtherLinks() throws IOException {
        Path first = fetch(this::deliver).checkpoint().directory();
        Path link = Files.createLink(root.resolve("link"), first.resolve("a"));
        byte[] earlier = files.get("a");
        byte[] changed = earlier.clone();
        changed[2 * MIB]++;
        write("a", changed);
        manifest.clear();
        sentBytes.set(0);
        startReceiver(); // It finds a checkpoint that was never installed.

        assertComplete(fetch(this::deliver));
        assertThat(sentBytes).hasValue(changed.length);
        assertThat(link).hasBinaryContent(earlier);
        assertThat(filesChecked).isFalse();
    }

    @Test
    void aDownloadWaitsForASenderThatRestarts() throws IOException {
        AtomicInteger calls = new AtomicInteger();

        assertComplete(fetchWith(() -> {
            if (calls.incrementAndGet() == 8) {
                startSender();
            }
        }));
        assertThat(sentBytes).hasValue(totalBytes());
    }

    /** The sender restarts with a newer checkpoint that shares no file with the one that it was sending. */
    private Described fetchAcrossACompaction() throws IOException {
        Files.write(Files.createDirectory(root.resolve("compacted")).resolve("c"), random(3, MIB));
        AtomicInteger calls = new AtomicInteger();
        return fetchWith(() -> {
            if (calls.incrementAndGet() == 6) {
                older = Optional.of(new StateCheckpoint(3, 40, root.resolve("checkpoint")));
                index = 50;
                startSender();
            }
        });
    }

    @Test
    void aSenderThatRestartsGoesOnWithTheCheckpointOfWhichTheReceiverHasAPart() throws IOException {
        Described received = fetchAcrossACompaction();

        assertComplete(received);
        assertThat(received.checkpoint().index()).isEqualTo(40);
        assertThat(sentBytes).hasValue(totalBytes());
    }

    @Test
    void anOldCheckpointWithoutAManifestIsNotOfferedAgainBecauseItMayLackFiles() throws IOException {
        manifest.clear();

        StateCheckpoint received = fetchAcrossACompaction().checkpoint();

        assertThat(received.index()).isEqualTo(50);
        assertThat(received.directory().toFile().list()).containsExactly("c");
    }

    @Test
    void damageOnTheSendersDiskEndsTheTransferAtThatFile() {
        manifest.merge("a", 1, Integer::sum);

        assertThatThrownBy(() -> fetch(this::deliver)).hasMessageContaining("file a is damaged");

        assertThat(sentBytes).hasValue(3 * MIB);
        assertThat(root.resolve("out")).isEmptyDirectory();
        assertThat(receiving.progressOf(GROUP)).isEmpty();
        assertThatThrownBy(() -> fetch(this::deliver)).hasMessageContaining("file a is damaged");
        CheckpointDownload<Described> third = download(GROUP, 0, request -> new CompletableFuture<>());
        assertThat(third.progress().retries()).isEqualTo(2);
    }

    @Test
    void aCheckpointThatIsIncompleteOrTooOldIsNotOffered() throws IOException {
        assertThatThrownBy(download(GROUP, 41, this::deliver).result()::join).hasMessageContaining("at index 40");
        Files.delete(root.resolve("checkpoint/sub/b"));
        assertThatThrownBy(() -> fetch(this::deliver)).hasMessageContaining("such as sub/b");
        assertThat(sending.sending().active()).isZero();
        assertThat(root.resolve("out")).isEmptyDirectory();
    }

    @Test
    void aFrozenReceiverLosesItsPermitToAWaitingOneAndLaterItsLinks() throws IOException {
        deliver(CheckpointRequest.begin(GROUP, 7, 0)).join();
        CompletableFuture<Bytes> asked = new CompletableFuture<>();
        CheckpointDownload<Described> waiting = download(
                GROUP, 0, request -> deliver(request).whenComplete((answer, failure) -> asked.complete(answer)));
        assertThat(CheckpointRequest.verified(asked.join())).isEqualTo(Bytes.EMPTY);
        assertThat(waiting.progress()).isEqualTo(new TransferProgress(Phase.WAITING, 0, 0, 0, false));

        sender.expire(System.nanoTime() + TimeUnit.SECONDS.toNanos(31), false);

        assertComplete(waiting.result().join());
        assertThat(root.resolve("out")).isNotEmptyDirectory();
        sender.expire(System.nanoTime() + HOUR, false);
        assertThat(root.resolve("out")).isEmptyDirectory();
    }

    @Test
    void aSecondDownloadWaitsForTheReceiversPermit() throws IOException {
        CheckpointDownload<Described> first = download(new UUID(3, 4), 0, request -> new CompletableFuture<>());
        CheckpointDownload<Described> second = download(GROUP, 0, this::deliver);
        assertThat(receiving.receiving().waiting()).isEqualTo(1);

        first.cancel();

        assertComplete(second.result().join());
    }

    @Test
    void aCheckThatHangsStallsItsDownloadAndThoseThatWaitOnlyForIt() {
        CompletableFuture<Void> checking = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Order order = new Order(GROUP, 0, false, bytes -> deliver(CheckpointRequest.decode(bytes)), room);
        CheckpointDownload<Void> hung = receiver.start(order, (received, checked) -> {
            checking.complete(null);
            return released.join();
        });
        try {
            checking.join();
            CheckpointDownload<Described> waiting = download(new UUID(3, 4), 0, this::deliver);
            long now = System.nanoTime();
            assertThat(List.of(hung.progress(now), waiting.progress(now))).noneMatch(TransferProgress::stalled);
            assertThat(List.of(hung.progress(now + HOUR), waiting.progress(now + HOUR)))
                    .allMatch(TransferProgress::stalled);

            receiving.expectStepBy(now + 2 * HOUR);
            assertThat(hung.progress(now + HOUR).stalled()).isTrue();
            assertThat(waiting.progress(now + HOUR).stalled())
                    .as("while another transfer advances")
                    .isFalse();
            waiting.cancel();
        } finally {
            released.complete(null);
        }
    }

    @Test
    void partsThatNoDownloadAsksForAreDeletedAlsoAfterARestart() throws IOException {
        cutAfter(2);
        Files.createDirectories(root.resolve("in/left by release 0.5"));
        startReceiver();
        receiver.expire(System.nanoTime() - HOUR, false);
        assertThat(root.resolve("in").toFile().list()).containsExactly(GROUP + ".parts");

        receiver.expire(System.nanoTime() + HOUR, false);

        await().untilAsserted(() -> assertThat(root.resolve("in")).isEmptyDirectory());
    }

    @Test
    void abandonedPartsAndLinksGoEarlyOnADiskThatIsShortOfRoom() throws IOException {
        cutAfter(2);
        startReceiver();
        long later = System.nanoTime() + TimeUnit.SECONDS.toNanos(31);
        sender.expire(later, false);
        assertThat(root.resolve("out")).isNotEmptyDirectory();

        sender.expire(later, true);
        receiver.expire(later, true);

        assertThat(root.resolve("out")).isEmptyDirectory();
        await().untilAsserted(() -> assertThat(root.resolve("in")).isEmptyDirectory());
    }

    @Test
    void aDiskThatIsShortOfRoomKeepsThePartsOfARunningDownload() throws IOException {
        assertComplete(fetchWith(() -> {
            receiver.expire(System.nanoTime() + HOUR, true);
        }));
        assertThat(sentBytes).hasValue(totalBytes());
    }

    @Test
    void aCopyNeedsRoomOnlyForWhatIsMissingAndLeavesNothingIfThatDoesNotFit() {
        cutAfter(4);
        List<Long> required = new ArrayList<>();
        room = bytes -> {
            required.add(bytes);
            if (required.size() == 2) {
                throw new IOException("no room");
            }
        };

        assertThatThrownBy(() -> fetch(this::deliver)).hasRootCauseMessage("no room");

        assertThat(required).containsExactly(3L * MIB + 5, 2L * MIB + 5);
        assertThat(root.resolve("in")).isEmptyDirectory();
    }
}
