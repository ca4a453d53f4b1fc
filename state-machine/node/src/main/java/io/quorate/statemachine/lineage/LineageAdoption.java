package io.quorate.statemachine.lineage;

import static io.quorate.statemachine.lineage.LineageKeeper.WAIT_MILLIS;
import static io.quorate.statemachine.lineage.LineageKeeper.await;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.topology.ClusterId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;

/** Decides whether the shards of a backup join their originals' families, or become independent copies. Thread-safe. */
public final class LineageAdoption {
    private static final long PROBE_MILLIS = 10_000;

    private final ClusterId cluster;
    private final LineageStore store;
    private final LocalFamilies local;
    private final PartnerCalls partners;
    private final LineageSpread spread;

    LineageAdoption(
            ClusterId cluster, LineageStore store, LocalFamilies local, PartnerCalls partners, LineageSpread spread) {
        this.cluster = cluster;
        this.store = store;
        this.local = local;
        this.partners = partners;
        this.spread = spread;
    }

    /**
     * Takes over the families of a backup. A shard whose original still serves as it did then becomes an independent copy. Blocking.
     *
     * @param origin the cluster that was backed up
     */
    public void adopt(ClusterId origin, List<SavedFamily> saved) {
        List<PartnerCalls.Target> targets = new ArrayList<>();
        for (SavedFamily item : origin.equals(cluster) ? List.<SavedFamily>of() : saved) {
            Side side = new Side(origin, item.key().shard());
            item.family().addressesOf(side).forEach(at -> targets.add(new PartnerCalls.Target(item.key(), side, at)));
        }
        Map<FamilyKey, ShardRole> roles = new ConcurrentHashMap<>();
        BinaryOperator<ShardRole> higher = BinaryOperator.maxBy(Comparator.naturalOrder());
        await(
                partners.probe(targets, (target, answer) -> roles.merge(target.key(), answer.role(), higher)),
                PROBE_MILLIS);
        for (SavedFamily item : saved) {
            ShardRole now = roles.get(item.key());
            FamilyKey key = item.key();
            if (now == null || now.compareTo(item.role()) < 0) {
                store.update(
                        key,
                        known -> Declarations.withRestore(
                                local.withSite(known.merge(item.family()), key),
                                local.sideOf(key),
                                new Side(origin, key.shard()),
                                System.currentTimeMillis()));
            } else if (item.role() != ShardRole.NONE) {
                local.markCopy(key);
            }
        }
        store.flush();
        await(spread.exchange(false), WAIT_MILLIS);
    }

    /**
     * Records that a restored shard is an independent copy, because its original may call this cluster's addresses. Blocking.
     *
     * @param original if present, the shard is a copy only if this cluster knows that one, and it takes writes
     */
    public void separate(HostedShard replica, Optional<ClusterId> original) {
        LocalFamilies.memberOf(replica)
                .key()
                .filter(key -> original.map(origin -> takesWrites(key, new Side(origin, key.shard())))
                        .orElse(true))
                .ifPresent(key -> {
                    local.markCopy(key);
                    store.flush();
                    await(spread.exchange(false), WAIT_MILLIS);
                });
    }

    private boolean takesWrites(FamilyKey key, Side side) {
        return partners.anyAnswers(key, List.of(side), answer -> answer.role() == ShardRole.PRIMARY, WAIT_MILLIS);
    }
}
