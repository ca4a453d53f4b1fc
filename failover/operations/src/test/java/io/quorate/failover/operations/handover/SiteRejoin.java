package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.rejoin.ModelGate;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.ModelProof;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.lineage.core.Receiver;
import io.quorate.statemachine.node.lineage.core.Successor;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.ShardGuard;
import java.util.List;
import java.util.stream.LongStream;

/** Rejoins a former primary of a model site through the real gate for its removal. */
final class SiteRejoin extends ModelGate {
    private final ModelReplica former;
    private final ModelSites sites;
    private final Runnable meanwhile;

    /** @param meanwhile runs before each call of the gate, and before the removal */
    SiteRejoin(ModelReplica former, Runnable meanwhile) {
        this.former = former;
        this.sites = former.site.sites;
        this.meanwhile = meanwhile;
    }

    boolean run(boolean keep, boolean dropFiles) {
        if (!former.isFormerPrimary() && !hasYielded() || former.hasFiles() && !dropFiles) {
            return false;
        }
        List<String> entries = former.shard().entries;
        int fork = hasYielded() ? 0 : fork();
        if (!keep && !former.hasFiles() && entries.size() <= fork) {
            return false;
        }
        if (!pass(new Lsn(fork), keep, () -> former.site.kept.addAll(entries.subList(fork, entries.size())))) {
            return false;
        }
        meanwhile.run();
        sites.rules.announced.addAll(former.site.kept); // Its output says where they are.
        sites.rules.giveUpFiles(former.files);
        sites.rules.standbys.remove(former);
        former.site.remove(former);
        former.site.create(former.id, true);
        return true;
    }

    private boolean hasYielded() {
        return former.site.lineage.hasYielded(former);
    }

    private List<ModelShard> possibleSuccessors() {
        return former
                .neighbors()
                .successor()
                .map(known -> List.of(new Receiver(known.side().shard(), known.addresses())))
                .orElseGet(former::receivers)
                .stream()
                .flatMap(receiver -> sites.find(receiver.addresses(), receiver.shard()).stream())
                .filter(other -> former.site.reaches(other.site))
                .map(ModelReplica::shard)
                .toList();
    }

    /** Follows {@code ForkOperations}. If the logs cannot be compared, it relies on what the standbys have confirmed. */
    private int fork() {
        ModelShard shard = former.shard();
        Lsn promotion = shard.standing().fork().orElseThrow();
        boolean comparable = possibleSuccessors().stream()
                .anyMatch(other -> shard.history().isContinuedBy(other.history())
                        && shard.history().branchPoint(other.history()).equals(promotion));
        long common = former.neighbors()
                .successor()
                .map(Successor::common)
                .orElse(promotion)
                .value();
        long confirmed = shard.slots.values().stream()
                .mapToLong(slot -> slot.applied)
                .min()
                .orElse(0);
        return (int) LongStream.of(shard.entries.size(), promotion.value(), common, comparable ? common : confirmed)
                .min()
                .orElseThrow();
    }

    @Override
    public ReplicaStatus leader() {
        return former.shard().status();
    }

    @Override
    public LogOps.Held askSuccessor(Lsn last) {
        meanwhile.run();
        if (hasYielded()) {
            return new LogOps.Held(former.site.lineage.hasWritableRival(former), "", false);
        }
        boolean proven = possibleSuccessors().stream()
                .anyMatch(other -> ModelProof.proves(
                        other.history(),
                        new Lsn(other.entries.size()),
                        former.shard().history(),
                        last));
        return new LogOps.Held(
                proven,
                "",
                former.neighbors().successor().filter(Successor::removed).isPresent());
    }

    @Override
    protected void keepCopy() {
        former.site.kept.addAll(former.shard().rows);
    }

    /** Follows {@code StandbyOperations}. */
    @Override
    public void banPromotion() {
        meanwhile.run();
        if (former.shard().standing().fork().isEmpty() && !former.member().isDemoted()) {
            throw ModelShard.refused("it was promoted");
        }
        if (!former.guard().forbidsPromotion()) {
            former.shard().changeGuard(ShardGuard.IN_DOUBT);
        }
    }
}
