package io.quorate.failover.operations.handover;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.ship.ShardGuard.Restriction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A fourth site with the votes of all guards. A lease ends as soon as neither site grants it; its timing has a simulation of its own. */
final class ModelArbiter {
    private enum Vote {
        OPEN,
        CLAIMED,
        RELEASED
    }

    private static final class Terms {
        final Bytes id;
        final ModelReplica primary;
        final ModelReplica standby;
        Vote vote = Vote.OPEN;

        /** Whether an operator has let the primary continue whatever the vote is. */
        boolean overruled;

        Terms(Bytes id, ModelReplica primary, ModelReplica standby) {
            this.id = id;
            this.primary = primary;
            this.standby = standby;
        }

        boolean isHeldBy(ModelReplica replica) {
            return replica.exists() && replica.guard().terms().equals(id);
        }
    }

    final Set<ModelSite> cutOff = new HashSet<>();

    private final List<Terms> all = new ArrayList<>();

    private boolean answers(ModelReplica replica) {
        return replica.site.up && !cutOff.contains(replica.site);
    }

    private Optional<Terms> termsOf(ModelReplica replica) {
        return all.stream().filter(terms -> terms.isHeldBy(replica)).findAny();
    }

    boolean grantsLease(ModelReplica primary) {
        return termsOf(primary)
                .filter(terms -> terms.vote == Vote.OPEN)
                .filter(terms ->
                        answers(primary) || primary.site.reaches(terms.standby.site) && terms.isHeldBy(terms.standby))
                .isPresent();
    }

    /** Follows {@code GuardSetup}. */
    boolean set(ModelReplica primary, ModelReplica standby) {
        ShardGuard before = primary.guard();
        if (!answers(primary)
                || !answers(standby)
                || !primary.shard().history().equals(standby.shard().history())
                || before.needsLease() && !remove(primary, false)) {
            return false;
        }
        Terms terms = new Terms(Bytes.utf8("guard" + all.size()), primary, standby);
        all.add(terms);
        standby.shard().changeGuard(new ShardGuard(Restriction.NO_PROMOTION, terms.id));
        primary.shard().changeGuard(new ShardGuard(Restriction.NEEDS_LEASE, terms.id));
        primary.earlierGuard = before;
        primary.site.tick(false);
        return true;
    }

    /** Follows {@code ArbiterModule}. */
    boolean remove(ModelReplica replica, boolean force) {
        if (replica.site.lineage.removeLostArbiter(replica, force).isPresent()) {
            return false;
        }
        Optional<Terms> terms = termsOf(replica);
        if (terms.filter(it -> it.vote == Vote.OPEN && (answers(replica) || replica == it.standby))
                .isPresent()) {
            terms.get().vote = Vote.RELEASED;
        }
        if (!force && terms.filter(it -> it.vote != Vote.RELEASED).isPresent()) {
            return false;
        }
        if (force) {
            overrule(replica);
        }
        replica.earlierGuard = ShardGuard.ABSENT;
        replica.shard().changeGuard(ShardGuard.ABSENT);
        return true;
    }

    void overrule(ModelReplica primary) {
        all.stream().filter(terms -> terms.primary == primary).forEach(terms -> terms.overruled = true);
    }

    /** Drops the guards whose votes were released. */
    void poll(ModelReplica replica) {
        if (answers(replica)
                && termsOf(replica).filter(terms -> terms.vote == Vote.RELEASED).isPresent()) {
            replica.shard().changeGuard(ShardGuard.ABSENT);
        }
    }

    /**
     * Takes the vote for a standby, which then drops its guard.
     *
     * @param itself whether only the primary's silence allows that
     */
    boolean claim(ModelReplica standby, boolean itself) {
        Optional<Terms> open = termsOf(standby)
                .filter(terms -> terms.standby == standby && terms.vote == Vote.OPEN && answers(standby));
        if (open.isEmpty()
                || itself
                        && open.get().isHeldBy(open.get().primary)
                        && open.get().primary.site.up
                        && grantsLease(open.get().primary)) {
            return false;
        }
        open.get().vote = Vote.CLAIMED;
        return standby.shard().changeGuard(ShardGuard.ABSENT).isEmpty();
    }

    /** Returns the primaries that take writes although the arbiter has voted for their standbys. */
    List<ModelReplica> writersWithoutLease() {
        return all.stream()
                .filter(terms -> terms.vote == Vote.CLAIMED && !terms.overruled)
                .map(terms -> terms.primary)
                .filter(primary -> primary.exists() && primary.site.up && primary.isPrimary())
                .toList();
    }
}
