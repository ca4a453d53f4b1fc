package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.lifecycle.ReplicaState.Event;
import io.quorate.statemachine.shard.lifecycle.ReplicaState.Mark;
import io.quorate.statemachine.shard.lifecycle.ReplicaState.Stage;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file and the {@link ReplicaState} of each replica on this node, by group. A start loads it, any thread may read it, and only
 * {@link ShardLives} sends it events. Nothing blocks under its monitor, so events can arrive under a replica's locks.
 */
final class ReplicaTable {
    /** One replica. */
    record Entry(ShardFile file, ReplicaState state) {}

    private final Map<UUID, Entry> entries = new ConcurrentHashMap<>();

    /** The keys that each shard has or had in {@link #entries}. */
    private final Map<ShardId, Set<UUID>> groupsByName = new ConcurrentHashMap<>();

    /** The groups that have a mark, so that periodic work need not visit the others. */
    private final Set<UUID> marked = ConcurrentHashMap.newKeySet();

    ReplicaState stateOf(UUID group) {
        Entry entry = entries.get(group);
        return entry == null ? ReplicaState.ABSENT : entry.state();
    }

    ReplicaState stateOf(ShardDescriptor shard) {
        return stateOf(shard.groupId());
    }

    Optional<ShardFile> fileOf(UUID group) {
        return Optional.ofNullable(entries.get(group)).map(Entry::file);
    }

    List<ShardFile> files() {
        return entries.values().stream().map(Entry::file).toList();
    }

    /** Returns the files of all generations of a shard. */
    List<ShardFile> filesOf(ShardId shard) {
        return groupsByName.getOrDefault(shard, Set.of()).stream()
                .flatMap(group -> fileOf(group).stream())
                .toList();
    }

    /** Returns the shards that this node has, whether opened or not. */
    Collection<ShardDescriptor> descriptors() {
        return files().stream()
                .filter(ShardFile::isStored)
                .map(ShardFile::descriptor)
                .toList();
    }

    int size() {
        return entries.size();
    }

    Stream<Entry> marked() {
        return marked.stream().map(entries::get).filter(Objects::nonNull);
    }

    Set<UUID> groupsWith(Mark mark) {
        return marked.stream().filter(group -> stateOf(group).has(mark)).collect(Collectors.toSet());
    }

    /** Adds or replaces a replica that a start has found, before it gets any event. */
    synchronized void load(ShardFile file) {
        put(file, ReplicaState.stored(stageOf(file)));
    }

    /** Applies an event if the replica exists and its state allows it, and returns the state before it. */
    synchronized Optional<ReplicaState> offer(UUID group, Event event, String detail) {
        Optional<Entry> before = Optional.ofNullable(entries.get(group))
                .filter(entry -> entry.state().allows(event));
        before.ifPresent(entry -> send(entry.file(), event, detail));
        return before.map(Entry::state);
    }

    /**
     * Applies an event, after which the replica has this file.
     *
     * @throws IllegalStateException if its state does not allow that
     */
    synchronized void send(ShardFile file, Event event, String detail) {
        UUID group = file.descriptor().groupId();
        if (event == Event.FORGET) {
            stateOf(group).after(event, detail);
            entries.remove(group);
        } else {
            put(file, check(file, event, detail));
        }
    }

    /** Returns the state that {@link #send} would lead to, or throws as it would. */
    ReplicaState check(ShardFile file, Event event, String detail) {
        ReplicaState next = stateOf(file.descriptor()).after(event, detail);
        if (next.stage() != stageOf(file)) {
            throw new IllegalStateException(event + " leads shard "
                    + file.descriptor().shard() + " to " + next.stage() + ", not to " + file.state());
        }
        return next;
    }

    private static Stage stageOf(ShardFile file) {
        return Stage.valueOf(file.state().name());
    }

    private void put(ShardFile file, ReplicaState state) {
        UUID group = file.descriptor().groupId();
        groupsByName
                .computeIfAbsent(file.descriptor().shard(), absent -> new CopyOnWriteArraySet<>())
                .add(group);
        if (!state.marks().isEmpty()) {
            marked.add(group);
        }
        entries.put(group, new Entry(file, state));
        if (state.marks().isEmpty()) {
            marked.remove(group);
        }
    }
}
