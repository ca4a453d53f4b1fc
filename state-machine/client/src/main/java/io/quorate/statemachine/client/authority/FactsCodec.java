package io.quorate.statemachine.client.authority;

import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Facts as they are stored and sent. Lists are sorted, so equal facts have equal bytes.
 *
 * <pre>
 * version:1 era:number list(shard) removed:list(peer:text) lost:list(peer:text) issued:list(name:text generation:number) crc32c:4
 * shard = name:text generation:number stage:1 version:number list(peer:text joined:number until:number)
 * </pre>
 */
public final class FactsCodec {
    private static final int VERSION = 1;

    private FactsCodec() {}

    public static Bytes encode(ClusterFacts facts) {
        Encoder out = new Encoder().u8(VERSION).number(facts.era().value());
        writeMap(out, facts.shards(), fact -> {
            out.number(fact.generation().value()).u8(fact.stage().ordinal()).number(fact.version());
            writeMap(out, fact.members(), tenure -> out.number(tenure.joined()).number(tenure.until()));
        });
        for (Set<PeerId> peers : List.of(facts.removed(), facts.lost())) {
            out.list(peers.stream().sorted().toList(), (to, peer) -> to.text(peer.toString()));
        }
        writeMap(out, facts.issued(), generation -> out.number(generation.value()));
        Bytes body = out.toBytes();
        return Bytes.wrap(ByteBuffer.allocate(body.length() + Integer.BYTES)
                .put(body.buffer())
                .putInt(body.crc32c())
                .array());
    }

    private static <K extends Comparable<K>, V> void writeMap(Encoder out, Map<K, V> map, Consumer<V> value) {
        out.list(map.keySet().stream().sorted().toList(), (to, key) -> {
            to.text(key.toString());
            value.accept(map.get(key));
        });
    }

    /** @throws CorruptFormatException if the bytes are damaged or of another version */
    public static ClusterFacts decode(Bytes bytes) {
        int end = bytes.length() - Integer.BYTES;
        if (end < 1 || bytes.slice(0, end).crc32c() != bytes.intAt(end)) {
            throw new CorruptFormatException("its checksum is wrong");
        }
        return Decoder.decode("the cluster's facts", bytes.slice(0, end), in -> {
            in.version(VERSION);
            return new ClusterFacts(
                    new Generation(in.counter()),
                    readMap(in, ShardId::new, () -> readShard(in)),
                    readPeers(in),
                    readPeers(in),
                    readMap(in, ShardId::new, () -> new Generation(in.counter())));
        });
    }

    private static ShardFact readShard(Decoder in) {
        Generation generation = new Generation(in.counter());
        int stage = in.u8();
        if (stage >= ShardFact.Stage.values().length) {
            throw in.corrupt("a shard has the unknown stage " + stage);
        }
        return new ShardFact(
                generation,
                ShardFact.Stage.values()[stage],
                in.counter(),
                readMap(in, PeerId::parse, () -> new ShardFact.Tenure(in.counter(), in.counter())));
    }

    private static Set<PeerId> readPeers(Decoder in) {
        return Set.copyOf(in.list(from -> PeerId.parse(from.text())));
    }

    private static <K, V> Map<K, V> readMap(Decoder in, Function<String, K> key, Supplier<V> value) {
        Map<K, V> map = new HashMap<>();
        in.list(from -> Map.entry(key.apply(from.text()), value.get()))
                .forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
    }
}
