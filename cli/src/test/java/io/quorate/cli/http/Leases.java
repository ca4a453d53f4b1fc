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
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Leases as rows. The commands are {@code take KEY MILLIS} and a timer's {@code expire KEY}, and the query lists the keys. */
class Leases implements Application {
    /** What differs between the builds of two nodes. */
    static final class Build {
        volatile OptionalInt trimsSince = OptionalInt.of(1);
        volatile boolean rejectsAll;
    }

    private final Build build;

    Leases(Build build) {
        this.build = build;
    }

    @Override
    public String name() {
        return "rows";
    }

    @Override
    public void validate(Bytes command, int applyVersion) {
        if (command.utf8().equals("crash")) {
            throw new StackOverflowError("planted");
        }
        if (build.rejectsAll || !command.utf8().matches("take \\w+ \\d+")) {
            throw new IllegalArgumentException("no such command: " + command.utf8());
        }
    }

    @Override
    public OptionalInt trimsSinceVersion() {
        return build.trimsSince;
    }

    private static ApplyResult apply(
            LogEntry entry, ApplyContext context, Consumer<String> add, Consumer<String> remove) {
        String[] words = entry.payload().utf8().split(" ");
        if (words[0].equals("take")) {
            add.accept(words[1]);
            long due = entry.timestampMillis() + Long.parseLong(words[2]);
            context.timers().schedule(Bytes.utf8(words[1]), due, Bytes.utf8("expire " + words[1]));
        } else {
            remove.accept(words[1]);
        }
        return ApplyResult.OK;
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction state) {
        return apply(
                entry, state, key -> state.put(Bytes.utf8(key), Bytes.EMPTY), key -> state.delete(Bytes.utf8(key)));
    }

    @Override
    public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
        List<Bytes> keys = new ArrayList<>();
        state.scan(from, Optional.empty(), (key, value) -> keys.add(key) && keys.size() < 2);
        keys.stream().limit(1).filter(keeps.negate()).forEach(key -> {
            state.delete(key);
            state.timers().cancel(key);
        });
        return keys.stream().skip(1).findFirst();
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        List<String> keys = new ArrayList<>();
        view.scan(Bytes.EMPTY, Optional.empty(), (key, value) -> keys.add(key.utf8()));
        return Bytes.utf8(String.join(" ", keys));
    }

    /** The same leases in memory. */
    static final class Own extends Leases implements StatefulApplication {
        Own(Build build) {
            super(build);
        }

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
        private final Set<String> keys = new TreeSet<>();

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            return Leases.apply(entry, context, keys::add, keys::remove);
        }

        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, ApplyContext context) {
            keys.removeIf(
                    key -> !keeps.test(Bytes.utf8(key)) && context.timers().cancel(Bytes.utf8(key)));
            return Optional.empty();
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(String.join(" ", keys));
        }

        @Override
        public Optional<Bytes> digest() {
            return Optional.of(query(Bytes.EMPTY));
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeUTF(String.join(" ", keys));
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            keys.addAll(List.of(in.readUTF().split(" ")));
            keys.remove("");
        }
    }
}
