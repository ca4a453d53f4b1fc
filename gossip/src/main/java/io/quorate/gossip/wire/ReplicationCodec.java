package io.quorate.gossip.wire;

import io.quorate.gossip.replication.LogRange;
import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.nio.ByteBuffer;

/**
 * The binary form of a {@link ReplicationPacket}. Values are written by their {@code writeTo} methods.
 *
 * <pre>
 * u32   magic "QGRP"
 * u8    version, 1
 *       shard: text, generation: number, sender: origin, receiver: origin
 * list  of messages: a kind (1 status, 2 push, 3 pull, 4 range, 5 reconfigure), then the components in their order
 *       the sender's clock: number
 * u32   CRC32C of all before
 * </pre>
 *
 * <p>A status carries each awaited replica inside its {@code accepted} vector, as the sequence number 2^60 plus the deadline.
 */
public final class ReplicationCodec {
    /** The longest packet. */
    public static final int MAX_BYTES = 32 << 20;

    private static final int MAGIC = 0x51475250;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 5;
    private static final int STATUS = 1;
    private static final int PUSH = 2;
    private static final int PULL = 3;
    private static final int RANGE = 4;
    private static final int RECONFIGURE = 5;
    private static final long AWAITED = 1L << 60;

    private ReplicationCodec() {}

    /** Encodes a packet. */
    public static Bytes encode(ReplicationPacket packet) {
        Encoder out = new Encoder()
                .u8(MAGIC >> 24)
                .u8(MAGIC >> 16)
                .u8(MAGIC >> 8)
                .u8(MAGIC)
                .u8(VERSION);
        out.text(packet.shard().value()).number(packet.generation().value());
        packet.from().writeTo(out);
        packet.to().writeTo(out);
        out.list(packet.messages(), ReplicationCodec::write).number(packet.clockMillis());
        byte[] bytes = out.toArray(Integer.BYTES, MAX_BYTES);
        int end = bytes.length - Integer.BYTES;
        ByteBuffer.wrap(bytes).putInt(end, Bytes.wrap(bytes).crc32c(0, end));
        return Bytes.wrap(bytes);
    }

    /**
     * Decodes a packet.
     *
     * @throws CorruptFormatException if the bytes are not an intact packet of a known version
     */
    public static ReplicationPacket decode(Bytes bytes) {
        int end = bytes.length() - Integer.BYTES;
        if (end < HEADER_BYTES || bytes.length() > MAX_BYTES || bytes.intAt(0) != MAGIC) {
            throw new CorruptFormatException("a message of " + bytes.length() + " bytes is not a replication packet");
        }
        if (bytes.at(Integer.BYTES) != VERSION) {
            throw new CorruptFormatException("a replication packet has version " + (bytes.at(Integer.BYTES) & 0xff)
                    + ", but this build knows only version " + VERSION);
        }
        if (bytes.intAt(end) != bytes.crc32c(0, end)) {
            throw new CorruptFormatException(
                    "a replication packet of " + bytes.length() + " bytes does not match its checksum");
        }
        return Decoder.decode(
                "a replication packet",
                bytes.slice(HEADER_BYTES, end - HEADER_BYTES),
                in -> new ReplicationPacket(
                        new ShardId(in.text()),
                        new Generation(in.counter()),
                        Origin.readFrom(in),
                        Origin.readFrom(in),
                        in.list(ReplicationCodec::read),
                        in.number()));
    }

    private static void write(Encoder out, Message message) {
        switch (message) {
            case Message.Status status -> {
                out.u8(STATUS).number(status.version()).flag(status.joined());
                status.floor().writeTo(out);
                status.applied().writeTo(out);
                status.durable().writeTo(out);
                VersionVector accepted = status.accepted();
                for (Dot deadline : status.awaited().dots()) {
                    accepted = accepted.with(new Dot(deadline.origin(), AWAITED + deadline.sequence()));
                }
                accepted.writeTo(out);
            }
            case Message.Push push -> out.u8(PUSH).list(push.batches(), (to, batch) -> batch.writeTo(to));
            case Message.Pull pull -> pull.have().writeTo(out.u8(PULL).number(pull.id()));
            case Message.Range answer -> {
                out.u8(RANGE).number(answer.id());
                out.list(answer.range().batches(), (to, batch) -> batch.writeTo(to))
                        .flag(answer.range().more());
            }
            case Message.Reconfigure change -> change.replicas().writeTo(out.u8(RECONFIGURE));
        }
    }

    private static Message read(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case STATUS -> readStatus(in);
            case PUSH -> new Message.Push(in.list(WriteBatch::readFrom));
            case PULL -> new Message.Pull(in.counter(), VersionVector.readFrom(in));
            case RANGE -> new Message.Range(in.counter(), new LogRange(in.list(WriteBatch::readFrom), in.flag()));
            case RECONFIGURE -> new Message.Reconfigure(ReplicaSet.readFrom(in));
            default -> throw in.corrupt("the message kind " + kind + " is unknown");
        };
    }

    private static Message.Status readStatus(Decoder in) {
        long version = in.counter();
        boolean joined = in.flag();
        VersionVector floor = VersionVector.readFrom(in);
        VersionVector applied = VersionVector.readFrom(in);
        VersionVector durable = VersionVector.readFrom(in);
        VersionVector accepted = VersionVector.readFrom(in);
        VersionVector awaited = VersionVector.EMPTY;
        for (Dot dot : accepted.dots()) {
            if (dot.sequence() > AWAITED) {
                awaited = awaited.with(new Dot(dot.origin(), dot.sequence() - AWAITED));
                accepted = accepted.without(dot.origin()).join(durable);
            }
        }
        return new Message.Status(version, joined, floor, applied, durable, accepted, awaited);
    }
}
