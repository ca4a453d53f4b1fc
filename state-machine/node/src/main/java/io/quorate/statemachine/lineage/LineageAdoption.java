package io.quorate.statemachine.lineage;

import io.quorate.statemachine.lineage.core.FamilyKey;
import io.quorate.statemachine.lineage.core.LineageEvent;
import io.quorate.statemachine.lineage.core.Partner;
import io.quorate.statemachine.lineage.core.ShardRole;
import io.quorate.statemachine.lineage.core.ShardView;
import io.quorate.statemachine.lineage.core.Side;
import io.quorate.topology.ClusterId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/** Decides whether restored shards join their originals' families, or become independent copies. Thread-safe. */
public final class LineageAdoption {
    private static final long PROBE_MILLIS = 10_000;

    private final LineageRunner runner;

    LineageAdoption(LineageRunner runner) {
        this.runner = runner;
    }

    /**
     * Takes over the families of a backup. A shard whose original still serves as it did then becomes an independent copy. Blocking.
     *
     * @param origin the cluster that was backed up
     */
    public void adopt(ClusterId origin, List<SavedFamily> saved) {
        List<Partner> originals = saved.stream()
                .filter(item -> !origin.equals(runner.port.cluster()))
                .flatMap(item -> Partner.allOf(
                        item.key(), item.family(), new Side(origin, item.key().shard())))
                .toList();
        Map<FamilyKey, ShardRole> roles = new HashMap<>();
        runner.probe(originals, PROBE_MILLIS)
                .forEach((partner, answer) ->
                        roles.merge(partner.key(), answer.role(), BinaryOperator.maxBy(Comparator.naturalOrder())));
        for (SavedFamily item : saved) {
            ShardRole now = roles.get(item.key());
            FamilyKey key = item.key();
            if (now == null || now.compareTo(item.role()) < 0) {
                runner.run(key.root(), new LineageEvent.Adopted(key.shard(), item.family(), origin));
            } else if (item.role() != ShardRole.NONE) {
                runner.run(key.root(), new LineageEvent.Separated(key.shard()));
            }
        }
        runner.share();
    }

    /**
     * Records that a restored shard is an independent copy, because its original may call this cluster's addresses. Blocking.
     *
     * @param original if present, the shard is a copy only if this cluster knows that one, and it takes writes
     */
    public void separate(ShardView replica, Optional<ClusterId> original) {
        replica.member()
                .key()
                .filter(key -> original.map(origin -> takesWrites(key, new Side(origin, key.shard())))
                        .orElse(true))
                .ifPresent(key -> {
                    runner.run(key.root(), new LineageEvent.Separated(key.shard()));
                    runner.share();
                });
    }

    private boolean takesWrites(FamilyKey key, Side side) {
        return runner.anyAnswers(key, List.of(side), answer -> answer.role() == ShardRole.PRIMARY);
    }
}
