package io.quorate.cli.command.support;

import java.util.Locale;

/** Numbers of things, in words. */
public final class Amount {
    private Amount() {}

    /** {@code 1 entry}, {@code 2 entries}. */
    public static String of(long number, String one, String many) {
        return number + " " + (number == 1 ? one : many);
    }

    public static String entries(long number) {
        return of(number, "entry", "entries");
    }

    /** {@code 812 B}, {@code 12.3 MiB}. */
    public static String size(long bytes) {
        String[] units = {"KiB", "MiB", "GiB", "TiB"};
        if (bytes < 1024) {
            return bytes + " B";
        }
        double number = bytes / 1024.0;
        int unit = 0;
        while (number >= 1024 && unit < units.length - 1) {
            number /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %s", number, units[unit]);
    }
}
