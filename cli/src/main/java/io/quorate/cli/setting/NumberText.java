package io.quorate.cli.setting;

import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Whole numbers, such as {@code 65536}, {@code 65_536}, or {@code 65536.0} as some JSON writers print it. */
public final class NumberText {
    private static final Pattern FORM = Pattern.compile("[+-]?\\d(_?\\d){0,17}(\\.0)?");

    private NumberText() {}

    /** Returns the number, or empty if the text is none or lies outside the range, whose bounds are inclusive. */
    public static OptionalLong within(String text, long least, long most) {
        String digits = text.strip();
        if (!FORM.matcher(digits).matches()) {
            return OptionalLong.empty();
        }
        long number = Long.parseLong(digits.replaceAll("_|\\..*", ""));
        return number >= least && number <= most ? OptionalLong.of(number) : OptionalLong.empty();
    }
}
