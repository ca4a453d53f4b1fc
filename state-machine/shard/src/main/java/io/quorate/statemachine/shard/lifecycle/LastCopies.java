package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.salvage.ReplicaCopy;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the data of a replica that is about to be deleted although the cluster may lack some of its writes.
 *
 * @param contacts the addresses of the nodes that this one knows
 */
record LastCopies(HostSettings settings, HostDirectory directory, Supplier<List<String>> contacts) {
    private static final Logger log = LoggerFactory.getLogger(LastCopies.class);

    /** Returns true if a recovery has merged the replica's whole log into a later generation. That cannot be told of a closed replica. */
    boolean isMergedInto(ShardReplica replica, Generation later) throws IOException {
        return replica.group().status() != ConsensusGroup.Status.CLOSED
                && new MergedLogs(settings.dataDirectory())
                        .covers(
                                replica.descriptor().groupId(),
                                later,
                                replica.group().salvage().extent());
    }

    /** Copies a closed replica durably. The caller may delete it only if this returns. */
    Optional<SetAsideReplica> keep(ShardDescriptor shard, ConsensusEngine engine, String reason) throws IOException {
        UUID group = shard.groupId();
        ClosedGroup stored = engine.holds(group) || shard.consensus().isMultiMaster()
                ? engine.closed(shard)
                : new LostLog(directory.damagedEngine(shard.consensus().engine()));
        ReplicaCopy.Parts parts = new ReplicaCopy.Parts(
                shard, stored, directory.checkpointsOf(shard), directory.committed(group), directory.marks(group));
        ReplicaCopy copy = new ReplicaCopy(
                parts, settings.stores(), settings.applications().apply(shard.application()));
        Optional<SetAsideReplica> kept = (reason.startsWith(SetAsideReplica.DAMAGED) ? copy.damaged() : copy)
                .to(
                        new SetAsideDirectory(
                                settings.dataDirectory().toAbsolutePath().normalize()),
                        settings.self(),
                        reason,
                        contacts.get());
        kept.ifPresent(replica -> log.error(
                "[{}/{}] the replica is set aside: {}; 'quorate salvage read {} --save FILE' saves its writes",
                settings.self(),
                shard.shard(),
                reason,
                replica.id()));
        return kept;
    }

    /** Stands for a log that its engine no longer has. The remains are those of a damaged shared log, if there are any. */
    private record LostLog(Path remains) implements ClosedGroup.Ordered {
        @Override
        public void copyTo(Path target) throws IOException {
            LinkedTrees.link(remains, target);
        }

        @Override
        public void replay(long afterIndex, LogSalvage.Entries into) throws IOException {
            throw new IOException("the log after its checkpoint is damaged or gone");
        }
    }
}
