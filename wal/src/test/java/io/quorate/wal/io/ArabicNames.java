package io.quorate.wal.io;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Gives files the names that releases up to 0.5 wrote in the locale ar_EG. */
public final class ArabicNames {
    private static final Pattern DIGIT = Pattern.compile("[0-9]");

    private ArabicNames() {}

    public static String of(String name) {
        return DIGIT.matcher(name).replaceAll(digit -> Character.toString('\u0660' + Integer.parseInt(digit.group())));
    }

    /** Renames a file to such a name in UTF-8, whatever this JVM's charset for file names is. */
    public static void rename(Path file) throws IOException {
        String escaped = DIGIT.matcher(file.getFileName().toString()).replaceAll("%D9%A$0");
        Files.move(file, Path.of(URI.create(file.getParent().toUri() + escaped)));
    }
}
