package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a shard host keeps on disk. {@link StoredShards} checks it before an engine opens it.
 *
 * <pre>
 * data directory
 *   shards/NAME.shard      what is served here ({@link ShardFile})
 *   IDLE                   the idle time of each shard ({@link IdleTimeFile})
 *   shards/GROUP.marks     entries of it that are held or skipped ({@link io.quorate.statemachine.store.apply.EntryMarks})
 *   shards/GROUP.applied   the newest applied batch; GROUP.differs marks a disputed state ({@link ReplicaComparisons})
 *   shards/GROUP.scrub     the last file that an unfinished scrub has read ({@link CheckpointScrub})
 *   shards/NAME.damaged    why a replica awaits its repair; NAME.aside: why it is being set aside ({@link DamageRecords})
 *   raft/GROUP/            Ratis: log, vote, and sm/checkpoint.TERM_INDEX; purged/ has segments whose space is being freed
 *   engines/NAME/          the files of another engine
 *   checkpoints/GROUP/     checkpoint.EPOCH_INDEX of a shard of another engine
 *   live/GROUP/            running state; rebuilt from checkpoint and log at every start
 *   committed/GROUP/       committed entries in segments, while replication slots need them
 *   preloaded/GROUP/       what a restored shard is to begin with ({@link FirstState})
 *   undelivered/           messages that were saved before a forced removal; only an operator deletes them
 * </pre>
 */
final class HostDirectory {
    private final ClusterId cluster;
    private final PeerId self;
    private final Path root;
    private final Path shardFiles;
    private final Path raft;
    private final Path live;
    private final Path committed;
    private final Path preloaded;

    HostDirectory(Path root, ClusterId cluster, PeerId self) throws IOException {
        this.cluster = cluster;
        this.self = self;
        this.root = root;
        this.shardFiles = Files.createDirectories(root.resolve("shards"));
        this.raft = Files.createDirectories(root.resolve("raft"));
        this.live = Files.createDirectories(root.resolve("live"));
        this.committed = Files.createDirectories(root.resolve("committed"));
        this.preloaded = root.resolve("preloaded");
        DurableFiles.syncDirectory(root);
    }

    ClusterId cluster() {
        return cluster;
    }

    /** Returns the peer whose replicas the directory holds. */
    PeerId self() {
        return self;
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

    Path root() {
        return root;
    }

    /** Returns where the Raft engine receives checkpoints. */
    Path incomingCheckpoints() {
        return live(new UUID(0, 2));
    }

    Path undelivered() {
        return root.resolve("undelivered");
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

    Path idleTimes() {
        return root.resolve("IDLE");
    }

    Path marks(UUID group) {
        return shardFiles.resolve(group + ".marks");
    }

    Path scrubPosition(UUID group) {
        return shardFiles.resolve(group + ".scrub");
    }

    /** Returns where an engine's damaged shared files wait until each of their replicas is set aside. */
    Path damagedEngine(String name) {
        return root.resolve("engines").resolve(name + ".damaged");
    }

    Path checkpointsOf(ShardDescriptor shard) {
        return checkpointsOf(root, shard);
    }

    static Path checkpointsOf(Path root, ShardDescriptor shard) {
        String group = shard.groupId().toString();
        return shard.consensus().equals(Consensus.RAFT)
                ? root.resolve("raft").resolve(group).resolve("sm")
                : root.resolve("checkpoints").resolve(group);
    }

    /** Corrects the engine of a shard whose description is lost everywhere. A recovery has recorded it as a Raft shard. */
    ShardDescriptor asStored(ShardDescriptor shard) {
        String group = shard.groupId().toString();
        boolean gossip = Files.exists(engine(Consensus.GOSSIP.engine()).resolve(group));
        if (!shard.consensus().equals(Consensus.RAFT)
                || Files.exists(raft.resolve(group))
                || !gossip && Files.notExists(checkpoints(shard.groupId()))) {
            return shard;
        }
        return shard.withConsensus(gossip ? Consensus.GOSSIP : Consensus.of("paxos"));
    }

    /** Returns the groups that have a log or checkpoints here. */
    Set<UUID> storedGroups() {
        return Stream.of(raft, root.resolve("checkpoints"), engine(Consensus.GOSSIP.engine()))
                .flatMap(parent -> Stream.ofNullable(parent.toFile().list()))
                .flatMap(Stream::of)
                .filter(name -> name.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"))
                .map(UUID::fromString)
                .collect(Collectors.toSet());
    }

    /** What is left of a group says nothing for certain: what its peer promised is in the file, or nobody knows. */
    static ShardFile remembered(ShardFile removing) {
        boolean isRaft = removing.descriptor().consensus().equals(Consensus.RAFT);
        return removing.memory().isPresent() || !isRaft ? removing : removing.remembering(PastVotes.LOST);
    }

    void checkCluster(ShardFile file) throws IOException {
        if (!file.descriptor().cluster().equals(cluster)) {
            throw new IOException("shard " + file.descriptor().shard() + " in " + shardFiles + " belongs to cluster "
                    + file.descriptor().cluster() + ", this node to " + cluster);
        }
    }

    /** @throws IOException if the engine has lost a group that may have taken part in something */
    void checkHeld(ShardFile file, ConsensusEngine engine) throws IOException {
        UUID group = file.descriptor().groupId();
        if (file.state() == ShardFile.State.OPEN && !engine.holds(group)) {
            String log = engine instanceof PortEngine
                    ? "Raft directory " + raft.resolve(group.toString())
                    : "log in " + engine(file.descriptor().consensus().engine());
            throw DiskErrors.damage("shard " + file.descriptor().shard() + ": its " + log
                    + " is gone, and with it this peer's memory of its votes");
        }
    }

    void write(ShardFile file) throws IOException {
        file.write(shardFiles);
    }

    /** On a disk with no room for a shard's file, deletes the running state of its closed replica, which a start would rebuild. */
    void makeRoomToRemove(UUID group) throws IOException {
        if (Files.getFileStore(root).getUsableSpace() < 1 << 20) {
            DurableFiles.deleteTree(live(group));
        }
    }

    /** Deletes all of a shard but its file, which says so last: a crash in between is resumed. */
    ShardFile delete(ShardFile file, ConsensusEngine engine) throws IOException {
        if (file.state() != ShardFile.State.REMOVING) {
            throw new IllegalStateException("shard " + file.descriptor().shard() + " is " + file.state()
                    + ", so no warrant for its deletion is recorded");
        }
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
        Files.deleteIfExists(scrubPosition(group));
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
