package io.quorate.wal.io;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Reads the names of files and objects that releases up to 0.5 wrote with the digits of the JVM's default locale, such as Arabic or Thai
 * ones. This build writes only ASCII digits.
 *
 * <p>The JVM converts file names with the charset of the process's locale, which may lack these digits. A {@code file:} URI holds a name's
 * bytes, so such files are found through it.
 */
public final class LocalizedDigits {
    private LocalizedDigits() {}

    /** Returns the name with each decimal digit in its ASCII form. */
    public static String toAscii(String name) {
        char[] chars = name.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (Character.isDigit(chars[i])) {
                chars[i] = Character.forDigit(Character.digit(chars[i], 10), 10);
            }
        }
        return new String(chars);
    }

    /** Returns whether the name has localized digits, and is ASCII otherwise. */
    public static boolean isLocalized(String name) {
        return !isAscii(name) && isAscii(toAscii(name));
    }

    private static boolean isAscii(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    /** Returns the name of a file. Localized digits in UTF-8 are read correctly in every locale. */
    public static String nameOf(Path file) {
        String name = file.getFileName().toString();
        if (isAscii(name)) {
            return name;
        }
        String[] names = file.toUri().getPath().split("/");
        String utf8 = names[names.length - 1];
        return isLocalized(utf8) ? utf8 : name;
    }

    /** Returns the path below a directory for a name from {@link #nameOf}, or for several with slashes between them. */
    public static Path resolve(Path directory, String name) {
        if (!isLocalized(name)) {
            return directory.resolve(name);
        }
        String escaped = URLEncoder.encode(name, StandardCharsets.UTF_8);
        Path absolute =
                Path.of(URI.create("file:///" + escaped.replace("%2F", "/").replace("+", "%20")));
        Path utf8 = directory.resolve(absolute.subpath(0, absolute.getNameCount()));
        try {
            return Files.exists(utf8) ? utf8 : directory.resolve(name);
        } catch (InvalidPathException charsetLacksDigits) {
            return utf8;
        }
    }
}
