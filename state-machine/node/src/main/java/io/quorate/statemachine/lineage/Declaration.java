package io.quorate.statemachine.lineage;

import java.util.List;

/**
 * One thing about a side that its log does not tell a successor. The newest value counts.
 *
 * @param subject tells several declarations of one item apart; usually empty
 * @param value 0 if there is nothing to declare
 * @param example describes one of the things that the value counts; may be empty
 */
public record Declaration(Side side, Item item, String subject, long stamp, long value, String example) {
    static final int MAX_TEXT = 300;

    /** What is declared. The names are stored. */
    public enum Item {
        /** The number of a primary's voters. */
        VOTERS,
        /** 1 if a primary has striped files. With a subject, see {@link ScheduleInheritance}; likewise for {@link #REPORTED}. */
        FILES,
        /** The number of a shard's possible losses that no operator has acknowledged. */
        LOSSES,
        /** 1 if the group that the subject names began as a standby, so that its first timeline is a promotion and no recovery. */
        RECOVERED_STANDBY,
        /** The stamp of the link by which the side had left the family, before it shipped the log or restored it in place of another side. */
        RESTORED,
        /** The number of timelines in the record of the side's split, which otherwise looks like a promotion. */
        SPLIT,
        /** The stamp of the link whose primary's files and losses this side has reported after its promotion. */
        REPORTED,
        /** The stamp of a link whose standby an operator has given up. The subject names the standby. */
        GIVEN_UP,
        /** The number of the timeline in which a standby of the side's own cluster took its place. The subject names its group. */
        REPLACED,
        /** The number of timelines of the copy that the side descends from, in the generation that the subject names. The example is its group. */
        OF_COPY,
        /** 1 if the recovery that began the group which the subject names has lost the primary's arbiter; 2 once that group has had one. */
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
