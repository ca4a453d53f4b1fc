package io.quorate.cli.node;

import io.quorate.cli.setting.SmallFile;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;

/** The file with the key by which archives are encrypted: 32, 48 or 64 hexadecimal digits. Without it they cannot be read. */
public final class ArchiveKey {
    private ArchiveKey() {}

    /** @throws IllegalArgumentException if it cannot be read or is none; says what to do */
    static Path check(Path file) {
        read(file);
        return file;
    }

    /** The key. */
    public static Bytes read(Path file) {
        String text;
        try {
            text = SmallFile.text(file).strip();
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " cannot be read: " + e.getMessage(), e);
        }
        if (!text.matches("([0-9a-fA-F]{32}){1,2}|[0-9a-fA-F]{48}")) {
            throw new IllegalArgumentException(file
                    + " holds no key of 32, 48 or 64 hexadecimal digits; to make one: openssl rand -hex 32 > " + file);
        }
        return Bytes.wrap(HexFormat.of().parseHex(text));
    }
}
