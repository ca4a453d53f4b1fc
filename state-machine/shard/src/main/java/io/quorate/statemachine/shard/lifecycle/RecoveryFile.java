package io.quorate.statemachine.shard.lifecycle;

import io.quorate.topology.PeerId;
import io.quorate.wal.io.ChecksumHeader;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The peers that a recovery has declared lost, and the plan of a recovery that has not finished. One file, {@code shards/RECOVERY},
 * which is replaced atomically. Thread-safe.
 *
 * <pre>
 * QUORATE-RECOVERY 1 CRC32C-of-the-rest-in-8-hex-digits
 * the lost peers, separated by commas
 * the plan, or nothing
 * </pre>
 */
public final class RecoveryFile {
    private static final ChecksumHeader HEADER = new ChecksumHeader("QUORATE-RECOVERY 1");

    private final Path file;
    private volatile Set<PeerId> lost = Set.of();
    private volatile String plan = "";

    RecoveryFile(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            String[] lines = HEADER.unwrap(Bytes.wrap(Files.readAllBytes(file)).utf8())
                    .orElse("")
                    .split("\n", 2);
            if (lines.length < 2) {
                throw new IOException(
                        file + " is damaged, or was written by a newer build; rebuild this node from its peers");
            }
            lost = Stream.of(lines[0].split(","))
                    .filter(id -> !id.isEmpty())
                    .map(PeerId::parse)
                    .collect(Collectors.toUnmodifiableSet());
            plan = lines[1];
        }
    }

    public Set<PeerId> lost() {
        return lost;
    }

    /** Returns the plan; empty if no recovery is under way. */
    public String plan() {
        return plan;
    }

    /** Adds lost peers and replaces the plan, durably. */
    public synchronized void write(Set<PeerId> moreLost, String newPlan) throws IOException {
        Set<PeerId> all = new TreeSet<>(lost);
        all.addAll(moreLost);
        String body = all.stream().map(PeerId::toString).collect(Collectors.joining(",")) + "\n" + newPlan;
        DurableFiles.writeAtomically(file, HEADER.wrap(body).buffer());
        lost = Set.copyOf(all);
        plan = newPlan;
    }
}
