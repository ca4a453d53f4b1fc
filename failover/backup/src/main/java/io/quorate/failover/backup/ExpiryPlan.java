package io.quorate.failover.backup;

import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which scheduled backups expire. One does only if it is not among the newest, nothing reads it, and the backups that stay prove to
 * have all its writes. Pure.
 *
 * @param expired the oldest first
 * @param lastCopies the backups that stay beyond their time, each with the shards that no later backup covers
 * @param firstKept the oldest of the newest good backups, or 0 while there are fewer than the schedule keeps
 */
record ExpiryPlan(List<Integer> expired, SortedMap<Integer, List<ShardId>> lastCopies, int firstKept) {
    /** @param backups the scheduled ones of one cluster, the oldest first */
    static ExpiryPlan of(List<SurveyedBackup> backups, int keep, long nowMillis) {
        List<Integer> expired = new ArrayList<>();
        SortedMap<Integer, List<ShardId>> lastCopies = new TreeMap<>();
        List<SurveyedBackup> good = new ArrayList<>();
        int damaged = 0;
        int firstKept = 0;
        for (int i = backups.size() - 1; i >= 0; i--) {
            SurveyedBackup backup = backups.get(i);
            // A damaged backup never pushes out a good one.
            boolean isRecent = firstKept == 0 && (backup.isGood() || ++damaged <= keep);
            if (!isRecent) {
                List<ShardId> uncovered = backup.uncoveredBy(good);
                if (!uncovered.isEmpty()) {
                    lastCopies.put(backup.number(), uncovered);
                } else if (isReplaced(backup, good)) {
                    if (!backup.isHeld(nowMillis)) {
                        expired.add(0, backup.number());
                    }
                    continue;
                }
            }
            if (backup.isGood()) {
                good.add(0, backup);
                firstKept = good.size() == keep ? backup.number() : firstKept;
            }
        }
        return new ExpiryPlan(expired, lastCopies, firstKept);
    }

    /** A backup gives way only to later ones that are as complete as it is, and that were read back if it was. */
    private static boolean isReplaced(SurveyedBackup backup, List<SurveyedBackup> later) {
        List<SurveyedBackup> equals = later.stream()
                .filter(other -> other.info().isComplete() || !backup.info().isComplete())
                .filter(other -> other.verification().isPresent()
                        || backup.verification().isEmpty())
                .toList();
        return !equals.isEmpty() && backup.uncoveredBy(equals).isEmpty();
    }
}
