package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.LocalLog;
import io.quorate.statemachine.node.lineage.core.Partner;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.node.lineage.core.SideState;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Gathers the findings of a node's families. Thread-safe; never blocks. */
record LineageReports(LineageRunner runner) {
    List<ClusterFinding> findings() {
        List<ClusterFinding> findings = new ArrayList<>();
        for (FamilyKey key : runner.store.keys()) {
            findings.addAll(ofFamily(runner.log(key.root()), key.shard()));
        }
        if (!runner.store.isEmpty()) {
            runner.port.replicas().stream()
                    .filter(ShardView::leads)
                    .forEach(replica -> findings.addAll(
                            FamilyFindings.ofPredecessors(runner.neighborsOf(replica.member()), replica.receivers())));
        }
        return findings;
    }

    private static List<ClusterFinding> ofFamily(LocalLog log, ShardId shard) {
        List<ClusterFinding> findings = new ArrayList<>();
        Family family = log.state().family(shard);
        boolean writable = log.roleOf(shard) == ShardRole.PRIMARY;
        List<Partner> rivals = log.rivalsOf(shard);
        rivals.forEach(rival -> findings.add(FamilyFindings.ofWritableSide(family, log.sideOf(shard), rival)));

        Optional<ShardId> writer = writable
                ? Optional.of(shard)
                : log.writableSuccessorsOf(shard).stream()
                        .map(it -> it.member().side().shard())
                        .min(Comparator.naturalOrder());
        writer.ifPresent(own ->
                log.namesakesOf(shard).forEach(foreign -> findings.add(FamilyFindings.ofNamesake(own, foreign))));

        log.led(shard).ifPresent(replica -> {
            FamilyMember member = replica.member();
            FamilyFindings own = new FamilyFindings(member, family);
            SideState state = log.neighborsOf(member).state();
            own.ofState(state).ifPresent(findings::add);
            // The standbys may be those of a rival.
            if ((writable || state == SideState.SPLIT) && rivals.isEmpty()) {
                findings.addAll(own.ofStandbys(replica.receivers()));
            }
        });
        return findings;
    }
}
