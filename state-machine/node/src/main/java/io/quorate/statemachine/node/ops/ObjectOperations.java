package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripeCommand.Begin;
import io.quorate.wal.stripe.StripeCommand.Delete;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.UserFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** What a node tells and does about the striped objects of a shard, on its leader. Blocking. */
final class ObjectOperations {
    private static final int PIECE_BYTES = 3 << 20;

    private ObjectOperations() {}

    /**
     * Everything that was committed before is in it; with a name that one alone, if it is published. A
     * standby answers only with {@code orStandby}: it may have been promoted without this replica's knowledge, so no chunk may be removed by its word.
     */
    static LogOps.Pieces list(ManagedShard shard, LogOps.ObjectQuery request, Duration timeout) {
        checkGroup(shard, request.group());
        try {
            if (!request.orStandby() || !shard.shipping().standing().standby()) {
                shard.readBarrier(ReadConsistency.LINEARIZABLE, timeout).join();
            }
        } catch (CompletionException e) {
            throw new AdminException("NOT_LEADER", e.getCause().getMessage(), e);
        }
        Listing objects = shard.objects();
        if (request.name().isPresent()) {
            List<StripedObject> found =
                    objects.find(request.name().get()).stream().toList();
            objects = new Listing(found, List.of(), objects.tiering());
        }
        Bytes all = objects.encode();
        List<Bytes> pieces = new ArrayList<>();
        for (int at = 0; at < all.length(); at += PIECE_BYTES) { // readers of JSON refuse very long texts
            pieces.add(all.slice(at, Math.min(PIECE_BYTES, all.length() - at)));
        }
        return new LogOps.Pieces(pieces);
    }

    static Logged change(
            ManagedShard shard, LogOps.ObjectChange request, Duration timeout, Optional<LineageKeeper> lineage) {
        VersionOperations.checkLeads(shard);
        checkGroup(shard, request.group());
        StripeCommand command = DescriptorJson.parse(() -> StripeCommand.decode(request.command()));
        if (isOfLog(command, shard.objects())) {
            throw new AdminException(
                    "REFUSED",
                    "'" + command.name() + "' is the shard's own log, or would be taken for it: names that begin with '"
                            + ColdSegment.PREFIX + "' are not for others");
        }
        boolean hadFiles = UserFiles.hasAny(shard.objects());
        long lsn = VersionOperations.committed(
                shard.changeObject(command, timeout).join(), "object " + command.name() + " was changed");
        if (!hadFiles && UserFiles.hasAny(shard.objects())) {
            lineage.ifPresent(keeper -> HostedView.ofAny(shard).ifPresent(keeper::gotFiles));
        }
        return new Logged(new Lsn(lsn));
    }

    /** What readers of the log need is neither made nor removed by hand; it may be rebuilt and converted, and that may be given up. */
    private static boolean isOfLog(StripeCommand command, Listing objects) {
        boolean removes = command instanceof Delete delete
                && objects.find(delete.name())
                        .filter(object -> object.version().equals(delete.version()))
                        .isPresent();
        boolean makesOrRemoves =
                removes || command instanceof Begin begin && begin.replaces().equals(Lsn.ZERO);
        return makesOrRemoves && command.name().startsWith(ColdSegment.PREFIX);
    }

    /** A later life of a shard has objects of its own: who still means the earlier one changes nothing. */
    private static void checkGroup(ManagedShard shard, String group) {
        if (!group.equals(shard.descriptor().groupId().toString())) {
            throw new AdminException(
                    "REFUSED",
                    "shard " + shard.descriptor().shard()
                            + " was restored or promoted meanwhile, and is another group now");
        }
    }
}
