package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.AgreedVersions;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.apply.WriterSessions;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.Fuzz;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionRange;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.ShippedState.Copy;
import io.quorate.wal.ship.ShippedState.Range;
import io.quorate.wal.slot.Slots;
import io.quorate.wal.stripe.StripedObjects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class FollowedLogTest {
    private static final UUID PRIMARY = new UUID(0, 1);
    private static final UUID STANDBY = new UUID(0, 2);
    private static final LogHistory HISTORY = LogHistory.of(PRIMARY);

    private final FollowedLog log = FollowedLog.standby();

    private static LogEntry entry(long lsn, String text) {
        return new LogEntry(new Lsn(lsn), 1, 0, LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text)));
    }

    private static ShippedEntries shipped(int before, LogEntry... entries) {
        return new ShippedEntries(HISTORY, before, List.of(entries));
    }

    private static ShippedState part(long copy, int number, boolean last) {
        Range all = new Range(0, Bytes.EMPTY, Optional.empty());
        return new ShippedState(new Copy(copy, HISTORY, new Lsn(50), 9, 77), number, last, false, all, List.of());
    }

    private static void assertRefused(Optional<Rejected> objection, RejectReason reason, String why) {
        assertThat(objection.orElseThrow().reason()).isEqualTo(reason);
        assertThat(objection.orElseThrow().message()).contains(why);
    }

    @Test
    void itTakesWhatFollowsAndNothingElse() {
        assertThat(log.objectionTo(shipped(0, entry(1, "a")), Lsn.ZERO)).isEmpty();
        assertRefused(log.objectionTo(shipped(0, entry(2, "a")), Lsn.ZERO), RejectReason.GAP, "from 1 on are missing");
        log.followed(HISTORY, entry(1, "a"));
        assertThat(log.objectionTo(shipped(0, entry(1, "a"), entry(2, "b")), new Lsn(1)))
                .isEmpty();
        assertThat(log.objectionTo(shipped(entry(1, "a").checksum(), entry(2, "b")), new Lsn(1)))
                .isEmpty();
        String differs = "the logs differ";
        assertRefused(
                log.objectionTo(shipped(0, entry(1, "x"), entry(2, "b")), new Lsn(1)),
                RejectReason.OTHER_HISTORY,
                differs);
        assertRefused(log.objectionTo(shipped(5, entry(2, "b")), new Lsn(1)), RejectReason.OTHER_HISTORY, differs);
    }

    @Test
    void anotherLastEntryOfItsOwnPrimaryStopsItUntilItIsPromoted() {
        Lsn last = new Lsn(1);
        log.followed(HISTORY, entry(1, "a"));
        log.stopIfDiverged(shipped(5, entry(3, "behind a gap")), last);
        log.stopIfDiverged(new ShippedEntries(LogHistory.of(STANDBY), 0, List.of(entry(1, "foreign"))), last);
        assertThat(log.standing().problem()).isEmpty();
        log.drainChange();

        log.stopIfDiverged(shipped(0, entry(1, "x")), last);

        FollowedLog restarted = FollowedLog.load(log.drainChange().orElseThrow());
        assertRefused(restarted.objectionTo(shipped(0, entry(2, "b")), last), RejectReason.OTHER_HISTORY, "no more");
        assertThat(restarted.answerToPromotion(FollowedLog.promotion(STANDBY, false)))
                .isEmpty();
        restarted.promote(promotion(2));
        assertThat(restarted.standing().problem()).isEmpty();
    }

    @Test
    void aFormerPrimaryIsNotStoppedByTheChecksumOfWhatItFollowedBefore() {
        LogVersions versions = new LogVersions(VersionSupport.DIVERGENCE, 1);
        AgreedVersions agreed = new AgreedVersions(
                new VersionSupport(VersionSupport.FEATURE_LEVELS, new VersionRange(1, 1)), Optional.empty(), versions);
        BatchSequencer sequencer = new BatchSequencer(
                new WriterSessions(SessionLimits.FEATURE_LEVEL_1),
                new SystemState(agreed, new Slots(), new StripedObjects(), log),
                Lsn.ZERO,
                0);
        List<LogEntry> own = new ArrayList<>();
        BiConsumer<EntryKind, Bytes> commit = (kind, payload) -> sequencer.apply(
                new EntryBatch(
                        new ClusterId(STANDBY), Generation.FIRST, 0, List.of(LogRecord.sessionless(kind, payload))),
                1,
                entry -> ApplyResult.OK,
                own::add);
        commit.accept(EntryKind.SHIPPED, shipped(0, entry(1, "a")).encode(Compression.NONE));
        commit.accept(EntryKind.PROMOTE, FollowedLog.promotion(STANDBY, false));
        commit.accept(EntryKind.DEMOTE, Bytes.EMPTY);

        ShippedEntries itsLast = new ShippedEntries(log.standing().history(), 0, List.of(own.get(1), entry(3, "b")));
        commit.accept(EntryKind.SHIPPED, itsLast.encode(Compression.NONE));

        assertThat(log.standing().problem()).isEmpty();
        assertThat(sequencer.applied()).isEqualTo(new Lsn(3));
    }

    @Property
    void whatIsStoredBrokenWithTheRightChecksumIsReadOrRefused(@ForAll long seed) {
        FollowedLog following = FollowedLog.standby();
        following.followed(HISTORY, entry(1, "a"));
        Bytes stored = new Fuzz(seed).forged(following.drainChange().orElseThrow());
        Fuzz.readsOrRefuses(() -> FollowedLog.load(stored).standing(), CorruptFormatException.class);
    }

    @Test
    void aStateComesInPartsOneBehindTheOther() {
        assertRefused(log.objectionTo(part(1, 1, false), Lsn.ZERO), RejectReason.GAP, "earlier parts");
        log.copied(part(1, 0, false));
        assertThat(log.isCopying()).isTrue();
        assertRefused(log.objectionTo(shipped(0, entry(1, "a")), Lsn.ZERO), RejectReason.GAP, "being copied");
        assertThat(log.isNew(part(1, 0, false))).isFalse();
        assertRefused(log.objectionTo(part(1, 2, false), Lsn.ZERO), RejectReason.GAP, "earlier parts");
        assertThat(log.objectionTo(part(2, 0, false), Lsn.ZERO))
                .as("another copy begins")
                .isEmpty();
        assertThat(log.isNew(part(2, 0, false))).isTrue();
        log.copied(part(1, 1, true));
        assertThat(log.isCopying()).isFalse();
        assertThat(log.standing().history()).isEqualTo(HISTORY);
        for (int number = 0; number < 2; number++) {
            ShippedState again = part(1, number, number == 1);
            assertThat(log.objectionTo(again, new Lsn(50))).isEmpty();
            assertThat(log.isNew(again)).as("part %d again", number).isFalse();
        }
        assertRefused(log.objectionTo(part(3, 0, false), new Lsn(50)), RejectReason.OTHER_HISTORY, "create it anew");
    }

    @Test
    void partsOfAnEarlierStateThatComeAgainAreNotMixedWithThoseOfALaterOne() {
        log.copied(part(2, 0, false));
        assertRefused(log.objectionTo(part(1, 1, true), Lsn.ZERO), RejectReason.GAP, "earlier parts");
        log.copied(part(1, 0, false));
        assertRefused(log.objectionTo(part(2, 1, true), Lsn.ZERO), RejectReason.GAP, "earlier parts");
    }

    private static Optional<Rejected> refusal(FollowedLog log, Bytes group) {
        return log.answerToPromotion(group).map(Rejected.class::cast);
    }

    @Test
    void aLogDiesNoMoreOftenThanItsFormAllows() {
        log.followed(HISTORY, entry(1, "a"));
        for (int life = 2; life <= LogHistory.MOST; life++) {
            assertThat(log.answerToPromotion(FollowedLog.promotion(STANDBY, false)))
                    .isEmpty();
            log.promote(promotion(life));
            log.demote(Bytes.EMPTY);
        }
        assertRefused(refusal(log, FollowedLog.promotion(STANDBY, false)), RejectReason.INVALID, "the most it may");
        assertThat(FollowedLog.load(log.drainChange().orElseThrow()).standing()).isEqualTo(log.standing());
    }

    private LogEntry promotion(long lsn) {
        return new LogEntry(
                new Lsn(lsn), 1, 0, LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(STANDBY, false)));
    }

    @Test
    void oncePromotedItTakesNothingFromThePrimaryWhichIsAStandbyThen() {
        Bytes group = FollowedLog.promotion(STANDBY, false);
        assertRefused(refusal(log, group), RejectReason.INVALID, "whole state");
        log.followed(HISTORY, entry(1, "a"));
        assertThat(log.answerToPromotion(group)).isEmpty();
        log.promote(promotion(2));
        assertThat(log.isStandby()).isFalse();
        assertRefused(log.objectionTo(shipped(0, entry(2, "b")), new Lsn(2)), RejectReason.OTHER_HISTORY, "no standby");
        assertThat(log.answerToPromotion(group)).as("repeated").contains(new Committed(new Lsn(2), ApplyResult.OK));
        assertRefused(refusal(log, FollowedLog.promotion(PRIMARY, false)), RejectReason.INVALID, "no standby");

        FollowedLog old = FollowedLog.primary(PRIMARY);
        assertRefused(old.demote(HISTORY.encode()), RejectReason.OTHER_HISTORY, "nobody who followed");
        assertThat(old.isStandby()).isFalse();
        assertThat(old.demote(log.standing().history().encode())).isEmpty();
        assertThat(old.isStandby()).isTrue();
        assertThat(old.standing().fork()).contains(new Lsn(1));
        assertThat(FollowedLog.load(old.drainChange().orElseThrow()).standing()).isEqualTo(old.standing());
        ShippedEntries back = new ShippedEntries(log.standing().history(), 0, List.of(promotion(2)));
        assertThat(old.objectionTo(back, new Lsn(1))).isEmpty();
        assertRefused(old.objectionTo(back, new Lsn(2)), RejectReason.OTHER_HISTORY, "in another way");
    }

    @Test
    void itIsStoredWithTheState() {
        log.copied(part(8, 0, false));
        Bytes stored = log.drainChange().orElseThrow();
        assertThat(log.drainChange()).isEmpty();
        FollowedLog loaded = FollowedLog.load(stored);
        assertThat(loaded.standing()).isEqualTo(log.standing());
        assertThat(loaded.isNew(part(8, 0, false))).isFalse();
        assertThat(loaded.drainChange()).isEmpty();
        for (int bit = 0; bit < 8 * stored.length(); bit++) {
            byte[] flipped = stored.toArray();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> FollowedLog.load(Bytes.wrap(flipped))).isInstanceOf(CorruptFormatException.class);
        }
    }

    @Test
    void theEpochOfTheLastEntryIsStoredUnlessAnEarlierBuildDidThat() {
        log.followed(HISTORY, entry(1, "a"));
        Bytes stored = log.drainChange().orElseThrow();
        assertThat(FollowedLog.load(stored).standing().epoch()).isOne();
        Bytes head = stored.slice(0, stored.length() - Long.BYTES - Integer.BYTES);
        ByteBuffer earlier = ByteBuffer.allocate(head.length() + Integer.BYTES)
                .put(head.buffer())
                .putInt(head.crc32c());
        assertThat(FollowedLog.load(Bytes.wrap(earlier.array())).standing())
                .isEqualTo(new FollowedLog.Standing(true, false, HISTORY, Optional.empty()));
        log.promote(promotion(2));
        assertThat(log.standing().epoch()).as("of another life").isZero();
    }

    @Test
    void whoIsSucceededForGoodIsNeverPromoted() {
        FollowedLog old = FollowedLog.primary(PRIMARY);
        LogHistory successor = old.standing().history().promoted(STANDBY, new Lsn(7), false);
        assertThat(old.demote(FollowedLog.succession(successor, false))).isEmpty();
        Bytes promotion = FollowedLog.promotion(PRIMARY, false);
        assertThat(old.answerToPromotion(promotion)).as("so far it may go back").isEmpty();
        assertThat(old.demote(FollowedLog.succession(successor, true))).isEmpty();
        assertThat(old.standing().fork()).contains(new Lsn(7));
        FollowedLog restarted = FollowedLog.load(old.drainChange().orElseThrow());
        for (FollowedLog log : List.of(old, restarted)) {
            assertThat(log.answerToPromotion(promotion))
                    .hasValueSatisfying(answer -> assertThat(answer.toString()).contains("for good"));
        }
    }
}
