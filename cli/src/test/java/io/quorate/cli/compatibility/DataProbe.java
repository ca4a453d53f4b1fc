package io.quorate.cli.compatibility;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.FactsCodec;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the parts of a fixture that no command shows. The fixture's writer uses this class, too.
 *
 * <pre>
 * append SHARD KEY TEXT ADDRESSES   the outcome of an append with an idempotency key
 * value SHARD KEY ADDRESSES         the length and the checksum of a large value
 * entry SHARD WORD LSN ADDRESSES    the LSN and the checksum of the first entry from that LSN on that contains the word
 * facts FILE                        the shards and the lost nodes in a copy of a node's FACTS
 * lines FILE                        a file of JSON lines, as an array
 * post URL [JSON OPTION...]         the status and the body of an HTTP response; see {@link HttpProbe#post}
 * consume URL COUNT                 the events of an outbox, which are then acknowledged; it waits for that many
 * </pre>
 */
public final class DataProbe {
    private static final JsonMapper JSON = new JsonMapper();

    private DataProbe() {}

    /** Takes one of the lines above, and returns its answer in JSON. */
    public static JsonNode of(String line) {
        String[] words = line.split(" ");
        try {
            Object answer = switch (words[0]) {
                case "append" -> append(new ShardId(words[1]), new IdempotencyKey(words[2]), words[3], words[4]);
                case "value" -> value(new ShardId(words[1]), Bytes.utf8(words[2]), words[3]);
                case "entry" -> entry(new ShardId(words[1]), words[2], new Lsn(Long.parseLong(words[3])), words[4]);
                case "facts" -> facts(Path.of(words[1]));
                case "lines" -> JSON.readTree("[" + String.join(",", Files.readAllLines(Path.of(words[1]))) + "]");
                case "post" -> post(words[1], List.of(words).subList(2, words.length));
                case "consume" -> HttpProbe.consume(words[1], Integer.parseInt(words[2]));
                default -> throw new IllegalArgumentException("there is no probe named " + words[0]);
            };
            // A number has the same node type as in a recorded answer only after it is parsed.
            return JSON.readTree(JSON.writeValueAsString(answer));
        } catch (IOException e) {
            throw new UncheckedIOException(line + ": " + e.getMessage(), e);
        }
    }

    private static Map<String, Object> append(ShardId shard, IdempotencyKey key, String text, String addresses) {
        try (QuorateClient client = client(addresses)) {
            AppendOutcome outcome = client.shard(shard).idempotent(key).appendAndWait(Bytes.utf8(text));
            if (outcome instanceof AppendOutcome.Committed committed) {
                return Map.of(
                        "lsn",
                        committed.lsn().value(),
                        "result",
                        committed.result().value().utf8());
            }
            if (outcome instanceof AppendOutcome.Rejected rejected) {
                return Map.of("rejected", rejected.reason());
            }
            throw new IllegalStateException("the append to " + shard + " ended as " + outcome);
        }
    }

    private static Map<String, Integer> value(ShardId shard, Bytes key, String addresses) {
        try (QuorateClient client = client(addresses)) {
            Bytes value =
                    KvClient.of(client.shard(shard)).get(key).orElseThrow().value();
            return Map.of("bytes", value.length(), "crc32c", value.crc32c());
        }
    }

    private static Map<String, Number> entry(ShardId shard, String word, Lsn from, String addresses) {
        try (ClusterAdmin admin = ClusterAdmin.of(addresses.split(","))) {
            LogSlice slice = admin.tail(shard, from, Duration.ZERO);
            while (!slice.entries().isEmpty()) {
                for (LogEntry entry : slice.entries()) {
                    if (entry.payload().utf8().contains(word)) {
                        return Map.of(
                                "lsn",
                                entry.lsn().value(),
                                "crc32c",
                                entry.payload().crc32c());
                    }
                }
                slice = admin.tail(shard, slice.next(), Duration.ZERO);
            }
            return Map.of();
        }
    }

    private static HttpProbe.Answer post(String url, List<String> rest) throws IOException {
        return rest.isEmpty()
                ? HttpProbe.post(url, "", rest)
                : HttpProbe.post(url, rest.getFirst(), rest.subList(1, rest.size()));
    }

    private static QuorateClient client(String addresses) {
        return QuorateClient.create(ClientConfig.of(addresses.split(",")).withTimeout(Duration.ofMinutes(1)));
    }

    private static Map<String, Object> facts(Path file) throws IOException {
        ClusterFacts facts = FactsCodec.decode(Bytes.wrap(Files.readAllBytes(file)));
        Map<String, List<Object>> shards = new TreeMap<>();
        facts.shards()
                .forEach((shard, fact) -> shards.put(
                        shard.value(),
                        List.of(
                                fact.generation().value(),
                                fact.stage(),
                                names(fact.current().keySet()))));
        return Map.of(
                "era",
                facts.era().value(),
                "shards",
                shards,
                "removed",
                names(facts.removed()),
                "lost",
                names(facts.lost()));
    }

    private static List<String> names(Collection<PeerId> peers) {
        return peers.stream().map(PeerId::toString).sorted().toList();
    }
}
