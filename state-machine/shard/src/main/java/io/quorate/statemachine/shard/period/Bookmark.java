package io.quorate.statemachine.shard.period;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the position at which background work continues after a restart. It only decides the order of that work and proves nothing, so it
 * is never synced, and a file that is lost, damaged or of another version stands for the beginning.
 *
 * <pre>
 * u8 version 1, the position after its length, CRC32C of all before
 * </pre>
 */
public record Bookmark(Path file) {
    private static final Logger log = LoggerFactory.getLogger(Bookmark.class);
    private static final int VERSION = 1;

    /** Returns no bytes for the beginning. */
    public Bytes read() {
        if (Files.notExists(file)) {
            return Bytes.EMPTY;
        }
        String what = file.toString();
        try {
            Bytes body = Decoder.verified(what, Bytes.wrap(Files.readAllBytes(file)));
            return Decoder.decode(what, body, in -> in.version(VERSION).bytes());
        } catch (IOException | CorruptFormatException | UnsupportedVersionException e) {
            log.debug("ignoring {}: {}", file, e.toString());
            return Bytes.EMPTY;
        }
    }

    /** Deletes the file if the position is the beginning. */
    public void write(Bytes position) {
        try {
            if (position.isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                Files.write(
                        file,
                        new Encoder()
                                .u8(VERSION)
                                .bytes(position)
                                .checksum()
                                .toBytes()
                                .toArray());
            }
        } catch (IOException e) {
            log.debug("cannot update {}: {}", file, e.toString());
        }
    }
}
