package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * What a shard host keeps on disk. What it holds is looked at before an engine opens it: damage and foreign data are refused by name.
 *
 * <pre>
 * data directory
 *   shards/NAME.shard      what is served here ({@link ShardFile})
 *   shards/GROUP.marks     entries of it that are held or skipped ({@link io.quorate.statemachine.shard.apply.EntryMarks})
 *   shards/GROUP.applied   the newest applied batch; GROUP.differs marks a disputed state ({@link ReplicaComparisons})
 *   raft/GROUP/            Ratis: log, vote, and sm/checkpoint.TERM_INDEX; purged/ has segments whose space is being freed
 *   engines/NAME/          the files of another engine
 *   checkpoints/GROUP/     checkpoint.EPOCH_INDEX of a shard of another engine
 *   live/GROUP/            running state; rebuilt from checkpoint and log at every start
 *   committed/GROUP/       committed entries in segments, while replication slots need them
 *   preloaded/GROUP/       what a restored shard is to begin with ({@link FirstState})
 * </pre>
 */
final class HostDirectory {
    private final ClusterId cluster;
    private final Path root;
    private final Path shardFiles;
    private final Path raft;
    private final Path live;
    private final Path committed;
    private final Path preloaded;

    HostDirectory(Path root, ClusterId cluster) throws IOException {
        this.cluster = cluster;
        this.root = root;
        this.shardFiles = Files.createDirectories(root.resolve("shards"));
        this.raft = Files.createDirectories(root.resolve("raft"));
        this.live = Files.createDirectories(root.resolve("live"));
        this.committed = Files.createDirectories(root.resolve("committed"));
        this.preloaded = root.resolve("preloaded");
        DurableFiles.syncDirectory(root);
    }

    /**
     * Returns the absolute form of a data directory. {@code ..} is resolved by name, as for the node's identity file. A directory that
     * already holds Raft logs is used as the operating system finds it, which differs only where {@code ..} follows a symbolic link.
     */
    static Path locate(Path given) throws IOException {
        Path byName = given.toAbsolutePath().normalize();
        boolean elsewhere =
                Files.isDirectory(given.resolve("raft")) && !(Files.exists(byName) && Files.isSameFile(given, byName));
        return elsewhere ? given.toRealPath() : byName;
    }

    Path engine(String name) {
        return name.equals(Consensus.RAFT.engine())
                ? raft
                : root.resolve("engines").resolve(name);
    }

    Path checkpoints(UUID group) {
        return root.resolve("checkpoints").resolve(group.toString());
    }

    Path live(UUID group) {
        return live.resolve(group.toString());
    }

    Path committed(UUID group) {
        return committed.resolve(group.toString());
    }

    FirstState firstState(UUID group) {
        return new FirstState(preloaded.resolve(group.toString()));
    }

    Path shardFiles() {
        return shardFiles;
    }

    Path recovery() {
        return shardFiles.resolve("RECOVERY");
    }

    Path marks(UUID group) {
        return shardFiles.resolve(group + ".marks");
    }

    /**
     * Reads what is served here and looks at its logs. Removals that a crash interrupted are finished first: Ratis cannot open what is
     * left of a group, and would take all others down with it.
     *
     * @throws IOException if something is damaged or foreign: names it and says what to do
     */
    List<ShardFile> read(AdmittedGroups.Lookup engines) throws IOException {
        List<ShardFile> found = new ArrayList<>();
        for (ShardFile file : ShardFile.readAll(shardFiles)) {
            check(file, engines);
            found.add(
                    file.state() == ShardFile.State.REMOVING
                            ? delete(remembered(file), engines.of(file.descriptor()))
                            : file);
        }
        return found;
    }

    /** What is left of a group says nothing for certain: what its peer promised is in the file, or nobody knows. */
    private static ShardFile remembered(ShardFile removing) {
        boolean isRaft = removing.descriptor().consensus().equals(Consensus.RAFT);
        return removing.memory().isPresent() || !isRaft ? removing : removing.remembering(PastVotes.LOST);
    }

    private void check(ShardFile file, AdmittedGroups.Lookup engines) throws IOException {
        if (!file.descriptor().cluster().equals(cluster)) {
            throw new IOException("shard " + file.descriptor().shard() + " in " + shardFiles + " belongs to cluster "
                    + file.descriptor().cluster() + ", this node to " + cluster);
        }
        if (file.state() == ShardFile.State.REMOVED) {
            return;
        }
        UUID group = file.descriptor().groupId();
        ConsensusEngine engine = engines.of(file.descriptor());
        checkHeld(file, engine);
        if (engine instanceof PortEngine port && engine.holds(group) && file.state() != ShardFile.State.REMOVING) {
            port.inspect(group);
        }
    }

    /** @throws IOException if the engine has lost a group that may have taken part in something */
    void checkHeld(ShardFile file, ConsensusEngine engine) throws IOException {
        UUID group = file.descriptor().groupId();
        if (file.state() == ShardFile.State.OPEN && !engine.holds(group)) {
            String log = engine instanceof PortEngine
                    ? "Raft directory " + raft.resolve(group.toString())
                    : "log in " + engine(file.descriptor().consensus().engine());
            throw new IOException(
                    "shard " + file.descriptor().shard() + ": its " + log
                            + " is gone, and with it this peer's memory of its votes; "
                            + "move the data directory away, keep it until the cluster is healthy, and add this node again as a new peer");
        }
    }

    void write(ShardFile file) throws IOException {
        file.write(shardFiles);
    }

    /** Deletes all of a shard but its file, which says so last: a crash in between is resumed. */
    ShardFile delete(ShardFile file, ConsensusEngine engine) throws IOException {
        UUID group = file.descriptor().groupId();
        engine.delete(group);
        if (Files.exists(checkpoints(group).getParent())) { // also if an earlier attempt deleted, but did not sync
            DurableFiles.deleteTree(checkpoints(group));
            DurableFiles.syncDirectory(checkpoints(group).getParent());
        }
        DurableFiles.deleteTree(live(group));
        DurableFiles.deleteTree(committed(group));
        firstState(group).delete();

        Files.deleteIfExists(marks(group));
        ReplicaComparisons.deleteFiles(shardFiles, group);
        ShardFile removed = file.withState(ShardFile.State.REMOVED);
        write(removed);
        return removed;
    }

    /** Why a group that Ratis found cannot be opened. */
    IllegalStateException noShardFile(UUID group) {
        return new IllegalStateException("Raft group " + group + " in " + raft + " belongs to no shard file in "
                + shardFiles + "; was a shard file deleted?");
    }
}
