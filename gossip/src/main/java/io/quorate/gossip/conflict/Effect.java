package io.quorate.gossip.conflict;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeCommand.Delete;
import io.quorate.wal.merge.MergeCommand.Keep;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeCommand.Restore;
import io.quorate.wal.merge.VersionVector;
import java.util.List;
import java.util.Optional;

/**
 * A write as it is logged and replicated: u8 version 1, u64 stamp, the resets, and the command's bytes.
 *
 * @param stamp the writer's hybrid logical clock
 * @param resets what the writer saw of a counter that the command removes
 * @param command what the client asked for
 */
record Effect(long stamp, List<Reset> resets, MergeCommand command) {
    /** The running total of one origin's increments up to a dot. */
    record Reset(Dot dot, long total) {}

    static Bytes encode(long stamp, List<Reset> resets, Bytes command) {
        return new Encoder()
                .u8(Rows.VERSION)
                .u64(stamp)
                .list(resets, (out, reset) -> {
                    reset.dot().writeTo(out);
                    out.number(reset.total());
                })
                .bytes(command)
                .toBytes();
    }

    static Effect decode(Bytes write) {
        return Decoder.decode("a replicated write", write, in -> {
            Rows.checkVersion(in);
            long stamp = in.u64();
            if (stamp < 1) {
                throw in.corrupt("its stamp is " + stamp);
            }
            return new Effect(
                    stamp,
                    in.list(from -> new Reset(Dot.readFrom(from), from.number())),
                    MergeCommand.decode(in.bytes()));
        });
    }

    static long stampOf(Bytes write) {
        return write.length() > Long.BYTES && write.at(0) == Rows.VERSION
                ? write.longAt(1)
                : decode(write).stamp();
    }

    static Optional<VersionVector> contextOf(MergeCommand command) {
        if (command instanceof Put put) {
            return put.context();
        }
        if (command instanceof Delete delete) {
            return delete.context();
        }
        return command instanceof Keep keep ? Optional.of(keep.context()) : Optional.empty();
    }

    /** Returns whether a command removes all that it has observed of a type. */
    static boolean clears(MergeCommand command, DataType type) {
        return command instanceof Put
                || command instanceof Delete
                || command instanceof Restore
                || command instanceof Keep keep && keep.type() != type;
    }
}
