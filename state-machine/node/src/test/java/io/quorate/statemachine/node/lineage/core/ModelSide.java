package io.quorate.statemachine.node.lineage.core;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** A shard name in a cluster, which acts on its family as a node does. All sides share one clock, which may stand still. */
final class ModelSide {
    final Side side;
    Family family = Family.EMPTY;
    Generation generation = Generation.FIRST;
    boolean exists = true;
    boolean standby;
    ShardGuard guard = ShardGuard.ABSENT;
    LogHistory history = LogHistory.NONE;
    Optional<Lsn> splitAfter = Optional.empty();

    private final AtomicLong clock;

    ModelSide(int number, boolean standby, AtomicLong clock) {
        this(number, "s", standby, clock);
    }

    ModelSide(int cluster, String shard, boolean standby, AtomicLong clock) {
        this.side = new Side(new ClusterId(new UUID(0, cluster)), new ShardId(shard));
        this.standby = standby;
        this.clock = clock;
        if (!standby) {
            history = LogHistory.of(member().descriptor().groupId());
        }
    }

    FamilyMember member() {
        List<Peer> peers = List.of(new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:1", Role.VOTER));
        return new FamilyMember(
                new ShardDescriptor(side.cluster(), side.shard(), generation, "kv", peers),
                standby,
                guard,
                history,
                false,
                splitAfter);
    }

    boolean takesWrites() {
        return exists && !standby;
    }

    void record() {
        if (exists && history.life() > 0) {
            family = member().recordIn(new ArbiterLoss(member(), family).recorded(clock.get()), clock.get());
        }
        family = family.with(new Family.Site(side, 1, List.of("127.0.0.1:1")));
    }

    void shipTo(ModelSide follower) {
        shipTo(follower, history);
    }

    /** @param received the part of this log's history that arrives */
    void shipTo(ModelSide follower, LogHistory received) {
        record();
        Family.Attachment attachment =
                new Family.Attachment(side, member().generation(), follower.slot(), List.of("127.0.0.1:1"));
        follower.family = follower.member().attach(follower.family.merge(family), attachment, clock.get());
        follower.history = received;
        follower.record();
        family = family.merge(follower.family);
    }

    String slot() {
        return side.toString();
    }

    void detach(ModelSide follower) {
        family = member().detach(family, follower.slot());
    }

    void setArbiter(ModelSide follower) {
        guard = new ShardGuard(ShardGuard.Restriction.NEEDS_LEASE, Bytes.utf8("terms" + clock.incrementAndGet()));
        follower.guard = new ShardGuard(ShardGuard.Restriction.NO_PROMOTION, Bytes.utf8("terms"));
        record();
    }

    void promote(boolean besides) {
        Lsn after = new Lsn(10L * history.life());
        history = history.promoted(member().descriptor().groupId(), after, besides);
        standby = false;
        guard = ShardGuard.ABSENT;
        record();
    }

    void split(Lsn after) {
        standby = true;
        splitAfter = Optional.of(after);
        record();
    }

    void splitAsRelease05(Lsn after) {
        UUID group = member().descriptor().groupId();
        LogHistory halves = history.promoted(group, after, false);
        family = family.with(new Family.Promotion(side, member().generation(), halves, family.nextStamp(1L << 52)))
                .with(new Declaration(side, Declaration.Item.SPLIT, group.toString(), 0, halves.life(), ""));
        split(after);
    }

    void remove() {
        exists = false;
        guard = ShardGuard.ABSENT;
        family.presenceOf(side).ifPresent(presence -> family = family.with(presence.removedUpTo(generation.value())));
    }

    /** Creates the shard again as a standby, which a restore does too. */
    void create(LogHistory content) {
        exists = true;
        standby = true;
        generation = generation.next();
        history = content;
        record();
    }

    Optional<String> restoreObstacle() {
        return member().restoreObstacle(family);
    }

    /** Exchanges notes with another side, which acts on the note before it answers. */
    void call(ModelSide other) {
        other.family = other.family.merge(family);
        other.obey();
        family = family.merge(other.family);
        obey();
    }

    void obey() {
        if (!exists || history.life() == 0) {
            return;
        }
        FamilyMember member = member();
        member.dueConfirmation(family).ifPresent(link -> {
            guard = member.hasLostPrimary(family) ? ShardGuard.ABSENT : guard;
            family = family.with(link);
        });
        member.successor(family).filter(promotion -> !standby).ifPresent(promotion -> {
            if (!history.isContinuedBy(Timelines.continuation(history, promotion.history()))) {
                throw new AssertionError("the shard would refuse this demotion");
            }
            standby = true;
        });
    }
}
