package io.quorate.gossip.engine;

import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A replica's origin and the addresses of its peers. It is written before the log is created, and replaced atomically.
 *
 * <pre>
 * "QGRF":4 version:1 self:origin replicas:set addresses:list(origin, text) crc32c:4
 * </pre>
 *
 * @param replicas the set with which the replica began; its log may have a newer one
 */
record ReplicaFile(Origin self, ReplicaSet replicas, Map<Origin, String> addresses) {
    private static final int MAGIC = 0x51475246;
    private static final int VERSION = 1;

    ReplicaFile {
        addresses = Map.copyOf(addresses);
    }

    /** Returns what a roster says to a peer; empty if it does not list the peer. */
    static Optional<ReplicaFile> of(PeerId peer, ReplicaRoster roster) {
        return addressesOf(roster).keySet().stream()
                .filter(origin -> origin.peer().equals(peer))
                .findFirst()
                .map(self -> seenBy(self, roster));
    }

    /** Returns what a roster says to a replica that it need not list. */
    static ReplicaFile seenBy(Origin self, ReplicaRoster roster) {
        Map<Origin, String> addresses = addressesOf(roster);
        return new ReplicaFile(self, new ReplicaSet(roster.version(), List.copyOf(addresses.keySet())), addresses);
    }

    private static Map<Origin, String> addressesOf(ReplicaRoster roster) {
        Map<Origin, String> addresses = new HashMap<>();
        roster.joined().forEach((member, joined) -> addresses.put(new Origin(member.id(), joined), member.address()));
        return addresses;
    }

    ReplicaFile with(Map<Origin, String> more) {
        Map<Origin, String> all = new HashMap<>(more);
        all.putAll(addresses);
        return new ReplicaFile(self, replicas, all);
    }

    Bytes encode() {
        Encoder out = new Encoder().u8(VERSION);
        self.writeTo(out);
        replicas.writeTo(out);
        out.list(List.copyOf(new TreeSet<>(addresses.keySet())), (to, origin) -> {
            origin.writeTo(to);
            to.text(addresses.get(origin));
        });
        Bytes body = out.toBytes();
        return new Encoder().i32(MAGIC).raw(body).i32(body.crc32c()).toBytes();
    }

    void write(Path file) throws IOException {
        DurableFiles.writeAtomically(file, encode().buffer());
    }

    static Optional<ReplicaFile> read(Path file) throws IOException {
        try {
            return Files.exists(file) ? Optional.of(decode(Bytes.wrap(Files.readAllBytes(file)))) : Optional.empty();
        } catch (CorruptFormatException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    static ReplicaFile decode(Bytes bytes) {
        int length = bytes.length() - 2 * Integer.BYTES;
        if (length < 1
                || bytes.intAt(0) != MAGIC
                || bytes.crc32c(Integer.BYTES, length) != bytes.intAt(Integer.BYTES + length)) {
            throw new CorruptFormatException("its magic or checksum is wrong");
        }
        return Decoder.decode("the file of a gossip replica", bytes.slice(Integer.BYTES, length), in -> {
            if (in.u8() != VERSION) {
                throw CorruptFormatException.ofUnknownVersion(
                        "it is not of version " + VERSION + "; was it written by a newer build?");
            }
            return new ReplicaFile(
                    Origin.readFrom(in),
                    ReplicaSet.readFrom(in),
                    in.list(from -> Map.entry(Origin.readFrom(from), from.text())).stream()
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        });
    }
}
