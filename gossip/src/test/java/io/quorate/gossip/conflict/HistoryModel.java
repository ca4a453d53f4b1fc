package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeCommand.Increment;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeCommand.UpdateMap;
import io.quorate.wal.merge.MergeCommand.UpdateSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a key must hold, derived from the whole history of writes and without any stored state. */
final class HistoryModel {
    private final List<Write> writes;
    private final boolean lastWriterWins;

    private record Write(KeyedReplica.Logged logged, MergeCommand command, long stamp) {
        Dot dot() {
            return logged.dot();
        }
    }

    HistoryModel(List<KeyedReplica.Logged> log, Bytes key, boolean lastWriterWins) {
        this.lastWriterWins = lastWriterWins;
        writes = log.stream()
                .map(logged ->
                        new Write(logged, Effect.decode(logged.write()).command(), Effect.stampOf(logged.write())))
                .filter(write -> write.command().key().equals(key))
                .sorted(Comparator.comparingLong(Write::stamp)
                        .thenComparing(Write::dot)
                        .reversed())
                .toList();
    }

    /** Returns the values, the counter, the set and the map. */
    List<Object> contents() {
        List<Bytes> values = new ArrayList<>();
        OptionalLong counter = OptionalLong.empty();
        Set<Bytes> set = new TreeSet<>();
        Map<Bytes, Bytes> map = new TreeMap<>();
        for (Write write : writes) {
            MergeCommand command = write.command();
            if (command instanceof Put put
                    && (lastWriterWins ? isLast(write) : survives(write, DataType.VALUE, null))) {
                values.add(put.value());
            } else if (command instanceof Increment increment && isCounted(write)) {
                counter = OptionalLong.of(counter.orElse(0) + increment.delta());
            } else if (command instanceof UpdateSet update) {
                update.add().stream()
                        .filter(name -> survives(write, DataType.SET, name))
                        .forEach(set::add);
            } else if (command instanceof UpdateMap update) {
                update.put().keySet().stream()
                        .filter(name -> survives(write, DataType.MAP, name))
                        .forEach(name -> map.putIfAbsent(name, update.put().get(name)));
            }
        }
        return List.of(values, counter, set, map);
    }

    private boolean isLast(Write write) {
        return writes.stream()
                        .filter(other -> Effect.clears(other.command(), DataType.VALUE))
                        .findFirst()
                        .orElseThrow()
                == write;
    }

    private boolean survives(Write write, DataType type, Bytes name) {
        return writes.stream().noneMatch(other -> touches(other.command(), type, name) && observes(other, write));
    }

    /** A context deletes an origin's increments only if it covers all of them that the deleting replica had applied. */
    private boolean isCounted(Write increment) {
        return writes.stream()
                .filter(other -> Effect.clears(other.command(), DataType.COUNTER) && observes(other, increment))
                .noneMatch(deletion -> writes.stream()
                        .filter(other -> other.command() instanceof Increment)
                        .filter(other ->
                                other.dot().origin().equals(increment.dot().origin()))
                        .filter(other -> deletion.logged().seen().covers(other.dot()))
                        .allMatch(other -> observes(deletion, other)));
    }

    private static boolean observes(Write write, Write earlier) {
        return Effect.contextOf(write.command())
                .map(context -> context.covers(earlier.dot()))
                .orElseGet(() -> write.logged().follows(earlier.dot()));
    }

    private static boolean touches(MergeCommand command, DataType type, Bytes name) {
        if (command instanceof UpdateSet set && type == DataType.SET) {
            return set.add().contains(name) || set.remove().contains(name);
        }
        if (command instanceof UpdateMap map && type == DataType.MAP) {
            return map.put().containsKey(name) || map.remove().contains(name);
        }
        return Effect.clears(command, type);
    }
}
