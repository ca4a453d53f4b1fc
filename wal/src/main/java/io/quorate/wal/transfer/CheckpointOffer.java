package io.quorate.wal.transfer;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.List;

/**
 * A checkpoint that a member holds ready for a transfer. On the wire it is its components in order, as {@link Encoder} writes them.
 *
 * @param id names the transfer in later requests
 * @param epoch the epoch under which the node keeps the checkpoint
 * @param index the last index that the checkpoint covers
 * @param note what the engine must know at that index
 */
record CheckpointOffer(long id, long epoch, long index, Bytes note, List<Part> files) {
    /**
     * One file.
     *
     * @param name a relative path with slashes, which cannot lead out of the checkpoint's directory
     */
    record Part(String name, long sizeBytes) {
        Part {
            for (String step : name.split("/", -1)) {
                if (step.isEmpty() || step.equals(".") || step.equals("..") || step.contains("\\")) {
                    throw new IllegalArgumentException("a checkpoint has a file with the invalid name '" + name + "'");
                }
            }
            if (sizeBytes < 0) {
                throw new IllegalArgumentException("the checkpoint file " + name + " has " + sizeBytes + " bytes");
            }
        }
    }

    CheckpointOffer {
        files = List.copyOf(files);
    }

    long sizeBytes() {
        return files.stream().mapToLong(Part::sizeBytes).sum();
    }

    Bytes encode() {
        Encoder out = new Encoder().u64(id).number(epoch).number(index).bytes(note);
        return out.list(files, (to, file) -> to.text(file.name()).number(file.sizeBytes()))
                .toBytes();
    }

    static CheckpointOffer decode(Bytes bytes) {
        return Decoder.decode(
                "the description of a checkpoint",
                bytes,
                in -> new CheckpointOffer(
                        in.u64(),
                        in.counter(),
                        in.counter(),
                        in.bytes(),
                        in.list(from -> new Part(from.text(), from.counter()))));
    }
}
