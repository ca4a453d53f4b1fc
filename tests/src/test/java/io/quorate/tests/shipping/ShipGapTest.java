package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Shipping;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real sender, of whose batches one never reaches the standby while those behind it do. One node each. */
@Tag("integration")
class ShipGapTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ENTRIES = 10;
    private static final int ENTRY_BYTES = 2000;
    private static final LogRecord LOST = record(3);

    @TempDir
    Path directory;

    /** Loses the first batch with {@link #LOST}; notes the batches of users' entries, and the refusals. Thread-safe. */
    private static final class LossyWire implements ServerInterceptor {
        private final List<Bytes> batches = new CopyOnWriteArrayList<>();
        private final List<RejectReason> refusals = new CopyOnWriteArrayList<>();

        private synchronized boolean passes(WireMessage request) {
            Bytes batch = ShipRequest.decode(request.joined()).record().payload();
            if (ShippedEntries.decode(batch).entries().stream().anyMatch(entry -> entry.kind() == EntryKind.USER)) {
                batches.add(batch);
            }
            return !has(batch, LOST) || timesSent(LOST) > 1;
        }

        private static boolean has(Bytes batch, LogRecord record) {
            return ShippedEntries.decode(batch).entries().stream()
                    .anyMatch(entry -> entry.payload().equals(record.payload()));
        }

        long timesSent(LogRecord record) {
            return batches.stream().filter(batch -> has(batch, record)).count();
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (!call.getMethodDescriptor().getFullMethodName().equals(QuorateMethods.SHIP.getFullMethodName())) {
                return next.startCall(call, headers);
            }
            ServerCall<Q, A> overheard = new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendMessage(A answer) {
                    ShipAnswer.decode(((WireMessage) answer).joined()).refusal().ifPresent(refusals::add);
                    super.sendMessage(answer);
                }
            };
            return new SimpleForwardingServerCallListener<>(next.startCall(overheard, headers)) {
                @Override
                public void onMessage(Q request) {
                    if (passes((WireMessage) request)) {
                        super.onMessage(request);
                    }
                }
            };
        }
    }

    private static LogRecord record(int number) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(number + "x".repeat(ENTRY_BYTES)));
    }

    private InProcessCluster cluster(String name) {
        return new InProcessCluster(directory.resolve(name), List.of(Ledger::new), UnaryOperator.identity());
    }

    @Test
    void aSenderThatIsToldOfAGapGoesOnWhereTheStandbyIsAndAllArrivesInZstd() {
        LossyWire wire = new LossyWire();
        try (InProcessCluster first = cluster("a");
                InProcessCluster second = cluster("b")) {
            second.intercept("n1", wire);
            ManagedShard primary = first.leader(first.found(1, "s1", Ledger.NAME));
            ManagedShard standby = second.leader(second.foundStandby(1, "s1", Ledger.NAME));
            String target = second.peer("n1").address() + " compress=zstd batch=10," + ENTRY_BYTES + ",0";
            primary.raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE)
                    .join();
            primary.changeSlot(new SlotCommand(Operation.CREATE, "dr", Lsn.ZERO, 0, target, false), PATIENCE)
                    .join();
            for (int i = 0; i < ENTRIES; i++) { // first: a sender with nothing behind the lost batch would only wait
                primary.append(record(i), WriteConcern.MAJORITY, PATIENCE).join();
            }
            Lsn last = primary.status().applied();

            try (Shipping shipping = new Shipping(first)) {
                await().atMost(PATIENCE)
                        .until(() -> shipping.progress(primary.descriptor(), "dr")
                                .filter(now -> now.applied().compareTo(last) >= 0
                                        && now.problem().isEmpty())
                                .isPresent());
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(standby.digest().join().sha256())
                                .isEqualTo(primary.digest().join().sha256()));
            }
        }
        assertThat(wire.refusals).contains(RejectReason.GAP);
        assertThat(wire.timesSent(LOST)).isGreaterThan(1);
        assertThat(wire.timesSent(record(0)))
                .as("what the standby had long before")
                .isOne();
        assertThat(wire.batches).allSatisfy(batch -> {
            assertThat((int) batch.at(1)).as("compression").isEqualTo(Compression.ZSTD.ordinal());
            assertThat(batch.length()).isLessThan(ENTRY_BYTES / 4);
        });
    }
}
