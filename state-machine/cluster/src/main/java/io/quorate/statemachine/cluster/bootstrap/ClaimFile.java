package io.quorate.statemachine.cluster.bootstrap;

import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.topology.ClusterId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code CLAIMED} of a node whose cluster an older one has stopped. Its one line is {@code 1 stopping CLUSTER}, and {@code 1 stopped
 * CLUSTER} once the replicas are set aside.
 */
public record ClaimFile(ClusterId claimant, boolean stopped) {
    private static final String NAME = "CLAIMED";
    private static final Pattern LINE =
            Pattern.compile("1 (stopping|stopped) ([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\\s*");

    /**
     * Makes a stopped node an empty one that waits for the claimant, and keeps all its files. Call it before the node's identity is used.
     *
     * @return the file if the replicas are still to be set aside
     */
    public static Optional<ClaimFile> resume(NodeDirectory directory) throws IOException {
        Path file = directory.path().resolve(NAME);
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        Matcher line = LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!line.matches()) {
            throw new IOException(
                    file + " is damaged or from a newer build. An older cluster has claimed this node, so keep the"
                            + " directory, and start the node on an empty one");
        }
        ClaimFile claim =
                new ClaimFile(ClusterId.parse(line.group(2)), line.group(1).equals("stopped"));
        if (!claim.stopped) {
            return Optional.of(claim);
        }
        new BootstrapFile(claim.claimant, true).write(directory.path());
        directory.leaveCluster(Set.of(NAME, BootstrapFile.NAME, SetAsideDirectory.NAME), new SecureRandom());
        Files.delete(file);
        DurableFiles.syncDirectory(directory.path());
        return Optional.empty();
    }

    public void write(Path directory) throws IOException {
        String line = "1 " + (stopped ? "stopped " : "stopping ") + claimant + "\n";
        DurableFiles.writeAtomically(directory.resolve(NAME), Bytes.utf8(line).buffer());
    }
}
