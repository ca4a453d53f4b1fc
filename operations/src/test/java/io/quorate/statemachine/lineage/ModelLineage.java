package io.quorate.statemachine.lineage;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.lineage.Family.Link;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** One cluster's family. It applies the real rules in the order in which {@link LineageKeeper} and {@link LocalFamilies} do. */
public final class ModelLineage {
    /** The cluster's shard, as its leader sees it. */
    public record Replica(
            ShardDescriptor descriptor, Standing standing, Map<String, ShipTarget> slots, boolean hasFiles) {
        FamilyMember member() {
            return new FamilyMember(
                    descriptor,
                    standing.standby(),
                    standing.guard(),
                    standing.history(),
                    standing.fork().filter(last -> standing.succeeded()));
        }

        List<ShipTarget> receivers() {
            return List.copyOf(slots.values());
        }
    }

    private final Side side;
    private final String address;
    private final LongSupplier clock;
    private Family family = Family.EMPTY;

    public ModelLineage(Side side, String address, LongSupplier clock) {
        this.side = side;
        this.address = address;
        this.clock = clock;
    }

    public Family family() {
        return family;
    }

    public boolean isEmpty() {
        return family == Family.EMPTY;
    }

    public void learn(Family other) {
        family = family.merge(other);
    }

    /** Makes this cluster a side of the family. */
    public void join() {
        if (family.siteOf(side).isEmpty()) {
            family = family.with(new Family.Site(side, family.nextStamp(clock.getAsLong()), List.of(address)));
        }
    }

    /** Takes over the family of a backup. */
    public void adopt(Family saved, ModelLineage origin) {
        learn(saved);
        join();
        family = Declarations.withRestore(family, side, origin.side, clock.getAsLong());
    }

    /** Records the restore of an independent copy. */
    public void separate(Replica restored) {
        family =
                Declarations.withRestoredCopy(family, side, restored.member().generation(), address, clock.getAsLong());
    }

    public boolean takesPart() {
        return !isEmpty() && !family.isDetached(side);
    }

    public void record(Replica replica) {
        if (!isEmpty() && replica.standing().history().life() > 0) {
            family = replica.member().recordIn(family, clock.getAsLong());
            join();
            family = declarations(replica).withPrimary(1, replica.hasFiles(), clock.getAsLong());
        }
    }

    public void recordRemoval(long upToGeneration) {
        family = family.withRemoval(side, upToGeneration);
    }

    public void recordLosses(List<PossibleLoss> losses) {
        family = isEmpty() ? family : Declarations.withLosses(family, side, losses, clock.getAsLong());
    }

    private Declarations declarations(Replica replica) {
        return new Declarations(replica.member(), family);
    }

    /** Returns the losses that a promoted shard has to record now. */
    public List<PossibleLoss> takeDueLosses(Replica replica) {
        List<PossibleLoss> due = declarations(replica).dueLosses(clock.getAsLong());
        if (!due.isEmpty()) {
            family = declarations(replica).withLossesReported(clock.getAsLong());
        }
        return due;
    }

    /** A sender does this on each new connection. */
    public void introduce(Replica primary, String slot, ModelLineage other, Replica standby) {
        join();
        record(primary);
        Family.Attachment attachment = new Family.Attachment(
                side,
                primary.member().generation(),
                slot,
                primary.slots().get(slot).addresses());
        other.family = standby.member().attach(other.family.merge(family), attachment, clock.getAsLong());
        other.join();
        learn(other.family);
    }

    /** Returns true if a promoted receiver must not fence this primary by its history. */
    public boolean mayBeCopy(Replica primary, ModelLineage other, LogHistory receiver) {
        return primary.member().mayBeCopy(family.merge(other.family), receiver, other.side::equals);
    }

    public boolean calls(ModelLineage other) {
        return family.partnersOf(side).contains(other.side);
    }

    public boolean watches(ModelLineage other) {
        return calls(other) && family.mustWatch(side, other.side);
    }

    public boolean isHalf(LogHistory history) {
        return family.isHalfOf(side, history);
    }

    public boolean isCopyOf(LogHistory original, LogHistory own) {
        return family.areSeparate(original, own);
    }

    public boolean isFenced(Replica replica) {
        return replica.member().successor(family).isPresent();
    }

    public Optional<LineageKeeper.Successor> successorOf(Replica replica) {
        return LineageKeeper.successorOf(replica.member(), family);
    }

    /** Returns true if a standby waits for a primary. */
    public boolean isAttached(Replica replica) {
        return replica.member().armedLink(family).isPresent();
    }

    /** Does what the family demands, and returns the history with which the shard has to be demoted. */
    public Optional<LogHistory> obey(Replica replica) {
        FamilyMember member = replica.member();
        Optional<LogHistory> demotion = member.successor(family)
                .filter(promotion -> !member.standby())
                .map(promotion -> Timelines.continuation(member.history(), promotion.history()));
        if (demotion.isEmpty()) {
            for (Link link : member.droppedLinks(family, replica.slots().keySet())) {
                family = family.with(link.at(Family.Stage.DETACHING));
            }
            member.dueConfirmation(family).ifPresent(link -> family = family.with(link));
        }
        return demotion;
    }

    public void promotedItself(Replica replica) {
        family = replica.member().takeOver(family, clock.getAsLong());
    }

    /** Returns whether a standby that has no slot has this name. */
    public boolean giveUp(Replica replica, String slot) {
        boolean known = declarations(replica).linkNamed(slot).isPresent();
        family = declarations(replica).givingUp(slot, clock.getAsLong());
        return known;
    }

    public void dropped(Replica replica, String slot) {
        family = replica.member().detach(family, slot);
    }

    /** Returns true if a restored shard has to stay a standby. */
    public boolean holds(Replica restored) {
        boolean held = restored.member().restoreObstacle(family).isPresent();
        family = held ? restored.member().withPresence(family, true, clock.getAsLong()) : family;
        return held;
    }

    public boolean reportsIdleStandby(Replica replica) {
        return new FamilyFindings(replica.member(), family).ofIdleStandby().isPresent();
    }

    public ClusterFinding ofRival(ModelLineage rival) {
        return FamilyFindings.ofWritableSide(family, side, rival.side, rival.address);
    }

    public List<ClusterFinding> findings(Replica replica, boolean hasRivals) {
        FamilyFindings own = new FamilyFindings(replica.member(), family);
        List<ClusterFinding> findings = new ArrayList<>(own.ofRestore().stream().toList());
        if ((!replica.standing().standby() && !isFenced(replica) || family.isSplit(side)) && !hasRivals) {
            findings.addAll(own.ofStandbys(replica.receivers()));
        }
        return findings;
    }
}
