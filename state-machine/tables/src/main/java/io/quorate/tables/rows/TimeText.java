package io.quorate.tables.rows;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the times of databases and languages in the strict form of ISO 8601. It guesses nothing, and leaves other text as it is. */
final class TimeText {
    private static final Pattern TIME = Pattern.compile(
            "(?<date>[+-]?\\d{4,10}-\\d\\d-\\d\\d)[T ](?<minute>\\d\\d:\\d\\d)(?<second>:\\d\\d([.,]\\d{1,9})?)? ?(?<zone>.*)",
            Pattern.CASE_INSENSITIVE);

    /** Go repeats the offset as an abbreviation, and Java as a region. */
    private static final Pattern OFFSET =
            Pattern.compile("(?<offset>[Zz]|[+-]\\d\\d(:?\\d\\d){0,2})( [A-Z]{3,5}| [+-]\\d{2,4}|\\[[\\w/+:-]+])?");

    private static final Pattern UTC = Pattern.compile("UTC|GMT", Pattern.CASE_INSENSITIVE);

    /** An abbreviation such as CST or IST has several meanings, so only a region counts. */
    private static final Pattern REGION = Pattern.compile("[A-Z][a-z]+/[\\w/+-]+");

    private TimeText() {}

    /** @throws java.time.DateTimeException if the zone does not exist */
    static String iso(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return text.matches("[A-Z][a-z]{2}, .*")
                    ? ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME)
                            .format(DateTimeFormatter.ISO_OFFSET_DATE_TIME)
                    : text;
        }
        String local = time.group("date") + "T" + time.group("minute")
                + Objects.requireNonNullElse(time.group("second"), ":00").replace(',', '.');
        String zone = time.group("zone");
        Matcher offset = OFFSET.matcher(zone);
        if (offset.matches()) {
            return local + ZoneOffset.of(offset.group("offset").replace('z', 'Z'));
        } else if (REGION.matcher(zone).matches()) {
            // When the clocks change, a time may have two offsets, or none.
            List<ZoneOffset> offsets = ZoneId.of(zone).getRules().getValidOffsets(LocalDateTime.parse(local));
            return offsets.size() == 1 ? local + offsets.get(0) : text;
        }
        return local + (UTC.matcher(zone).matches() ? "Z" : zone);
    }
}
