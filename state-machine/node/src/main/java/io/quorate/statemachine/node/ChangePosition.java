package io.quorate.statemachine.node;

import io.quorate.wal.log.Lsn;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far a watcher has read. It counts in revisions, which are LSNs until the shard is restored, recovered or promoted. They repeat in
 * a shard that is created again, so it also names the consensus group. Its text is the revision, a dot and the group.
 */
public record ChangePosition(UUID group, Lsn lsn) implements Comparable<ChangePosition> {
    private static final Pattern TEXT =
            Pattern.compile("(\\d{1,18})\\.(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})");

    /** @throws IllegalArgumentException if the text is no position */
    public static ChangePosition parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not the id of a change, which has the form LSN.UUID");
        }
        return new ChangePosition(UUID.fromString(parts.group(2)), new Lsn(Long.parseLong(parts.group(1))));
    }

    public ChangePosition at(Lsn other) {
        return new ChangePosition(group, other);
    }

    /** Orders by LSN within a group; the order of groups has no meaning. */
    @Override
    public int compareTo(ChangePosition other) {
        return group.equals(other.group) ? lsn.compareTo(other.lsn) : group.compareTo(other.group);
    }

    @Override
    public String toString() {
        return lsn + "." + group;
    }
}
