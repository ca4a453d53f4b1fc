package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.LogFork;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ForkSearch;
import io.quorate.wal.ship.ForkSearch.Bounds;
import io.quorate.wal.ship.ForkSearch.Match;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Compares the log of a former primary with that of the standby that took its place, over the connections that ship the log. Where they
 * cannot be compared, it falls back on what a standby confirmed, so the result is never after the real fork. Blocking; used once, on the
 * former primary's leader.
 */
final class ForkFinder {
    private final ManagedShard shard;
    private final Lsn promotion;
    private final Function<String, StandbyLink> connect;
    private final List<String> problems = new ArrayList<>();

    /** @param promotion the last entry that the successor had when it was promoted */
    ForkFinder(ManagedShard shard, Lsn promotion, Function<String, StandbyLink> connect) {
        this.shard = shard;
        this.promotion = promotion;
        this.connect = connect;
    }

    LogFork find(Optional<ShipTarget> successor) {
        Lsn end = min(shard.status().applied(), promotion);
        List<SlotSource> standbys = shard.slots().stream()
                .map(SlotStatus::slot)
                .filter(slot -> !slot.target().isEmpty() && !ArchiveTarget.isOne(slot.target()))
                .map(slot -> new SlotSource(shard, slot.name(), slot.target()))
                .toList();
        for (SlotSource standby : standbys) {
            ShipTarget target = ShipTarget.parse(standby.target());
            for (String address : target.addresses()) {
                Optional<Bounds> bounds = search(standby, target, address, end);
                if (bounds.isPresent()) {
                    return narrowed(
                            bounds.get(),
                            List.of(standby),
                            "one of the logs no longer has the entries where they diverge");
                }
            }
        }
        Optional<Bounds> elsewhere = successor.flatMap(target -> target.addresses().stream()
                .map(address -> search(new SlotSource(shard, "successor", target.toString()), target, address, end))
                .filter(Optional::isPresent)
                .findFirst()
                .orElse(Optional.empty()));
        if (elsewhere.isPresent()) {
            return narrowed(elsewhere.get(), standbys, "one of the logs no longer has the entries where they diverge");
        }
        return narrowed(
                new Bounds(Lsn.ZERO, end),
                standbys,
                problems.isEmpty() ? "the shard has no slot that names its successor" : String.join("; ", problems));
    }

    /** Empty if the successor does not answer at this address. */
    private Optional<Bounds> search(SlotSource standby, ShipTarget target, String address, Lsn end) {
        try (StandbyLink link = connect.apply(address)) {
            ShipWindow window = new ShipWindow(link, (answer, after) -> {});
            return Optional.of(ForkSearch.search(
                    end,
                    lsn -> Match.of(
                            standby.checksum(lsn), checksumIn(window.ask(standby.checksumQuery(target, lsn))))));
        } catch (StandbyLostException | ReadUnavailableException e) {
            problems.add(address + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private int checksumIn(ShipAnswer answer) {
        LogHistory own = shard.shipping().standing().history();
        if (answer.refusal().equals(Optional.of(RejectReason.UNKNOWN_SHARD))
                || !own.isContinuedBy(answer.history())
                || !answer.history().lives().get(own.life()).after().equals(promotion)) {
            throw new StandbyLostException("it does not serve the successor");
        }
        return answer.checksum().orElseThrow(() -> new StandbyLostException("its build does not compare logs"));
    }

    /** @param candidates the slots of which one served the successor */
    private static LogFork narrowed(Bounds bounds, List<SlotSource> candidates, String doubt) {
        Lsn common = bounds.common();
        if (!common.equals(bounds.atMost())) {
            Lsn confirmed = candidates.stream()
                    .map(slot -> slot.lastConfirmation().orElse(Lsn.ZERO))
                    .min(Lsn::compareTo)
                    .orElse(Lsn.ZERO);
            common = confirmed.compareTo(common) > 0 ? min(confirmed, bounds.atMost()) : common;
        }
        return new LogFork(common, common.equals(bounds.atMost()) ? Optional.empty() : Optional.of(doubt));
    }

    private static Lsn min(Lsn one, Lsn other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
