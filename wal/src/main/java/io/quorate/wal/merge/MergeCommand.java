package io.quorate.wal.merge;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change of one key of a multi-master shard. Keys have 1 to 65,535 bytes.
 *
 * <p>A context is the {@link KeyState#context} of an earlier read. A write with a context replaces only what that read saw, and a replica
 * that has not applied all of it refuses the write. A write without one replaces all that its replica has applied.
 */
public sealed interface MergeCommand {
    /** Returns the key that the command changes. */
    Bytes key();

    /** Returns the bytes to append. */
    default Bytes encode() {
        return MergeCodec.encode(this);
    }

    /** @throws CorruptFormatException if the bytes are not a command of a known version */
    static MergeCommand decode(Bytes bytes) {
        return Decoder.decode("a multi-master command", bytes, MergeCodec::readCommand);
    }

    /** Stores a value in place of what the key holds, whatever its type. */
    record Put(Bytes key, Bytes value, Optional<VersionVector> context) implements MergeCommand {
        public Put {
            MergeCodec.checkKey(key);
            Objects.requireNonNull(value, "value");
            Objects.requireNonNull(context, "context");
        }

        /** Creates a put without a context. */
        public Put(Bytes key, Bytes value) {
            this(key, value, Optional.empty());
        }
    }

    /** Removes what the key holds, whatever its type. */
    record Delete(Bytes key, Optional<VersionVector> context) implements MergeCommand {
        public Delete {
            MergeCodec.checkKey(key);
            Objects.requireNonNull(context, "context");
        }

        /** Creates a delete without a context. */
        public Delete(Bytes key) {
            this(key, Optional.empty());
        }
    }

    /** Adds to a counter, which starts at 0. The delta may be negative. */
    record Increment(Bytes key, long delta) implements MergeCommand {
        public Increment {
            MergeCodec.checkKey(key);
        }
    }

    /** Removes elements from a set, then adds elements. */
    record UpdateSet(Bytes key, List<Bytes> add, List<Bytes> remove) implements MergeCommand {
        public UpdateSet {
            MergeCodec.checkKey(key);
            add = List.copyOf(new TreeSet<>(add));
            remove = List.copyOf(new TreeSet<>(remove));
        }
    }

    /** Removes fields from a map, then puts fields. */
    record UpdateMap(Bytes key, Map<Bytes, Bytes> put, List<Bytes> remove) implements MergeCommand {
        public UpdateMap {
            MergeCodec.checkKey(key);
            put = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(put)));
            remove = List.copyOf(new TreeSet<>(remove));
        }
    }

    /** Resolves a key that has several types: keeps one, and removes what the context covers of the others. */
    record Keep(Bytes key, DataType type, VersionVector context) implements MergeCommand {
        public Keep {
            MergeCodec.checkKey(key);
            Objects.requireNonNull(type, "type");
            Objects.requireNonNull(context, "context");
        }
    }

    /** Replaces what a key holds with the contents of an exported state, as a new write. The state's dots and stamps are not kept. */
    record Restore(KeyState state) implements MergeCommand {
        public Restore {
            Objects.requireNonNull(state, "state");
        }

        @Override
        public Bytes key() {
            return state.key();
        }
    }
}
