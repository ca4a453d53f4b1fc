package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.LogDump;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Holds what a node keeps for replication slots against what clients were told. To be used while the node does not run. */
final class SlotAudit {
    private SlotAudit() {}

    /**
     * Passes if the node has every entry behind the one that created the slot, without a hole.
     *
     * @param data the node's data directory
     * @param acknowledged entries and their LSNs
     * @return how many entries it has
     */
    static int assertHoldsAll(Path data, UUID group, Lsn slotCreated, Map<String, Lsn> acknowledged)
            throws IOException {
        Map<Lsn, String> kept = new HashMap<>();
        Lsn[] next = {slotCreated.next()};
        // by the entry since which slots have needed the log without a break
        Path log = data.resolve("committed").resolve(group.toString()).resolve(slotCreated.toString());
        LogDump.run(Directory.onDisk(log), next[0], Instant.MIN, entry -> {
            assertThat(entry.lsn()).as("next entry in %s", log).isEqualTo(next[0]);
            kept.put(entry.lsn(), entry.payload().utf8());
            next[0] = entry.lsn().next();
            return true;
        });
        acknowledged.forEach((entry, lsn) -> {
            if (lsn.compareTo(slotCreated) > 0) {
                assertThat(kept.get(lsn)).as("entry %s in %s", lsn, log).contains(entry);
            }
        });
        return kept.size();
    }
}
