package io.quorate.statemachine.cluster.protocol;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.merge.AbsentReplicas;
import io.quorate.wal.stripe.StripedObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The operations on possible losses, which the metadata keeps under {@code loss/ID}, and the events that cause them. */
public final class LossOps {
    public static final String PREFIX = "loss/";

    /** The key of the {@link Losses} that name the latest destroyed files. They outlast their acknowledgement, so that backups keep the files. */
    public static final String LOST_FILES = "lost-files";

    public static final AdminOperation<AdminOperation.Empty, Losses> LIST =
            AdminOperation.read("losses.list", AdminOperation.Empty.class, Losses.class, AdminOperation.Access.STATUS);

    /** Stores a loss, unless one with its id is stored. */
    public static final AdminOperation<PossibleLoss, AdminOperation.Empty> RECORD =
            AdminOperation.change("losses.record", PossibleLoss.class, AdminOperation.Empty.class);

    /** Deletes a loss, because an operator has acknowledged it or it turned out to be none. An unknown id is no error. */
    public static final AdminOperation<Id, AdminOperation.Empty> CLEAR =
            AdminOperation.change("losses.clear", Id.class, AdminOperation.Empty.class);

    /** The losses that no operator has acknowledged. */
    public record Losses(List<PossibleLoss> losses) {}

    /** Names a loss. */
    public record Id(String id) {}

    private LossOps() {}

    /** Returns the error for an id that the metadata does not have. */
    public static AdminException unknown(String id) {
        return new AdminException(
                AdminError.UNKNOWN_LOSS,
                "there is no possible loss '" + id + "'; 'quorate losses list' prints the ids");
    }

    /**
     * Describes a gossip replica that leaves its shard without having handed its writes over.
     *
     * @param joined the version of the roster that added it
     */
    public static PossibleLoss ofReplica(ShardDescriptor shard, PeerId peer, long joined, long nowMillis) {
        return new PossibleLoss(
                idOfReplica(shard, peer, joined),
                shard.shard(),
                Optional.of(peer.node()),
                Optional.empty(),
                "the replica on " + peer.node()
                        + " was refilled, replaced or removed while its data was gone or out of reach; "
                        + AbsentReplicas.OUTSTANDING_WRITES,
                nowMillis);
    }

    public static String idOfReplica(ShardDescriptor shard, PeerId peer, long joined) {
        return id(shard, "replica " + shard.groupId() + " " + peer + " " + joined);
    }

    /** Describes keys of a gossip shard that may hold something wrong. All keys and replicas with one cause share the record. */
    public static PossibleLoss ofSuspectKeys(ShardDescriptor shard, NodeId finder, String cause, long nowMillis) {
        return new PossibleLoss(
                id(shard, "keys " + shard.groupId() + " " + cause),
                shard.shard(),
                Optional.empty(),
                Optional.empty(),
                cause + "; search the nodes' logs for 'suspect key', beginning with that of " + finder
                        + ", and correct those keys",
                nowMillis);
    }

    /**
     * Describes a standby that is about to promote itself.
     *
     * @param primaryLsn the last entry that its primary is known to have
     */
    public static PossibleLoss ofPromotion(ManagedShard standby, long primaryLsn, long nowMillis) {
        ShardDescriptor shard = standby.descriptor();
        int timeline = standby.shipping().standing().history().life();
        Lsn applied = standby.status().applied();
        long knownMissing = primaryLsn - applied.value();
        return new PossibleLoss(
                // With the epoch, a deposed leader that withdraws its attempt cannot erase the promotion of the next.
                id(
                        shard,
                        "promotion " + shard.groupId() + " " + timeline + " "
                                + standby.status().epoch()),
                shard.shard(),
                Optional.empty(),
                Optional.empty(),
                "this standby promoted itself with the entries up to " + applied
                        + ", and lacks any that its primary had not shipped"
                        + (knownMissing > 0 ? " (at least " + knownMissing + ")" : "")
                        + "; if the primary returns, 'quorate standby rejoin' saves them there",
                nowMillis);
    }

    /**
     * Describes what a promoted standby lacks of its predecessor.
     *
     * @param event tells this loss from the shard's others
     */
    public static PossibleLoss ofPredecessor(ShardDescriptor shard, String event, String message, long nowMillis) {
        return new PossibleLoss(
                id(shard, "predecessor " + shard.chunkGroupId() + " " + event),
                shard.shard(),
                Optional.empty(),
                Optional.empty(),
                message,
                nowMillis);
    }

    /**
     * Describes a primary that is demoted while another side may also have taken writes.
     *
     * @param timeline the number of the primary's timelines, which tells this demotion from its others
     * @param rival names the other side
     */
    public static PossibleLoss ofDemotion(ShardDescriptor shard, int timeline, String rival, long nowMillis) {
        return new PossibleLoss(
                id(shard, "demotion " + shard.groupId() + " " + timeline + " " + rival),
                shard.shard(),
                Optional.empty(),
                Optional.empty(),
                "this shard was demoted while " + rival
                        + " may also have been a primary, so it may have writes which that side lacks; if that side stays, save"
                        + " them with 'quorate standby rejoin' here",
                nowMillis);
    }

    /**
     * Describes a gap in the target of a mirror.
     *
     * @param event tells this gap from the target's others
     */
    public static PossibleLoss ofMirror(ShardDescriptor target, String event, String message, long nowMillis) {
        return new PossibleLoss(
                id(target, "mirror " + target.groupId() + " " + event),
                target.shard(),
                Optional.empty(),
                Optional.empty(),
                message,
                nowMillis);
    }

    /** Describes an entry that a standby skips, although its primary has applied it. */
    public static PossibleLoss ofSkip(ShardDescriptor standby, Lsn entry, long nowMillis) {
        return new PossibleLoss(
                id(standby, "skip " + standby.groupId() + " " + entry),
                standby.shard(),
                Optional.empty(),
                Optional.empty(),
                "this standby skipped entry " + entry
                        + ", which its primary had applied; if the primary returns, the two differ,"
                        + " and only the primary has that write; keep it with 'quorate standby rejoin --set-aside'"
                        + " there, or remove this standby if it was not promoted",
                nowMillis);
    }

    /** Describes entries that may have got the outcomes of another build than the one that acknowledged them. */
    public static PossibleLoss ofOutcomes(ShardDescriptor shard, Lsn first, long nowMillis) {
        return new PossibleLoss(
                id(shard, "outcomes " + shard.groupId() + " " + first),
                shard.shard(),
                Optional.empty(),
                Optional.empty(),
                "entries from " + first + " on may have other outcomes than the acknowledged ones;"
                        + " check those writes, and repeat the missing ones. Its standbys and its archive may have the former outcomes, so create them again",
                nowMillis);
    }

    /** Describes a striped file with a stripe that its intact chunks do not determine. */
    public static PossibleLoss ofFile(ShardDescriptor shard, StripedObject file, long stripe, long nowMillis) {
        return new PossibleLoss(
                idOfFile(shard, file.name(), file.version()),
                shard.shard(),
                Optional.empty(),
                Optional.of(file.name()),
                "striped file '" + file.name() + "' has damage in stripe " + stripe + " beyond what "
                        + file.form().redundancy() + " can repair",
                nowMillis);
    }

    /** @param report tells this damage from the archive's others */
    public static String idOfArchive(ShardDescriptor shard, String place, String report) {
        return id(shard, "archive " + place + " " + report);
    }

    public static String idOfFile(ShardDescriptor shard, String name, Lsn version) {
        return id(shard, "file " + shard.chunkGroupId() + " " + name + " " + version);
    }

    private static String id(ShardDescriptor shard, String event) {
        String hash =
                UUID.nameUUIDFromBytes(event.getBytes(StandardCharsets.UTF_8)).toString();
        return shard.shard() + "-" + hash.substring(hash.length() - 12);
    }
}
