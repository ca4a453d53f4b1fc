package io.quorate.wal.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.transfer.CheckpointRequest.Step;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointDownloadTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final Bytes NOTE = Bytes.utf8("note");

    @TempDir
    Path root;

    private final byte[] large = new byte[2 * CheckpointSender.CHUNK_BYTES + 5];
    private final List<Long> sent = new ArrayList<>();
    private CheckpointSender sender;
    private CopyRoom room = CopyRoom.UNLIMITED;
    private int calls;

    @BeforeEach
    void writeCheckpoint() throws IOException {
        new Random(1).nextBytes(large);
        Path checkpoint = root.resolve("checkpoint");
        Files.createDirectories(checkpoint.resolve("sub"));
        Files.write(checkpoint.resolve("sub/large"), large);
        Files.createFile(checkpoint.resolve("empty"));
        sender = new CheckpointSender(root.resolve("out"), new CheckpointSender.Source() {
            @Override
            public Described newest(UUID group) {
                return new Described(new StateCheckpoint(3, 40, checkpoint), NOTE);
            }

            @Override
            public void sending(UUID group, long index, long sizeBytes) {
                sent.add(index);
            }
        });
    }

    private CheckpointDownload download(IntPredicate garbled) {
        return new CheckpointDownload(
                GROUP,
                request -> {
                    try {
                        byte[] answer =
                                sender.answer(CheckpointRequest.decode(request)).toArray();
                        DurableFiles.deleteTree(root.resolve("checkpoint"));
                        answer[0] ^= (byte) (garbled.test(++calls) ? 1 : 0);
                        return CompletableFuture.completedFuture(Bytes.wrap(answer));
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                },
                root.resolve("in"),
                room);
    }

    @Test
    void aCheckpointArrivesWholeAlthoughItIsDeletedAndAChunkIsGarbledOnce() throws IOException {
        CheckpointDownload download = download(call -> call == 3);
        assertThat(download.run(40)).isEqualTo(new Described(new StateCheckpoint(3, 40, root.resolve("in")), NOTE));
        assertThat(root.resolve("in/sub/large")).hasBinaryContent(large);
        assertThat(root.resolve("in/empty")).isEmptyFile();
        assertThat(download.receivedBytes()).isEqualTo(large.length);
        assertThat(sent).as("the beginning, three chunks and a retry").hasSize(5);
        assertThat(root.resolve("out")).isEmptyDirectory();
    }

    @Test
    void aTransferThatStaysGarbledLeavesNothing() {
        assertThatThrownBy(() -> download(call -> call >= 3).run(0)).hasMessageContaining("wrong checksum");
        assertThat(root.resolve("in")).doesNotExist();
        assertThat(root.resolve("out")).isEmptyDirectory();
    }

    @Test
    void aCheckpointThatIsNotAheadIsNotFetched() {
        assertThatThrownBy(() -> download(call -> false).run(41)).hasMessageContaining("at index 40");
    }

    @Test
    void anAbandonedTransferKeepsItsLinksUntilItExpires() throws IOException {
        sender.answer(new CheckpointRequest(Step.BEGIN, GROUP, 0, 0, 0));
        sender.expire(System.nanoTime());
        assertThat(root.resolve("out")).isNotEmptyDirectory();
        sender.expire(System.nanoTime() + TimeUnit.MINUTES.toNanos(2));
        assertThat(root.resolve("out")).isEmptyDirectory();
    }

    @Test
    void aFileNameCannotLeadOutOfTheDirectory() {
        for (String name : List.of("../x", "/x", "a/../../x", "")) {
            assertThatThrownBy(() -> new CheckpointOffer.Part(name, 1)).hasMessageContaining("invalid name");
        }
    }

    @Test
    void anOfferThatIsCutOffIsRefused() {
        Bytes whole = new CheckpointOffer(1, 2, 40, NOTE, List.of(new CheckpointOffer.Part("a", 4))).encode();
        for (int length = 0; length < whole.length(); length++) {
            Bytes cut = whole.slice(0, length);
            assertThatThrownBy(() -> CheckpointOffer.decode(cut)).isInstanceOf(CorruptFormatException.class);
        }
    }

    @Test
    void aCopyThatNoLongerFitsEndsAndLeavesNothing() {
        List<Long> required = new ArrayList<>();
        room = bytes -> {
            required.add(bytes);
            if (required.size() == 2) {
                throw new IOException("no room");
            }
        };

        assertThatThrownBy(() -> download(call -> false).run(0)).hasMessage("no room");

        assertThat(required).containsExactly((long) large.length, (long) large.length - CheckpointSender.CHUNK_BYTES);
        assertThat(root.resolve("in")).doesNotExist();
    }
}
