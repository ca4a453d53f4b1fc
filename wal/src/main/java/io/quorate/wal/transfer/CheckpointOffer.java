package io.quorate.wal.transfer;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A checkpoint that a member holds ready for a transfer. On the wire it is its components in order, as {@link Encoder} writes them.
 * The files' checksums come last.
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
     * @param crc32c what the checkpoint's manifest says, if the sender can read that
     */
    record Part(String name, long sizeBytes, Optional<Integer> crc32c) {
        Part(String name, long sizeBytes) {
            this(name, sizeBytes, Optional.empty());
        }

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

    boolean hasAllChecksums() {
        return !files.isEmpty() && files.stream().allMatch(file -> file.crc32c().isPresent());
    }

    Bytes encode() {
        Encoder out = new Encoder().u64(id).number(epoch).number(index).bytes(note);
        out.list(files, (to, file) -> to.text(file.name()).number(file.sizeBytes()));
        files.forEach(file -> out.optional(file.crc32c(), Encoder::i32));
        return out.toBytes();
    }

    static CheckpointOffer decode(Bytes bytes) {
        return Decoder.decode("the description of a checkpoint", bytes, CheckpointOffer::read);
    }

    private static CheckpointOffer read(Decoder in) {
        long id = in.u64();
        long epoch = in.counter();
        long index = in.counter();
        Bytes note = in.bytes();
        List<Part> files = new ArrayList<>(in.list(from -> new Part(from.text(), from.counter())));
        files.replaceAll(file -> new Part(file.name(), file.sizeBytes(), in.optional(Decoder::i32)));
        return new CheckpointOffer(id, epoch, index, note, files);
    }
}
