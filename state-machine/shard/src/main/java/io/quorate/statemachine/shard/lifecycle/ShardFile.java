package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.json.Json;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.ChecksumHeader;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a node remembers of a shard that it serves: one text file {@code shards/NAME.shard}, replaced atomically.
 *
 * <pre>
 * QUORATE-SHARD 1 CRC32C-of-the-rest-in-8-hex-digits
 * (one line:) {"state":"OPEN","cluster":"..","shard":"..","generation":1,"application":"..","applyVersion":1,"standby":false,
 *  "founds":true,"memory":{"term":3,"votedFor":"..","lastTerm":2,"lastIndex":17},"peers":[{"id":"..","address":"..","role":"VOTER"}]}
 * </pre>
 *
 * <p>A shard of another engine than Raft has version 2, which a build without engines refuses. It adds {@code
 * "consensus":{"engine":"..","options":{..}}}.
 *
 * @param descriptor the shard
 * @param state how far creation or removal has come
 * @param founds true if this peer begins with the members of the descriptor as its configuration; false if it begins as an empty
 *     joiner, which no vote and no election concerns until the leader has added it. A file that does not say so is of a joiner
 * @param memory what this peer promised before it was last removed from this life of the shard, if it was
 */
public record ShardFile(ShardDescriptor descriptor, State state, boolean founds, Optional<PastVotes> memory) {
    /** Creation and removal are resumable: each step is durable before the next begins. */
    public enum State {
        /** There is no group yet: this peer makes the state that it is to begin with ({@link Preload}). */
        PRELOADING,
        /** The group may or may not exist; it has not taken part in anything if it does not. */
        CREATING,
        /** The group exists; if its directory is gone, this peer has lost its memory and must not go on. */
        OPEN,
        /** The group is closed and being deleted, or is already. */
        REMOVING,
        /**
         * The group is deleted, and what this peer promised in it remembered: it may join this life of the shard again, never
         * found it. Kept until another life of the shard is opened.
         */
        REMOVED
    }

    private static final ChecksumHeader HEADER = new ChecksumHeader("QUORATE-SHARD 1");
    private static final ChecksumHeader HEADER_WITH_ENGINE = new ChecksumHeader("QUORATE-SHARD 2");
    private static final Pattern NEWER = Pattern.compile("QUORATE-SHARD ([3-9]|\\d{2,4}) ");
    static final String SUFFIX = ".shard";

    /** Returns true if the replica has begun and is not being removed. */
    boolean isStored() {
        return state == State.OPEN || state == State.CREATING;
    }

    boolean hasLostVotes() {
        return memory.filter(PastVotes::isLost).isPresent();
    }

    ShardFile withState(State newState) {
        return new ShardFile(descriptor, newState, founds, memory);
    }

    /** @param promised in all stays of this peer in the group */
    ShardFile remembering(PastVotes promised) {
        return new ShardFile(descriptor, state, founds, Optional.of(promised));
    }

    void write(Path directory) throws IOException {
        ChecksumHeader header = descriptor.consensus().equals(Consensus.RAFT) ? HEADER : HEADER_WITH_ENGINE;
        DurableFiles.writeAtomically(path(directory), header.wrap(encode()).buffer());
    }

    private Path path(Path directory) {
        return directory.resolve(descriptor.shard() + SUFFIX);
    }

    private String encode() {
        ObjectNode node = Json.MAPPER.createObjectNode();
        node.put("state", state.name());
        node.put("cluster", descriptor.cluster().toString());
        node.put("shard", descriptor.shard().value());
        node.put("generation", descriptor.generation().value());
        node.put("application", descriptor.application());
        node.put("applyVersion", descriptor.applyVersion());
        node.put("standby", descriptor.standby());
        node.put("founds", founds);
        memory.ifPresent(promised -> node.putObject("memory")
                .put("term", promised.term())
                .put("votedFor", promised.votedFor())
                .put("lastTerm", promised.lastTerm())
                .put("lastIndex", promised.lastIndex()));
        if (!descriptor.consensus().equals(Consensus.RAFT)) {
            ObjectNode consensus = node.putObject("consensus")
                    .put("engine", descriptor.consensus().engine());
            descriptor.consensus().options().forEach(consensus.putObject("options")::put);
        }
        for (Peer peer : descriptor.peers()) {
            node.withArray("/peers")
                    .addObject()
                    .put("id", peer.id().toString())
                    .put("address", peer.address())
                    .put("role", peer.role().name());
        }
        return node + "\n";
    }

    /** Reads all shard files of a directory. */
    static List<ShardFile> readAll(Path directory) throws IOException {
        return readAll(directory, (shard, damage) -> {
            throw damage;
        });
    }

    /** The same, but reports and skips damaged files. A file of a newer version is still refused. */
    static List<ShardFile> readAll(Path directory, BiConsumer<String, CorruptFormatException> damaged)
            throws IOException {
        List<ShardFile> found = new ArrayList<>();
        try (var entries = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path entry : entries) {
                try {
                    found.add(read(entry));
                } catch (CorruptFormatException e) {
                    if (!DiskErrors.isDamage(e)
                            || NEWER.matcher(Files.readString(entry, StandardCharsets.ISO_8859_1))
                                    .lookingAt()) {
                        throw e;
                    }
                    String name = entry.getFileName().toString();
                    damaged.accept(name.substring(0, name.length() - SUFFIX.length()), e);
                }
            }
        }
        return found;
    }

    private static ShardFile read(Path file) throws IOException {
        // what is no UTF-8 fails its checksum below, which names the file
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        ChecksumHeader header = HEADER_WITH_ENGINE.begins(text) ? HEADER_WITH_ENGINE : HEADER;
        if (!header.begins(text)) {
            throw new CorruptFormatException(
                    file + " is no shard file of version 1 or 2; is this the data directory of a newer version?");
        }
        String body = header.unwrap(text)
                .orElseThrow(() ->
                        new CorruptFormatException(file + " is damaged: its checksum is not that of its content"));
        try {
            return decode(Json.parse(body));
        } catch (IOException | IllegalArgumentException e) {
            throw new CorruptFormatException(
                    file + " cannot be understood: " + e.getMessage(),
                    new UnsupportedVersionException("the file is intact").initCause(e));
        }
    }

    private static ShardFile decode(JsonNode node) {
        List<Peer> peers = new ArrayList<>();
        for (JsonNode peer : node.path("peers")) {
            peers.add(new Peer(
                    PeerId.parse(peer.path("id").asString("")),
                    peer.path("address").asString(""),
                    Role.valueOf(peer.path("role").asString(""))));
        }
        ShardDescriptor descriptor = new ShardDescriptor(
                ClusterId.parse(node.path("cluster").asString("")),
                new ShardId(node.path("shard").asString("")),
                new Generation(node.path("generation").asLong(0)),
                node.path("application").asString(""),
                node.path("applyVersion").asInt(1),
                node.path("standby").asBoolean(false),
                peers,
                node.has("consensus") ? decodeConsensus(node.get("consensus")) : Consensus.RAFT);
        return new ShardFile(
                descriptor,
                State.valueOf(node.path("state").asString("")),
                node.path("founds").asBoolean(false),
                node.has("memory") ? Optional.of(decodeMemory(node.get("memory"))) : Optional.empty());
    }

    private static Consensus decodeConsensus(JsonNode node) {
        Map<String, String> options = new TreeMap<>();
        node.path("options")
                .properties()
                .forEach(
                        option -> options.put(option.getKey(), option.getValue().asString("")));
        return new Consensus(node.path("engine").asString(""), options);
    }

    private static PastVotes decodeMemory(JsonNode node) {
        return new PastVotes(
                node.path("term").asLong(0),
                node.path("votedFor").asString(""),
                node.path("lastTerm").asLong(0),
                node.path("lastIndex").asLong(0));
    }
}
