package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.cluster.ship.Batching;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Shipping;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node holds a primary and its new standby, and restarts in the middle of the first copy. */
@Tag("integration")
class FirstCopyTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    /** Passes the first request that carries data, and loses the later ones until it is mended. */
    private static final class BrokenWire implements ServerInterceptor {
        private final AtomicInteger requests = new AtomicInteger();
        private volatile boolean mended;

        private boolean passes(WireMessage request) {
            LogRecord record = ShipRequest.decode(request.joined()).record();
            boolean isGreeting = record.kind() == EntryKind.SHIPPED
                    && ShippedEntries.decode(record.payload()).entries().isEmpty();
            return mended || isGreeting || requests.incrementAndGet() == 1;
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            boolean ships =
                    call.getMethodDescriptor().getFullMethodName().equals(QuorateMethods.SHIP.getFullMethodName());
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onMessage(Q request) {
                    if (!ships || passes((WireMessage) request)) {
                        super.onMessage(request);
                    }
                }
            };
        }
    }

    @Test
    void aNewStandbyCatchesUpAlthoughARestartTakesTheLogBeforeItsSlot() {
        BrokenWire wire = new BrokenWire();
        try (InProcessCluster node = new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            node.intercept("n1", wire);
            ShardDescriptor copy = node.foundStandby(1, "s2", Ledger.NAME);
            ManagedShard before = node.leader(node.bootstrap(1, "s1", Ledger.NAME));
            ManagedShard begun = node.leader(copy);
            before.raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE)
                    .join();
            for (int i = 0; i < 5; i++) {
                before.append(StandbyPair.record("entry " + i), WriteConcern.MAJORITY, PATIENCE)
                        .join();
            }
            ShipTarget target = new ShipTarget(
                    List.of(node.peer("n1").address()),
                    Optional.of(copy.shard()),
                    Compression.NONE,
                    new Batching(2, 1000, Duration.ZERO));
            before.changeSlot(new SlotCommand(Operation.CREATE, "dr", Lsn.ZERO, 0, target.toString(), false), PATIENCE)
                    .join();
            Shipping first = new Shipping(node);
            try (first) {
                await().atMost(PATIENCE)
                        .until(() -> begun.status().applied().value() > 0
                                || begun.shipping().standing().copying());
            }

            ManagedShard primary = ArchiveForkTest.dropLog(node, before, new Lsn(2));
            ManagedShard standby = node.leader(copy);
            Lsn last = primary.status().applied();
            wire.mended = true;

            try (Shipping second = new Shipping(node)) {
                await().atMost(PATIENCE)
                        .until(() -> second.progress(primary.descriptor(), "dr")
                                .filter(now -> now.applied().compareTo(last) >= 0 || isStranded(now))
                                .isPresent());
                assertThat(standby.status().applied()).isGreaterThanOrEqualTo(last);
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(standby.digest().join().sha256())
                                .isEqualTo(primary.digest().join().sha256()));
            }
        }
    }

    private static boolean isStranded(ShipProgress progress) {
        return progress.problem()
                .filter(why -> why.contains("cannot be compared"))
                .isPresent();
    }
}
