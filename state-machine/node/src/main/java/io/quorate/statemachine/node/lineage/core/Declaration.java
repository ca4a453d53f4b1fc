package io.quorate.statemachine.node.lineage.core;

import java.util.List;

/** The stored form of a {@link Fact}, which only {@link FactCodec} interprets. For each side, item and subject, the newest one counts. */
public record Declaration(Side side, Item item, String subject, long stamp, long value, String example) {
    static final int MAX_TEXT = 300;

    /** The names are stored. Release 0.5 cannot parse a family with another one, so a new name needs a feature level. */
    public enum Item {
        VOTERS,
        FILES,
        LOSSES,
        RECOVERED_STANDBY,
        RESTORED,
        SPLIT,
        REPORTED,
        GIVEN_UP,
        REPLACED,
        OF_COPY,
        ARBITER
    }

    public Declaration {
        subject = shorten(subject);
        example = shorten(example);
    }

    private static String shorten(String text) {
        return text.codePointCount(0, text.length()) <= MAX_TEXT
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT));
    }

    List<Object> key() {
        return List.of(side, item, subject);
    }
}
