package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ShipWindowTest {
    private static final ShipRequest REQUEST =
            new ShipRequest(new ShardId("s1"), 0, Lsn.ZERO, LogRecord.sessionless(EntryKind.SHIPPED, Bytes.EMPTY));

    private final List<CompletableFuture<ShipAnswer>> sent = new CopyOnWriteArrayList<>();
    private final List<Long> taken = new CopyOnWriteArrayList<>();
    private final ShipWindow window = new ShipWindow(
            new StandbyLink() {
                @Override
                public CompletableFuture<ShipAnswer> send(ShipRequest request) {
                    CompletableFuture<ShipAnswer> answer = new CompletableFuture<>();
                    sent.add(answer);
                    return answer;
                }

                @Override
                public void close() {}
            },
            (answer, after) -> taken.add(answer.applied().value()));

    private void answer(int request) {
        sent.get(request)
                .complete(new ShipAnswer(Optional.empty(), "", "", new Lsn(request + 1), 0, false, LogHistory.NONE));
    }

    @Test
    void answersAreTakenWhileTheNextEntriesAreWaitedFor() {
        window.send(REQUEST);
        window.send(REQUEST);
        CompletableFuture<Void> entries = new CompletableFuture<>();
        CompletableFuture<Void> waiting = CompletableFuture.runAsync(() -> window.takeAnswersUntil(entries));

        answer(0);
        await().atMost(ShipWindow.PATIENCE).until(() -> taken.contains(1L));
        assertThat(waiting).isNotDone();

        entries.completeExceptionally(new IllegalStateException("for who reads them"));
        assertThat(waiting).succeedsWithin(ShipWindow.PATIENCE);
        assertThat(taken).containsExactly(1L);
    }

    @Test
    void aLinkThatBreaksMeanwhileEndsTheWait() {
        window.send(REQUEST);
        sent.get(0).completeExceptionally(new StandbyLostException("cut"));

        assertThatThrownBy(() -> window.takeAnswersUntil(new CompletableFuture<>()))
                .hasMessage("cut");
    }

    @Test
    void aStandbyThatDoesNotAnswerIsSentNoMoreThanTheWindow() throws InterruptedException {
        Thread sender = new Thread(() -> {
            for (int i = 0; i < 9; i++) {
                window.send(REQUEST);
            }
        });
        sender.start();
        await().atMost(ShipWindow.PATIENCE).until(() -> sender.getState() == Thread.State.TIMED_WAITING);
        assertThat(sent).hasSize(8);

        answer(0);
        answer(1);
        sender.join();
        assertThat(sent).hasSize(9);
    }
}
