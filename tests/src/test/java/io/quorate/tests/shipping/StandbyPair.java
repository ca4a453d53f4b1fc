package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Shipping;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A primary and its standby for each test, of one node each, and the means to play their sender. */
public abstract class StandbyPair {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final String SLOT = "dr";

    @TempDir
    Path directory;

    final List<Shipping> shipping = new ArrayList<>();
    final ShipWire wire = new ShipWire();
    InProcessCluster first;
    InProcessCluster second;
    ManagedShard primary;
    ManagedShard standby;

    @BeforeEach
    void start() {
        first = new InProcessCluster(directory.resolve("a"), List.of(Ledger::new), UnaryOperator.identity());
        second = new InProcessCluster(directory.resolve("b"), List.of(Ledger::new), UnaryOperator.identity());
        second.intercept("n1", wire);
        primary = first.leader(first.found(1, "s1", Ledger.NAME));
        standby = second.leader(second.foundStandby(1, "s1", Ledger.NAME));
        primary.raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE)
                .join();
    }

    @AfterEach
    void stop() {
        shipping.forEach(Shipping::close);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(first::close, work -> new Thread(work).start());
        second.close();
        closed.join();
    }

    void change(SlotCommand command) {
        assertThat(((Committed) primary.changeSlot(command, PATIENCE).join())
                        .result()
                        .refused())
                .isFalse();
    }

    /** Writes wait for it. */
    void attach(InProcessCluster to, long maxBytes) {
        change(new SlotCommand(
                Operation.CREATE, SLOT, Lsn.ZERO, maxBytes, to.peer("n1").address(), true));
    }

    public static LogRecord record(String text) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
    }

    Committed append(String text, Duration timeout) {
        return (Committed)
                primary.append(record(text), WriteConcern.MAJORITY, timeout).join();
    }

    List<LogEntry> log() {
        return primary.shipping()
                .tail(new Lsn(1), new SliceLimits(100, 1 << 20), PATIENCE)
                .join()
                .entries();
    }

    Bytes batch(List<LogEntry> entries) {
        return primary.shipping().shipped(0, entries).encode(Compression.NONE);
    }

    ShipAnswer send(Bytes batch, long token, boolean farewell) {
        return send(batch, 0, token, Lsn.ZERO, farewell);
    }

    ShipAnswer send(Bytes batch, long epoch, long token, Lsn current, boolean farewell) {
        LogRecord record = LogRecord.sessionless(EntryKind.SHIPPED, batch);
        return standby.shipping()
                .follow(
                        new ShipRequest(standby.descriptor().shard(), epoch, token, current, record, farewell),
                        PATIENCE)
                .join();
    }

    Optional<RejectReason> send(Bytes batch) {
        return send(batch, 0, false).refusal();
    }

    Optional<RejectReason> sendIn(long epoch, Bytes batch) {
        return send(batch, epoch, 0, Lsn.ZERO, false).refusal();
    }

    /** From a checkpoint, so that it knows only what is stored. */
    void restartStandby() {
        standby.checkpoint(PATIENCE).join();
        second.stop("n1");
        second.start("n1");
        standby = second.leader(standby.descriptor());
    }

    Bytes request(Bytes batch) {
        return new ShipRequest(
                        standby.descriptor().shard(), 0, Lsn.ZERO, LogRecord.sessionless(EntryKind.SHIPPED, batch))
                .encode();
    }

    ShipWire.Reply stream(Bytes... messages) {
        return ShipWire.send(second.peer("n1").address(), messages);
    }

    void awaitProblem(String text) {
        await(text)
                .atMost(PATIENCE)
                .until(() -> primary.shipping()
                        .progress(SLOT)
                        .flatMap(ShipProgress::problem)
                        .orElse("")
                        .contains(text));
    }

    double metric(String name, String slot) {
        return ((Number) primary.metrics()
                        .getGauges()
                        .get("quorate.standby." + name + ";shard=s1;slot=" + slot)
                        .getValue())
                .doubleValue();
    }
}
