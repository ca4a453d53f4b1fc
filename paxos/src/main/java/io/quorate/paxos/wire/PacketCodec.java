package io.quorate.paxos.wire;

import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.NodeLoad;
import io.quorate.paxos.core.Ping;
import io.quorate.paxos.core.Vote;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.resource.Slowdown;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The binary form of a {@link Packet}. A packet of an unknown version is refused whole.
 *
 * <pre>
 * u8    version, 1
 *       sender: peer id, its address: text, receiver: peer id, its address: text      see {@link ValueCodec}
 * flag  and if it is set a ping: start u64, hearsYou flag, watching flag
 * list  of (group: 16 bytes, message)                              see {@link MessageCodec}
 * u32   CRC32C of all before
 * </pre>
 *
 * <p>A ping's {@link NodeLoad}, unless it is {@link NodeLoad#NONE}, is the first item of the list: a probe for the group 0, whose ballot is (0,
 * slowdown, 0) and whose number is the wait in the queue.
 */
public final class PacketCodec {
    /** The longest packet. */
    public static final int MAX_BYTES = 128 << 20;

    private static final int VERSION = 1;
    private static final int MESSAGE_BYTES = 64;
    private static final UUID NO_GROUP = new UUID(0, 0);

    /** If the buffer often had to grow, the compiler would inline that code for every field. */
    private static final int USUAL_BYTES = 512;

    private PacketCodec() {}

    /**
     * Encodes a packet, and copies each large payload once.
     *
     * @throws IllegalArgumentException if the result would be longer than {@link #MAX_BYTES}
     */
    public static Bytes encode(Packet packet) {
        Encoder out = new Encoder(USUAL_BYTES).u8(VERSION);
        ValueCodec.writePeerId(out, packet.from());
        ValueCodec.writePeerId(out.text(packet.fromAddress()), packet.to());
        out.text(packet.toAddress()).flag(packet.ping().isPresent());
        packet.ping()
                .ifPresent(ping -> out.u64(ping.start()).flag(ping.hearsYou()).flag(ping.watching()));
        out.list(itemsWithLoad(packet), (to, item) -> MessageCodec.write(to.uuid(item.group()), item.message()));
        byte[] bytes = out.toArray(Integer.BYTES, MAX_BYTES);
        int end = bytes.length - Integer.BYTES;
        ByteBuffer.wrap(bytes).putInt(end, Bytes.wrap(bytes).crc32c(0, end));
        return Bytes.wrap(bytes);
    }

    private static List<Packet.Item> itemsWithLoad(Packet packet) {
        NodeLoad load = packet.ping().map(Ping::load).orElse(NodeLoad.NONE);
        if (load.equals(NodeLoad.NONE)) {
            return packet.items();
        }
        List<Packet.Item> items = new ArrayList<>(packet.items());
        items.add(
                0,
                new Packet.Item(
                        NO_GROUP,
                        new Message.Probe(new Ballot(0, load.slowdown().factor(), 0), load.queueMillis())));
        return items;
    }

    private static Packet withLoadInPing(Packet packet) {
        List<Packet.Item> items = packet.items();
        if (packet.ping().isEmpty()
                || items.isEmpty()
                || !items.get(0).group().equals(NO_GROUP)
                || !(items.get(0).message() instanceof Message.Probe report)) {
            return packet;
        }
        Ping ping = packet.ping().get();
        NodeLoad load =
                new NodeLoad(report.number(), Slowdown.of(report.ballot().round()));
        return new Packet(
                packet.from(),
                packet.fromAddress(),
                packet.to(),
                packet.toAddress(),
                Optional.of(new Ping(ping.start(), ping.hearsYou(), ping.watching(), load)),
                items.subList(1, items.size()));
    }

    /**
     * Decodes a packet, whose large payloads share the input's array.
     *
     * @throws CorruptFormatException if the bytes are not an intact packet of a known version
     */
    public static Packet decode(Bytes bytes) {
        int end = bytes.length() - Integer.BYTES;
        if (end < 1 || bytes.length() > MAX_BYTES) {
            throw new CorruptFormatException(
                    "a Paxos packet cannot have " + bytes.length() + " bytes; the limits are 5 and " + MAX_BYTES);
        }
        if (bytes.at(0) != VERSION) {
            throw new CorruptFormatException("a Paxos packet has version " + (bytes.at(0) & 0xff)
                    + ", but this build knows only version " + VERSION);
        }
        if (bytes.intAt(end) != bytes.crc32c(0, end)) {
            throw new CorruptFormatException(
                    "a Paxos packet of " + bytes.length() + " bytes does not match its checksum");
        }
        return withLoadInPing(Decoder.decode("a Paxos packet", bytes.slice(1, end - 1), PacketCodec::read));
    }

    /** Estimates how many bytes a message adds to a packet. Only entries that list many members exceed the estimate. */
    public static int weight(Message message) {
        long weight = MESSAGE_BYTES;
        if (message instanceof Message.Accept accept) {
            for (Entry entry : accept.entries()) {
                weight += entry.weight();
            }
        } else if (message instanceof Message.Promise promise) {
            weight += weight(promise.votes());
        } else if (message instanceof Message.Fetched fetched) {
            weight += weight(fetched.votes());
        } else if (message instanceof Message.Gathered gathered) {
            weight += weight(gathered.votes());
        } else if (message instanceof Message.Gather gather) {
            weight += (long) Long.BYTES * gather.slots().size();
        }
        return (int) Math.min(weight, Integer.MAX_VALUE);
    }

    private static long weight(List<Vote> votes) {
        return votes.stream().mapToLong(vote -> vote.entry().weight()).sum();
    }

    private static Packet read(Decoder in) {
        return new Packet(
                ValueCodec.readPeerId(in),
                in.text(),
                ValueCodec.readPeerId(in),
                in.text(),
                in.flag() ? Optional.of(new Ping(in.u64(), in.flag(), in.flag())) : Optional.empty(),
                in.list(from -> new Packet.Item(from.uuid(), MessageCodec.read(from))));
    }
}
