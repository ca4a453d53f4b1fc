package io.quorate.tests.sequences;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvResult;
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
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Keeps the writers' keys in its own state. It understands their puts, and answers any query with all keys. */
final class OwnKeys implements StatefulApplication {
    static final String NAME = "own";

    @Override
    public String name() {
        return NAME;
    }

    /** Is short, so that most restarts and new peers depend on a save. */
    @Override
    public Optional<Duration> checkpointInterval(ShardId shard) {
        return Optional.of(Duration.ofSeconds(5));
    }

    @Override
    public OptionalInt trimsSinceVersion() {
        return OptionalInt.of(1);
    }

    @Override
    public OwnState open(ShardId shard, Path directory) throws Exception {
        return new Keys(new TreeSet<>());
    }

    private record Keys(Set<String> keys) implements MemoryState {
        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            keys.add(((KvCommand.Put) KvCommand.decode(entry.payload())).key().utf8());
            return ApplyResult.of(new KvResult.Done().encode());
        }

        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, ApplyContext context) {
            keys.removeIf(key -> !keeps.test(Bytes.utf8(key)));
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
            query(Bytes.EMPTY).writeTo(out);
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            keys.addAll(WriteLedger.keysIn(Bytes.wrap(in.readAllBytes()).utf8()));
        }
    }
}
