package io.quorate.wal.stripe;

import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripeCommand.Begin;
import io.quorate.wal.stripe.StripeCommand.Delete;
import io.quorate.wal.stripe.StripeCommand.Expire;
import io.quorate.wal.stripe.StripeCommand.Move;
import io.quorate.wal.stripe.StripeCommand.Publish;
import io.quorate.wal.stripe.StripeCommand.Settle;
import io.quorate.wal.stripe.StripeCommand.Tier;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** {@link StripeCommand}s in bytes: a {@link BinaryForm} with a code for the kind, the name, and what the kind has. */
final class CommandForm {
    /** Codes are on disk: they never change. */
    private static final int BEGIN = 1;

    private static final int PUBLISH = 2;
    private static final int DELETE = 3;
    private static final int MOVE = 4;
    private static final int SETTLE = 5;
    private static final int EXPIRE = 6;
    private static final int TIER = 7;

    private CommandForm() {}

    static Bytes encode(StripeCommand command) {
        return BinaryForm.write(out -> {
            switch (command) {
                case Begin begin -> {
                    head(BEGIN, command, out);
                    BinaryForm.writeForm(begin.form(), out);
                    out.writeByte(begin.nodes().size());
                    for (NodeId node : begin.nodes()) {
                        out.writeUTF(node.value());
                    }
                    out.writeLong(begin.replaces().value());
                    out.writeLong(begin.lifeMillis());
                }
                case Publish publish -> {
                    head(PUBLISH, command, out);
                    out.writeLong(publish.version().value());
                    out.writeByte(publish.held().size());
                    for (int seat : publish.held()) {
                        out.writeByte(seat);
                    }
                    out.writeLong(publish.length());
                    out.writeInt(publish.crc32c());
                }
                case Delete delete -> {
                    head(DELETE, command, out);
                    out.writeLong(delete.version().value());
                }
                case Expire expire -> {
                    head(EXPIRE, command, out);
                    out.writeLong(expire.version().value());
                }
                case Tier tier -> {
                    head(TIER, command, out);
                    BinaryForm.writePolicy(tier.policy(), out);
                }
                case Move move -> {
                    head(MOVE, command, out);
                    out.writeLong(move.version().value());
                    out.writeByte(move.seat());
                    out.writeUTF(move.node().value());
                }
                case Settle settle -> {
                    head(SETTLE, command, out);
                    out.writeLong(settle.version().value());
                    out.writeByte(settle.seat());
                    out.writeLong(settle.epoch().value());
                }
            }
        });
    }

    private static void head(int code, StripeCommand command, DataOutputStream out) throws IOException {
        out.writeByte(code);
        out.writeUTF(command.name());
    }

    static StripeCommand decode(Bytes bytes) {
        return BinaryForm.read("change of a striped object", bytes, in -> {
            int code = in.readByte();
            String name = in.readUTF();
            return switch (code) {
                case BEGIN ->
                    new Begin(name, BinaryForm.readForm(in), readNodes(in), new Lsn(in.readLong()), in.readLong());
                case PUBLISH -> new Publish(name, new Lsn(in.readLong()), readSeats(in), in.readLong(), in.readInt());
                case DELETE -> new Delete(name, new Lsn(in.readLong()));
                case EXPIRE -> new Expire(name, new Lsn(in.readLong()));
                case TIER -> new Tier(BinaryForm.readPolicy(in));
                case MOVE -> new Move(name, new Lsn(in.readLong()), in.readByte(), new NodeId(in.readUTF()));
                case SETTLE -> new Settle(name, new Lsn(in.readLong()), in.readByte(), new Lsn(in.readLong()));
                default ->
                    throw new CorruptFormatException(
                            "change " + code + " of a striped object; written by a newer build?");
            };
        });
    }

    private static List<NodeId> readNodes(DataInputStream in) throws IOException {
        List<NodeId> nodes = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            nodes.add(new NodeId(in.readUTF()));
        }
        return nodes;
    }

    private static Set<Integer> readSeats(DataInputStream in) throws IOException {
        Set<Integer> seats = new HashSet<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            seats.add((int) in.readByte());
        }
        return seats;
    }
}
