package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What holds the space of a node's disk.
 *
 * @param logBytes the logs of all engines
 * @param setAsideBytes the replicas that were set aside
 * @param otherBytes all else on the file system: the chunks of striped files, the node's small files, and the files of other programs
 */
public record HeldSpace(DiskSpace space, List<Replica> replicas, long logBytes, long setAsideBytes, long otherBytes) {

    /**
     * The files of one replica.
     *
     * @param stateBytes its store and its checkpoints
     * @param slotBytes the log that it retains for slots
     * @param hasMessages true if its state may also hold pending events and messages, and the journals of messages
     */
    public record Replica(ShardId shard, long stateBytes, long slotBytes, boolean hasMessages) {}

    public HeldSpace {
        replicas = List.copyOf(replicas);
    }

    static HeldSpace of(HostDirectory directory, ServedReplicas served, DiskGuard disk) {
        FileSizes files = new FileSizes();
        List<Replica> replicas = new ArrayList<>();
        for (ServedReplicas.Served hosted : served.all()) {
            boolean hasMessages = hosted.driver().state().application() instanceof MessageSender;
            replicas.add(measure(files, directory, hosted.shard().descriptor(), hasMessages));
        }
        for (MultiMasterReplica replica : served.multiMaster()) {
            replicas.add(measure(files, directory, replica.descriptor(), false));
        }
        // Ratis keeps the checkpoints beside the log, and they have been counted by now.
        long logBytes = Stream.of(Consensus.RAFT.engine(), "paxos", Consensus.GOSSIP.engine())
                .map(directory::engine)
                .mapToLong(files::add)
                .sum();
        Path setAside = directory.root().resolve(SetAsideDirectory.NAME);
        long setAsideBytes = files.add(setAside);
        long otherBytes = Math.max(0, disk.usedBytes() - files.totalBytes());
        return new HeldSpace(disk.space(), replicas, logBytes, setAsideBytes, otherBytes);
    }

    private static Replica measure(
            FileSizes files, HostDirectory directory, ShardDescriptor shard, boolean hasMessages) {
        long stateBytes = files.add(directory.live(shard.groupId())) + files.add(directory.checkpointsOf(shard));
        return new Replica(shard.shard(), stateBytes, files.add(directory.committed(shard.groupId())), hasMessages);
    }
}
