package io.quorate.cli.http;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A set of names. The commands are {@code add NAME}, {@code rename FROM TO}, and {@code later FROM TO}, which renames by a timer and names
 * only its first key. A query lists names, and gets those that exist. An empty one gets all that the shard owns.
 */
class Renames implements Application {
    @Override
    public String name() {
        return "rows";
    }

    @Override
    public List<Bytes> routingKeysOfCommand(Bytes command) {
        List<Bytes> words = routingKeysOfQuery(command);
        return words.subList(1, words.get(0).utf8().equals("rename") ? 3 : 2);
    }

    @Override
    public List<Bytes> routingKeysOfQuery(Bytes query) {
        return query.isEmpty()
                ? List.of()
                : Stream.of(query.utf8().split(" ")).map(Bytes::utf8).toList();
    }

    @Override
    public OptionalInt trimsSinceVersion() {
        return OptionalInt.of(1);
    }

    /** Drops nothing, so that the halves stay as they are before a trim has ended. */
    @Override
    public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
        return Optional.empty();
    }

    private static ApplyResult apply(
            LogEntry entry, ApplyContext context, Consumer<String> add, Consumer<String> remove) {
        String[] words = entry.payload().utf8().split(" ");
        if (words[0].equals("later")) {
            context.timers().schedule(Bytes.utf8(words[1]), 0, Bytes.utf8("rename " + words[1] + " " + words[2]));
        } else {
            remove.accept(words[1]);
            add.accept(words[words.length - 1]);
        }
        return ApplyResult.OK;
    }

    private static Bytes existing(Bytes query, Collection<String> names, Predicate<Bytes> owns) {
        Stream<String> found = query.isEmpty()
                ? names.stream().filter(name -> owns.test(Bytes.utf8(name)))
                : Stream.of(query.utf8().split(" ")).filter(names::contains);
        return Bytes.utf8(found.collect(Collectors.joining(" ")));
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction state) {
        return apply(
                entry, state, key -> state.put(Bytes.utf8(key), Bytes.EMPTY), key -> state.delete(Bytes.utf8(key)));
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        List<String> names = new ArrayList<>();
        view.scanPrefix(Bytes.EMPTY, (key, value) -> names.add(key.utf8()));
        return existing(query, names, view::owns);
    }

    /** The same names in memory. */
    static final class Own extends Renames implements StatefulApplication {
        @Override
        public String name() {
            return "own";
        }

        @Override
        public OwnState open(ShardId shard, Path directory) {
            return new InMemory();
        }
    }

    private static final class InMemory implements MemoryState {
        private final Set<String> names = new TreeSet<>();

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            return Renames.apply(entry, context, names::add, names::remove);
        }

        @Override
        public Bytes query(Bytes query) {
            return query(query, key -> true);
        }

        @Override
        public Bytes query(Bytes query, Predicate<Bytes> owns) {
            return existing(query, names, owns);
        }

        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, ApplyContext context) {
            return Optional.empty();
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeUTF(String.join(" ", names));
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            names.addAll(List.of(in.readUTF().split(" ")));
            names.remove("");
        }
    }
}
