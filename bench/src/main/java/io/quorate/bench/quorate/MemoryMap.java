package io.quorate.bench.quorate;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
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
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Applies the benchmark's puts to a hash map that the application keeps itself. */
final class MemoryMap implements StatefulApplication {
    @Override
    public String name() {
        return "memory";
    }

    @Override
    public OwnState open(ShardId shard, Path directory) throws Exception {
        return new Values(new HashMap<>());
    }

    private record Values(Map<Bytes, byte[]> map) implements MemoryState {
        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            if (!(KvCommand.decode(entry.payload()) instanceof KvCommand.Put put)) {
                return ApplyResult.refusal("only puts are supported");
            }
            byte[] old = map.get(put.key());
            if (old != null && old.length == put.value().length()) {
                put.value().copyTo(old, 0); // The collector would have to promote a new array.
            } else {
                map.put(put.key().compact(), put.value().toArray());
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query) {
            if (!(KvQuery.decode(query) instanceof KvQuery.Get get)) {
                throw new IllegalArgumentException("only gets are supported");
            }
            return new KvResult.Found(Optional.ofNullable(map.get(get.key()))
                            .map(value -> new KvEntry(get.key(), Bytes.copyOf(value), 1)))
                    .encode();
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeInt(map.size());
            for (Map.Entry<Bytes, byte[]> row : map.entrySet()) {
                out.writeInt(row.getKey().length());
                row.getKey().writeTo(out);
                out.writeInt(row.getValue().length);
                out.write(row.getValue());
            }
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                map.put(Bytes.wrap(in.readNBytes(in.readInt())), in.readNBytes(in.readInt()));
            }
        }
    }
}
