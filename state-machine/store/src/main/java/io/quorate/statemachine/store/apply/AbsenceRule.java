package io.quorate.statemachine.store.apply;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/** Decides which log is worth keeping for members that are absent or lag, and which logs give way when room is short. Pure. */
public final class AbsenceRule {
    private AbsenceRule() {}

    /**
     * What a replica knows of another member.
     *
     * @param index the member has the log up to here, or is assumed to
     * @param answers whether it answered the last question
     * @param holdsData false for a witness, which catches up without a copy of the state
     */
    record Member(long index, boolean answers, boolean holdsData) {
        static Member unasked(boolean holdsData) {
            return new Member(-1, true, holdsData);
        }

        /** A member that has just fallen silent may have advanced since its last answer, so the log is assumed to reach back to it. */
        Member after(OptionalLong answer, long firstIndex) {
            return answer.isPresent()
                    ? new Member(answer.getAsLong(), true, holdsData)
                    : new Member(answers ? Math.max(index, firstIndex - 1) : index, false, holdsData);
        }

        Member atLeast(long known) {
            return new Member(Math.max(index, known), answers, holdsData);
        }
    }

    /**
     * The log that one replica keeps only for other members.
     *
     * @param logBytes what it takes of the disk or of the heap
     * @param stateBytes the size of the checkpoint that they would receive instead
     */
    public record Held<T>(T replica, long logBytes, long stateBytes) {}

    /**
     * Returns the index after which some member can use the log; {@link Long#MAX_VALUE} if none can.
     *
     * <p>A silent member that the log no longer reaches will receive a checkpoint, so it holds nothing back. It counts again once it
     * answers, because it then needs the log after that checkpoint. A silent member's own last entry stays too, since a Raft leader names
     * it in its first request.
     */
    static long neededAfter(Collection<Member> members, long firstIndex) {
        return members.stream()
                .filter(member -> member.holdsData() && (member.answers() || member.index() >= firstIndex - 1))
                .mapToLong(member -> member.answers() ? member.index() : member.index() - 1)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Returns the replicas of a node that must give their log up, so that the others together hold no more than a limit. Those
     * whose log saves the least for its size go first.
     */
    public static <T> List<T> toGiveUp(Collection<Held<T>> logs, long limitBytes) {
        List<Held<T>> leastUsefulFirst = logs.stream()
                .filter(held -> held.logBytes() > 0)
                .sorted(Comparator.comparingDouble((Held<T> held) -> (double) held.stateBytes() / held.logBytes()))
                .toList();
        long heldBytes = leastUsefulFirst.stream().mapToLong(Held::logBytes).sum();
        List<T> chosen = new ArrayList<>();
        for (Held<T> held : leastUsefulFirst) {
            if (heldBytes > limitBytes) {
                chosen.add(held.replica());
                heldBytes -= held.logBytes();
            }
        }
        return chosen;
    }

    /**
     * Returns how much of the disk a node's logs may hold. They make room for a copy that was refused, unless it would not fit without
     * them either.
     *
     * @param spareBytes the free space that nothing else is about to take
     * @param shortfallBytes what a refused copy has lacked
     */
    public static <T> long diskLimitBytes(Collection<Held<T>> logs, long spareBytes, OptionalLong shortfallBytes) {
        long leftBytes = logs.stream().mapToLong(Held::logBytes).sum() - shortfallBytes.orElse(0);
        return leftBytes < 0 ? spareBytes : Math.min(spareBytes, leftBytes);
    }
}
