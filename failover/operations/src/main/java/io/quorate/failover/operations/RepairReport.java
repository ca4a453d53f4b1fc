package io.quorate.failover.operations;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * What a repair has found and done.
 *
 * @param complete whether everything was checked and repaired
 * @param problems why some nodes could not be checked
 */
public record RepairReport(boolean complete, List<Repair> repairs, List<String> problems) {
    /**
     * One thing that needed a repair.
     *
     * @param kind {@code DAMAGED}, {@code MISSING}, {@code WIPED}, {@code VACANT}, {@code LEAVING} or {@code CHUNKS}; later releases may add some
     * @param subject its name for people, such as {@code orders on n2}
     * @param detail what was done, or why it failed
     */
    public record Repair(
            String kind,
            NodeId node,
            Optional<ShardId> shard,
            String subject,
            String reason,
            boolean repaired,
            String detail) {}

    public RepairReport {
        repairs = List.copyOf(repairs);
        problems = List.copyOf(problems);
    }
}
