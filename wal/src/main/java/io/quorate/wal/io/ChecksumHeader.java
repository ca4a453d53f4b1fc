package io.quorate.wal.io;

import io.quorate.wal.log.Bytes;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The first line of a stored text: its format, a space, and the CRC32C of the following lines in eight hex digits.
 *
 * @param format a name and a version, such as {@code QUORATE-LINEAGE 1}
 */
public record ChecksumHeader(String format) {
    /** Returns this header, followed by the body. */
    public Bytes wrap(String body) {
        return Bytes.utf8(line(body) + body);
    }

    /** Returns true if the text claims to have this format, even if it is damaged. */
    public boolean begins(String stored) {
        return stored.startsWith(format + " ") && stored.contains("\n");
    }

    /** Returns the body, or empty if the text is damaged or has another format. */
    public Optional<String> unwrap(String stored) {
        return Optional.of(stored.substring(stored.indexOf('\n') + 1)).filter(body -> stored.startsWith(line(body)));
    }

    private String line(String body) {
        return format + " " + HexFormat.of().toHexDigits(Bytes.utf8(body).crc32c()) + "\n";
    }
}
