package com.example.inventory;

import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A delivery or a sale. The log holds it as text, such as {@code take 3 apples order-17}.
 *
 * @param id chosen by the caller; a movement is booked once, however often it is sent
 * @param change positive for a delivery, negative for a sale
 */
record Movement(String id, String item, int change) {
    static final String SYNTAX = "'add COUNT ITEM ID' or 'take COUNT ITEM ID'";

    private static final Pattern TEXT = Pattern.compile("(add|take) ([1-9][0-9]{0,8}) ([\\w-]{1,64}) ([\\w-]{1,64})");

    /** Returns nothing if the command is malformed. */
    static Optional<Movement> decode(Bytes command) {
        Matcher words = TEXT.matcher(command.utf8().strip());
        if (!words.matches()) {
            return Optional.empty();
        }
        int count = Integer.parseInt(words.group(2));
        return Optional.of(
                new Movement(words.group(4), words.group(3), words.group(1).equals("add") ? count : -count));
    }

    Bytes encode() {
        return Bytes.utf8((change < 0 ? "take " : "add ") + Math.abs(change) + " " + item + " " + id);
    }
}
