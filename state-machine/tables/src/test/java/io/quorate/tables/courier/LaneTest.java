package io.quorate.tables.courier;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.TraceParent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LaneTest {
    private static final Message TRACED = new Message(
            new UUID(1, 2),
            new Messages.Id(1, 0),
            0,
            new TupleWriter().string("Credit").string("zoe").toBytes(),
            Optional.of(TraceParent.of("1".repeat(32), "2".repeat(16), 0).encode()));

    private final Lane lane = new Lane(new ShardId("b"), Bytes.EMPTY, 1 << 20, false);

    /** Takes batches of one message. Without traces, it answers as a leader of release 0.9 does. */
    private record Receiver(boolean readsTraces, List<Message> received) implements MessageSender.Network {
        @Override
        public CompletableFuture<AppendOutcome> append(ShardId shard, Bytes command) {
            Message message = ((Messages.Deliver) Messages.decode(command).orElseThrow())
                    .messages()
                    .getFirst();
            if (message.trace().isPresent() && !readsTraces) {
                return CompletableFuture.completedFuture(new AppendOutcome.Rejected(RejectReason.INVALID, "malformed"));
            }
            received.add(message);
            Messages.Receipt receipt = new Messages.Receipt(1, Optional.empty(), false, Optional.empty());
            return CompletableFuture.completedFuture(
                    new AppendOutcome.Committed(new Lsn(1), ApplyResult.of(Messages.Receipt.CODEC.encode(receipt))));
        }

        @Override
        public Optional<Map<ShardId, Bytes>> receivers(boolean routed) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void refreshReceivers() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<QueryResult> read(Bytes query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<QueryResult> query(ShardId shard, Bytes query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean counts() {
            return false;
        }

        @Override
        public long wallClockMillis() {
            return 0;
        }

        @Override
        public CompletableFuture<Optional<UUID>> logOf(ShardId shard) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Optional<Lsn>> confirmedByStandbys(ShardId shard) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> reportLoss(UUID id, String description) {
            throw new UnsupportedOperationException();
        }
    }

    /** Returns what arrives within two attempts. */
    private List<Message> deliver(boolean readsTraces, long nowMillis) {
        Receiver receiver = new Receiver(readsTraces, new ArrayList<>());
        Messages.Batch batch = new Messages.Batch(List.of(TRACED), TRACED.id(), false, Optional.empty());
        for (int attempt = 0; attempt < 2 && receiver.received().isEmpty(); attempt++) {
            lane.send(lane.cursor(), batch, new ShardId("a"), 1, nowMillis, receiver);
            lane.finish(nowMillis, _ -> {});
        }
        assertThat(lane.obstacle()).isEmpty();
        return receiver.received();
    }

    @Test
    void aMessageLosesItsTraceOnlyForAReceiverThatRejectsThat() {
        assertThat(deliver(true, 0)).containsExactly(TRACED);
        assertThat(deliver(false, 0)).containsExactly(new Message(TRACED.origin(), TRACED.id(), 0, TRACED.request()));
    }

    @Test
    void tracesArriveAgainAfterTheReceiverWasUpgraded() {
        deliver(false, 0);
        assertThat(deliver(true, Lane.DROP_TRACES_MILLIS)).containsExactly(TRACED);
    }
}
