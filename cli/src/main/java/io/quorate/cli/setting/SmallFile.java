package io.quorate.cli.setting;

import io.quorate.wal.io.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads a file that a user names and that is held in memory whole: settings, a key or certificates. Reading stops at the limit, so
 * a pipe or a device without an end is refused as quickly as a large file. The message of a failure is the reason alone, without
 * the file's name.
 */
public final class SmallFile {
    /** The size of the largest file that is read. */
    public static final int MAX_BYTES = 4 << 20;

    private SmallFile() {}

    /** Returns the content. */
    public static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return bytes(in);
        } catch (NoSuchFileException e) {
            throw new IOException("there is no such file", e);
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied", e);
        }
    }

    /** Returns the rest of a stream, and leaves it open. */
    public static byte[] bytes(InputStream in) throws IOException {
        byte[] content = in.readNBytes(MAX_BYTES + 1);
        if (content.length > MAX_BYTES) {
            throw new IOException("it is larger than the limit of " + (MAX_BYTES >> 20) + "MiB; is it the right file?");
        }
        return content;
    }

    /** Returns the content as text without a byte order mark. It is UTF-8, or UTF-16 if such a mark says so. */
    public static String text(Path file) throws IOException {
        return TextInput.decode(bytes(file));
    }
}
