package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.text.TerminalText;
import io.quorate.wal.log.Bytes;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;

/** How bytes are written in arguments, in lines of input and in text output. */
enum Encoding {
    TEXT,
    HEX,
    BASE64;

    /** @throws IllegalArgumentException if the text is not in this encoding; the message says what was expected */
    Bytes decode(String text) {
        if (this == TEXT) {
            return Bytes.utf8(text);
        }
        try {
            return Bytes.wrap(
                    this == HEX
                            ? HexFormat.of().parseHex(text)
                            : Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            String expected = this == HEX ? "pairs of the digits 0-9 and a-f" : "A-Z, a-z, 0-9, + and /, padded with =";
            throw new IllegalArgumentException("is not " + this + " (" + expected + ")", e);
        }
    }

    /** Decodes the argument of this name, or fails with a usage error. */
    Bytes argument(String name, String text) {
        try {
            return decode(text);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, name + " " + e.getMessage(), e);
        }
    }

    /** The bytes as one field of a line, without control characters. */
    String field(Bytes bytes) {
        if (this == TEXT) {
            return TerminalText.field(bytes);
        }
        return this == HEX
                ? HexFormat.of().formatHex(bytes.toArray())
                : Base64.getEncoder().encodeToString(bytes.toArray());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
