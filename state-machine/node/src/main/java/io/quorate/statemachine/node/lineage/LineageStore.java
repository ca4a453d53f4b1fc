package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.LineageAction;
import io.quorate.statemachine.node.lineage.core.LineageState;
import io.quorate.statemachine.node.lineage.core.LineageStep;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** The present {@link LineageState} of each log on one node. Thread-safe; never blocks. */
public final class LineageStore {
    private final Map<UUID, LineageState> logs = new ConcurrentHashMap<>();
    private final AtomicLong revision = new AtomicLong();

    boolean isEmpty() {
        return logs.isEmpty();
    }

    /** Returns a number that rises whenever a family changes. */
    long revision() {
        return revision.get();
    }

    List<UUID> roots() {
        return logs.keySet().stream().sorted().toList();
    }

    LineageState state(UUID root) {
        LineageState known = logs.get(root);
        return known == null ? new LineageState(root) : known;
    }

    /** Returns the same instance until the family changes. */
    Family get(FamilyKey key) {
        return state(key.root()).family(key.shard());
    }

    boolean has(FamilyKey key) {
        return state(key.root()).families().containsKey(key.shard());
    }

    List<FamilyKey> keys() {
        return roots().stream()
                .flatMap(root -> state(root).families().keySet().stream().map(shard -> new FamilyKey(shard, root)))
                .toList();
    }

    Lineage all() {
        return of(keys());
    }

    Lineage of(Collection<FamilyKey> keys) {
        return new Lineage(
                keys.stream().map(key -> new Lineage.Item(key, get(key))).toList());
    }

    /** Merges families from the disk, or from another node of the cluster. */
    void add(Lineage more) {
        more.items()
                .forEach(item -> step(
                        item.key().root(),
                        state -> new LineageStep(state.with(item.key().shard(), item.family()), List.of())));
    }

    /** Installs the state that a step gives, and returns its actions. The step is taken again if another one came first. */
    List<LineageAction> step(UUID root, Function<LineageState, LineageStep> transition) {
        while (true) {
            LineageState before = state(root);
            LineageStep step = transition.apply(before);
            LineageState after = step.state();
            if (after == before || after.families().isEmpty()) {
                return step.actions();
            }
            if (before.families().isEmpty()
                    ? logs.putIfAbsent(root, after) == null
                    : logs.replace(root, before, after)) {
                revision.addAndGet(after.families() == before.families() ? 0 : 1);
                return step.actions();
            }
        }
    }
}
