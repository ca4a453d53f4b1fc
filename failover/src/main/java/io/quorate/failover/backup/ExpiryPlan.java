package io.quorate.failover.backup;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides what a scheduled run deletes after it has committed. Pure.
 *
 * <p>A run builds only on the newest scheduled backup that it sees after its claim. So a plan that keeps the newest backup, and was made
 * while no other scheduled run had a claim, stays safe however late it is carried out.
 *
 * @param expired the backups that no longer count, the oldest first
 * @param abandoned the claims that never became a backup, and can be forgotten
 * @param needed the paths that the kept backups refer to
 */
record ExpiryPlan(List<Integer> expired, List<Integer> abandoned, Set<String> needed) {
    /** What a number of a place stands for. */
    enum Kind {
        /** The claim of a scheduled run that may still be committed. */
        OPEN,
        ABANDONED,
        /** A claim or backup of {@code backup create}, or a backup that has lost its manifest. It is left alone. */
        FOREIGN,
        COMPLETE,
        INCOMPLETE,
        EXPIRED
    }

    /** @param paths what a scheduled backup that has not expired refers to */
    record Entry(int number, Kind kind, Set<String> paths) {}

    /**
     * Keeps the newest scheduled backups, and the newest complete one.
     *
     * @param own the backup that the caller has committed before it listed the place
     */
    static ExpiryPlan of(List<Entry> place, int own, int keep) {
        List<Entry> scheduled = place.stream()
                .filter(entry -> entry.kind() == Kind.COMPLETE || entry.kind() == Kind.INCOMPLETE)
                .sorted(Comparator.comparingInt(Entry::number).reversed())
                .toList();
        boolean isAlone = place.stream()
                .noneMatch(entry -> entry.kind() == Kind.OPEN || entry.number() > own && entry.kind() != Kind.FOREIGN);
        if (!isAlone || scheduled.isEmpty() || scheduled.get(0).number() != own) {
            return new ExpiryPlan(List.of(), List.of(), Set.of());
        }
        Set<Entry> kept = new HashSet<>(scheduled.subList(0, Math.min(keep, scheduled.size())));
        scheduled.stream()
                .filter(entry -> entry.kind() == Kind.COMPLETE)
                .findFirst()
                .ifPresent(kept::add);
        int oldestKept = kept.stream().mapToInt(Entry::number).min().orElseThrow();
        Set<String> needed = new HashSet<>();
        kept.forEach(entry -> needed.addAll(entry.paths()));
        return new ExpiryPlan(
                place.stream()
                        .filter(entry ->
                                entry.kind() == Kind.EXPIRED || scheduled.contains(entry) && !kept.contains(entry))
                        .map(Entry::number)
                        .sorted()
                        .toList(),
                place.stream()
                        .filter(entry -> entry.kind() == Kind.ABANDONED && entry.number() < oldestKept)
                        .map(Entry::number)
                        .toList(),
                needed);
    }

    /** @param object a name relative to the place */
    boolean needs(String object) {
        return needed.contains(object.substring(0, object.lastIndexOf('/')));
    }
}
