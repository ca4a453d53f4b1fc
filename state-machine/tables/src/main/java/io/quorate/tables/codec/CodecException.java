package io.quorate.tables.codec;

/**
 * A value cannot be encoded, or input is not a value of the expected type. The message can become a command's refusal, so it depends only on
 * the input and the {@link Shape}, and must not change between releases.
 */
public final class CodecException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED_CHARS = 40;

    private final String field;
    private final String reason;

    public CodecException(String reason) {
        this("", reason, null);
    }

    CodecException(String field, String reason, Throwable cause) {
        super(field.isEmpty() ? reason : "field " + field + ": " + reason, cause);
        this.field = field;
        this.reason = reason;
    }

    /** The same failure, as seen from the record that has the named field. */
    public CodecException in(String name) {
        return new CodecException(field.isEmpty() ? name : name + "." + field, reason, getCause());
    }

    /** Whether the failure lies within a known field, and not in the record as a whole. */
    public boolean isInField() {
        return !field.isEmpty();
    }

    /** The start of a text from the input, in quotes and in printable ASCII, for a message. */
    public static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.chars().limit(MAX_QUOTED_CHARS).forEach(c -> {
            if (c >= ' ' && c <= '~') {
                quoted.append((char) c);
            } else {
                quoted.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
            }
        });
        return quoted + (text.length() > MAX_QUOTED_CHARS ? "...\"" : "\"");
    }
}
