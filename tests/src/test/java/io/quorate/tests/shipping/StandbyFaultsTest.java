package io.quorate.tests.shipping;

import static io.quorate.tests.shipping.ShipWire.flipped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.raft.BatchLimits;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.LoggedLines;
import io.quorate.tests.cluster.Shipping;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a primary and its standby make of batches, senders and standbys that are not as they should be. One node each. */
@Tag("integration")
class StandbyFaultsTest extends StandbyPair {
    /** For an append whose standby is not going to answer. */
    private static final Duration IN_VAIN = Duration.ofSeconds(5);

    @Test
    void batchesThatAreRepeatedOutOfOrderCutOrFlippedChangeNothing() {
        List.of("a", "b", "c", "d", "e").forEach(text -> append(text, PATIENCE));
        List<LogEntry> log = log();
        assertThat(send(batch(log.subList(0, 3)))).isEmpty();
        StateDigest before = standby.digest().join();
        Bytes rest = batch(log.subList(2, log.size()));

        assertThat(send(batch(log.subList(0, 3)))).isEmpty();
        assertThat(send(batch(log.subList(4, log.size())))).contains(RejectReason.GAP);
        assertThat(send(rest.slice(0, rest.length() - 1))).contains(RejectReason.INVALID);
        assertThat(send(flipped(rest))).contains(RejectReason.INVALID);

        assertThat(standby.digest().join().sha256()).isEqualTo(before.sha256());
        assertThat(standby.status().applied()).isEqualTo(new Lsn(3));
        assertThat(send(rest)).isEmpty();
        assertThat(standby.digest().join().sha256())
                .isEqualTo(primary.digest().join().sha256());
    }

    @Test
    void whatComesCutFlippedOrTooLargeOverTheStreamIsRefusedAsAWholeAndTheStandbyGoesOn() {
        List.of("a", "b", "c", "d", "e").forEach(text -> append(text, PATIENCE));
        List<LogEntry> log = log();
        stream(request(batch(log.subList(0, 3))));
        StateDigest before = standby.digest().join();
        Bytes rest = batch(log.subList(3, log.size()));
        Bytes whole = request(rest);
        LogEntry good = log.get(3);
        LogEntry large =
                new LogEntry(good.lsn().next(), good.epoch(), good.timestampMillis(), record("x".repeat(3 << 20)));

        for (Bytes broken :
                List.of(Bytes.EMPTY, whole.slice(0, 21), whole.slice(0, whole.length() - 1), flipped(whole))) {
            Status end = stream(broken).status();
            assertThat(end.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(end.getDescription()).startsWith("malformed message: ");
        }
        Status beyondThePort = stream(Bytes.wrap(new byte[(64 << 20) + 1])).status();
        assertThat(beyondThePort.getCode())
                .as("gRPC breaks it off unread")
                .isIn(Status.Code.CANCELLED, Status.Code.RESOURCE_EXHAUSTED);
        List<ShipAnswer> answers = stream(
                        request(rest.slice(0, rest.length() - 1)),
                        request(flipped(rest)),
                        request(batch(List.of(good, large))))
                .answers();
        assertThat(answers)
                .extracting(answer -> answer.refusal().orElseThrow())
                .containsExactly(RejectReason.INVALID, RejectReason.INVALID, RejectReason.TOO_LARGE);
        assertThat(answers.get(2).message()).contains("exceeds the shard's limit");
        assertThat(standby.digest().join().sha256()).isEqualTo(before.sha256());
        assertThat(standby.status().applied()).isEqualTo(new Lsn(3));

        assertThat(stream(request(flipped(rest)), whole).answers().get(1).refusal())
                .isEmpty();
        assertThat(standby.digest().join().sha256())
                .isEqualTo(primary.digest().join().sha256());
    }

    /** As behind a primary that was put back to an image of its disks: one history, and other entries. */
    @Test
    void aStandbyWithAnEntryThatThePrimaryHasForgottenCountsForNothingAndIsSentNothing() {
        attach(second, 0);
        List<LogEntry> log = new ArrayList<>(log());
        LogEntry last = log.get(log.size() - 1);
        log.add(new LogEntry(last.lsn().next(), last.epoch(), last.timestampMillis(), record("forgotten")));
        assertThat(send(batch(log))).isEmpty();
        shipping.add(new Shipping(first));
        awaitProblem("this log ends with");

        try (LoggedLines lines = new LoggedLines("io.quorate.statemachine.cluster.ship")) {
            assertThat(append("in its place", IN_VAIN).missing()).containsExactly("standby " + SLOT);
            assertThat(append("behind it", IN_VAIN).missing()).containsExactly("standby " + SLOT);

            awaitProblem("the logs differ");
            assertThat(lines.all())
                    .anyMatch(line -> line.matches("ERROR .*shipping to the standby has stopped.*the logs differ"));
        }
        long batches = wire.batches();
        primary.shipping().demote(Optional.empty(), PATIENCE).join();
        double failures = metric("failures.total", SLOT);
        await("also from a demoted primary")
                .atMost(PATIENCE)
                .until(() -> metric("failures.total", SLOT) > failures + 1);
        assertThat(standby.status().applied()).isEqualTo(last.lsn().next());
        assertThat(wire.batches()).as("it depends on no second comparison").isEqualTo(batches);
        assertThat(metric("problems", SLOT)).isOne();
        assertThat(standby.status().health())
                .as("at this feature level its replicas may be of builds that go on")
                .isEmpty();
    }

    /** The same at a later feature level; and the primary had gone through an election that it has forgotten, too. */
    @Test
    void aStandbyWithAnotherEntryStopsForGoodWhoeverSendsNextUntilItIsPromoted() {
        primary.raiseVersions(new LogVersions(VersionSupport.DIVERGENCE, 1), PATIENCE)
                .join();
        change(new SlotCommand(
                Operation.CREATE, SLOT, Lsn.ZERO, 0, second.peer("n1").address(), false));
        List<LogEntry> log = new ArrayList<>(log());
        LogEntry last = log.get(log.size() - 1);
        log.add(new LogEntry(last.lsn().next(), last.epoch() + 1, last.timestampMillis(), record("forgotten")));
        assertThat(send(batch(log))).isEmpty();
        append("in its place", PATIENCE);
        append("behind it", PATIENCE);
        Bytes uncompared = batch(log().subList(log.size(), log.size() + 1));
        assertThat(sendIn(last.epoch(), uncompared)).as("by its last entry").contains(RejectReason.STALE_EPOCH);

        try (LoggedLines lines = new LoggedLines("io.quorate.statemachine");
                Shipping sender = new Shipping(first)) {
            awaitProblem("the logs differ");
            assertThat(lines.all()).anyMatch(line -> line.matches("ERROR .*stopped at entry.*the logs differ.*"));
            assertThat(sender.progress(primary.descriptor(), SLOT).orElseThrow().applied())
                    .isEqualTo(Lsn.ZERO);
        }
        restartStandby();
        long batches = wire.batches();
        shipping.add(new Shipping(first));

        assertThat(send(uncompared)).contains(RejectReason.OTHER_HISTORY);
        awaitProblem("it takes no more");
        assertThat(wire.batches()).isEqualTo(batches);
        assertThat(standby.status().applied()).isEqualTo(last.lsn().next());
        assertThat(standby.status().health().orElseThrow()).contains("the logs differ");
        assertThat(standby.shipping().promote(false, PATIENCE).join()).isInstanceOf(Committed.class);
        assertThat(standby.status().health()).isEmpty();
    }

    @Test
    void aFormerLeaderIsRefusedAndThePresentOneIsHeardWhateverEpochWasClaimed() {
        append("a", PATIENCE);
        long epoch = primary.status().epoch();
        int had = log().size();
        long token = send(batch(log()), epoch, 0, Lsn.ZERO, false).token();
        send(batch(List.of()), epoch, token, new Lsn(had), false);
        Bytes foreign = new ShippedEntries(LogHistory.of(new UUID(7, 7)), 0, log()).encode(Compression.NONE);
        assertThat(sendIn(epoch + 1, batch(List.of()))).isEmpty();
        assertThat(sendIn(epoch + 1, foreign)).contains(RejectReason.OTHER_HISTORY);
        assertThat(sendIn(epoch, batch(log())))
                .as("neither a question nor another log fences")
                .isEmpty();

        assertThat(sendIn(Long.MAX_VALUE, batch(log()))).isEmpty();
        append("b", PATIENCE);

        assertThat(sendIn(epoch, foreign)).contains(RejectReason.OTHER_HISTORY);
        ShipAnswer late = send(batch(log()), epoch, token, new Lsn(had), false);
        assertThat(late.refusal()).as("it led before the fence").contains(RejectReason.STALE_EPOCH);
        assertThat(standby.status().applied()).isEqualTo(new Lsn(had));
        assertThat(send(batch(List.of()), epoch, late.token(), Lsn.ZERO, true).refusal())
                .contains(RejectReason.STALE_EPOCH);
        assertThat(standby.shipping().silence())
                .as("its farewell does not count")
                .isPresent();
        assertThat(send(batch(log()))).as("a restore has no epoch").isEmpty();

        attach(second, 0);
        shipping.add(new Shipping(first));
        assertThat(append("c", PATIENCE).missing()).isEmpty();
        change(SlotCommand.of(Operation.PAUSE, SLOT));
        awaitWatch(false);
        assertThat(wire.overheard())
                .isNotEmpty()
                .allMatch(sent -> ShipRequest.decode(sent).epoch() == epoch);
    }

    /** A former primary remembers the checksum of the last entry that it followed, not of the last that it has. */
    @Test
    void theTwoMayChangePlacesAgainAndAgain() {
        shipping.addAll(List.of(new Shipping(first), new Shipping(second)));
        for (InProcessCluster to : List.of(second, first, second)) {
            attach(to, 0);
            assertThat(append("entry", PATIENCE).missing()).isEmpty();
            primary.shipping().demote(Optional.empty(), PATIENCE).join();
            await().atMost(PATIENCE)
                    .until(() ->
                            standby.status().applied().equals(primary.status().applied()));
            standby.shipping().promote(false, PATIENCE).join();
            ManagedShard former = primary;
            primary = standby;
            standby = former;
        }
    }

    @Test
    void batchesThatLingerLeaveWhetherTheyFillOrNot() {
        change(new SlotCommand(
                Operation.CREATE, SLOT, Lsn.ZERO, 0, second.peer("n1").address() + " batch=7,100,50", true));
        shipping.add(new Shipping(first));
        for (int i = 0; i < 150; i++) {
            primary.append(record("x".repeat(i + 1)), WriteConcern.MAJORITY, PATIENCE);
        }

        Committed last = append("last", PATIENCE);

        assertThat(last.missing()).isEmpty();
        assertThat(standby.status().applied()).isGreaterThanOrEqualTo(last.lsn());
    }

    @Test
    void batchesThatTheStandbyFindsTooLargeGetSmaller() {
        BatchLimits small = new BatchLimits(4096, 4096, 100, 4, 1000, 1 << 20);
        try (InProcessCluster third = new InProcessCluster(
                directory.resolve("c"),
                List.of(Ledger::new),
                config -> config.withRaft(config.raft().withBatches(small)))) {
            third.leader(third.foundStandby(1, "s1", Ledger.NAME));
            change(new SlotCommand(
                    Operation.CREATE, SLOT, Lsn.ZERO, 0, third.peer("n1").address() + " batch=100,16000,0", true));
            Lsn written = new Lsn(primary.status().applied().value() + 20);
            for (int i = 0; i < 20; i++) {
                primary.append(record("x".repeat(1000)), WriteConcern.MAJORITY, PATIENCE);
            }
            await().atMost(PATIENCE).until(() -> primary.status().applied().compareTo(written) >= 0);
            shipping.add(new Shipping(first));

            assertThat(append("last", PATIENCE).missing()).isEmpty();
            assertThat(metric("failures.total", SLOT)).isPositive();
        }
    }

    @Test
    void writesSayThatAStandbyLacksThemAndItsPromotionFencesAlsoOnceItsSlotIsInvalidated() {
        attach(second, 100);
        primary.append(record("x".repeat(1000)), WriteConcern.MAJORITY, PATIENCE);
        await().atMost(PATIENCE).until(() -> primary.slots().get(0).slot().condition() == Slot.Condition.INVALIDATED);

        assertThat(append("alone", PATIENCE).missing()).containsExactly("standby " + SLOT);
        send(batch(log().subList(0, 1)));
        assertThatAPromotionFences();
    }

    private void assertThatAPromotionFences() {
        standby.shipping().promote(false, PATIENCE).join();
        shipping.add(new Shipping(first));
        await().atMost(PATIENCE)
                .until(primary.shipping()::standing, now -> now.fork().isPresent());
    }

    @Test
    void aPauseLetsWritesGoOnAloneUntilTheStandbyCatchesUpOrIsPromoted() {
        attach(second, 0);
        shipping.add(new Shipping(first));
        assertThat(append("both", PATIENCE).missing()).isEmpty();
        change(SlotCommand.of(Operation.PAUSE, SLOT));
        await("its metrics end with its sender")
                .atMost(PATIENCE)
                .until(() -> primary.metrics().getNames().stream().noneMatch(name -> name.contains(";slot=")));

        assertThat(append("alone", PATIENCE).missing()).isEmpty();

        change(SlotCommand.of(Operation.RESUME, SLOT));
        Lsn last = append("both again", PATIENCE).lsn();
        assertThat(standby.status().applied()).isGreaterThanOrEqualTo(last);
        shipping.forEach(Shipping::close);
        change(SlotCommand.of(Operation.PAUSE, SLOT));
        assertThatAPromotionFences();
    }

    @Test
    void aStandbyThatHangsHoldsNoOtherBackAndEachHasItsOwnNumbers() throws IOException {
        try (ServerSocket hanging = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            change(new SlotCommand(
                    Operation.CREATE, "slow", Lsn.ZERO, 0, "127.0.0.1:" + hanging.getLocalPort(), false));
            attach(second, 0);
            shipping.add(new Shipping(first));

            for (int i = 0; i < 50; i++) {
                assertThat(append("x".repeat(1000), PATIENCE).missing()).isEmpty();
            }

            await().atMost(PATIENCE)
                    .until(() -> metric("lag.bytes", "slow") > 50_000 && metric("lag.bytes", SLOT) == 0);
            assertThat(metric("lag.entries", "slow")).isGreaterThan(50);
            assertThat(metric("lag.seconds", "slow")).isPositive();
            assertThat(metric("problems", "slow")).isOne();
            assertThat(metric("problems", SLOT)).isZero();
        }
    }

    @Test
    void theFarewellOfAnotherLogDoesNotEndTheWatchForThePrimary() {
        append("entry", PATIENCE);
        long token = send(batch(log()), 0, false).token();
        send(batch(List.of()), token, false);
        assertThat(standby.shipping().silence()).isPresent();
        Bytes foreign = new ShippedEntries(LogHistory.of(new UUID(7, 7)), 0, List.of()).encode(Compression.NONE);

        assertThat(send(foreign, 0, true).refusal()).contains(RejectReason.OTHER_HISTORY);

        assertThat(standby.shipping().silence()).isPresent();
        send(batch(List.of()), 0, true);
        assertThat(standby.shipping().silence()).isEmpty();
    }

    private void awaitWatch(boolean watched) {
        await().atMost(PATIENCE).until(() -> standby.shipping().silence().isPresent() == watched);
    }

    @Test
    void allThatAPrimarySentChangesNothingWhenItIsReplayedNotEvenItsFarewell() {
        attach(second, 0);
        shipping.add(new Shipping(first));
        append("before", PATIENCE);
        awaitWatch(true);
        change(SlotCommand.of(Operation.PAUSE, SLOT));
        awaitWatch(false);
        assertThat(standby.shipping().primary().orElseThrow().lsn()).isGreaterThan(Lsn.ZERO);
        List<Bytes> overheard = wire.overheard();
        assertThat(overheard).anyMatch(request -> ShipRequest.decode(request).farewell());
        change(SlotCommand.of(Operation.RESUME, SLOT));
        append("behind", PATIENCE);
        awaitWatch(true);
        String digest = primary.digest().join().sha256();
        shipping.forEach(Shipping::close);

        assertThat(stream(overheard.toArray(Bytes[]::new)).answers()).hasSameSizeAs(overheard);

        assertThat(standby.shipping().silence()).as("it would still take over").isPresent();
        assertThat(standby.digest().join().sha256()).isEqualTo(digest);
    }
}
