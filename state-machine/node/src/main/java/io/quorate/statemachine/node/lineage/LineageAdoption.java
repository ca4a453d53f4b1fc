package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.FamilyNote;
import io.quorate.statemachine.node.lineage.core.LineageEvent;
import io.quorate.statemachine.node.lineage.core.Partner;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.topology.ClusterId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** Decides whether restored shards join their originals' families, or become independent copies. Thread-safe. */
public final class LineageAdoption {
    private static final long PROBE_MILLIS = 10_000;

    private final LineageRunner runner;

    LineageAdoption(LineageRunner runner) {
        this.runner = runner;
    }

    /** Returns what the archive of a replica tells a restore. It is quick, and gives the shard no family. */
    public Optional<ArchiveOrigin> originOf(ShardView replica) {
        FamilyMember member = replica.member();
        // A former primary no longer serves, even if it answers.
        ShardRole role = member.followsOther() ? ShardRole.STANDBY : ShardRole.PRIMARY;
        return member.key()
                .map(key -> new ArchiveOrigin(
                        runner.port.cluster(),
                        new SavedFamily(
                                key,
                                SavedFamily.siteOf(member.side(), runner.port.addresses())
                                        .merge(runner.store.get(key)),
                                role),
                        runner.neighborsOf(member).predecessors().stream()
                                .map(shard -> new FamilyKey(shard, key.root()))
                                .map(ended -> new SavedFamily(ended, runner.store.get(ended), ShardRole.NONE))
                                .toList()));
    }

    /**
     * Takes over the families of a backup or an archive. A shard whose original still serves as it did then becomes an independent copy. Blocking.
     *
     * @param origin the cluster that was backed up
     */
    public void adopt(ClusterId origin, List<SavedFamily> families) {
        List<SavedFamily> saved = families.stream()
                .filter(item -> !hasTakenOverSite(origin, item) && !endsOwnSide(item))
                .toList();
        List<Partner> originals = saved.stream()
                .filter(item -> !origin.equals(runner.port.cluster()))
                .flatMap(item -> Partner.allOf(
                        item.key(),
                        item.family().merge(runner.store.get(item.key())),
                        new Side(origin, item.key().shard())))
                .toList();
        Map<FamilyKey, ShardRole> roles = new HashMap<>();
        ask(originals)
                .forEach((partner, answer) ->
                        roles.merge(partner.key(), answer.role(), BinaryOperator.maxBy(Comparator.naturalOrder())));
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (SavedFamily item : saved) {
            ShardRole now = roles.get(item.key());
            FamilyKey key = item.key();
            if (now == null || now.compareTo(item.role()) < 0) {
                runner.run(key.root(), new LineageEvent.Adopted(key.shard(), item.family(), origin, item.role()));
                if (now != null && item.isBare()) {
                    // The original may have got a successor since.
                    calls.add(runner.run(key.root(), new LineageEvent.Announce(key.shard())));
                }
            } else if (item.role() != ShardRole.NONE) {
                runner.run(key.root(), new LineageEvent.Separated(key.shard()));
            }
        }
        LineageRunner.await(
                CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)), LineageRunner.WAIT_MILLIS);
        runner.share();
    }

    /** A shard may have moved since its backup. If no node that answers has it, the other nodes that they name are asked too. */
    private Map<Partner, FamilyNote.Answer> ask(List<Partner> originals) {
        Map<Partner, FamilyNote.Answer> answers = new HashMap<>(runner.probe(originals, PROBE_MILLIS));
        Set<FamilyKey> found = answers.entrySet().stream()
                .filter(it -> it.getValue().role() != ShardRole.NONE)
                .map(it -> it.getKey().key())
                .collect(Collectors.toSet());
        Set<Partner> others = answers.entrySet().stream()
                .filter(it -> !found.contains(it.getKey().key()))
                .flatMap(it -> Partner.allOf(
                        it.getKey().key(), it.getValue().family(), it.getKey().side()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        originals.forEach(others::remove);
        answers.putAll(runner.probe(List.copyOf(others), LineageRunner.WAIT_MILLIS));
        return answers;
    }

    /** The family of a predecessor must not change a shard that has its name here, such as the copy of a drill. */
    private boolean endsOwnSide(SavedFamily item) {
        return item.role() == ShardRole.NONE
                && runner.store
                        .get(item.key())
                        .isPresent(new Side(runner.port.cluster(), item.key().shard()));
    }

    /** A cluster that has all the addresses of a shard without a family would only call itself. */
    private boolean hasTakenOverSite(ClusterId origin, SavedFamily item) {
        return item.isBare()
                && !runner.store.has(item.key())
                && runner.port
                        .addresses()
                        .containsAll(item.family()
                                .addressesOf(new Side(origin, item.key().shard())));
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
