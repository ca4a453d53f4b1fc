package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.admin.UndeliveredMessages;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tables.messages.MessagesUnderWay;
import io.quorate.tables.rows.Rows;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The tables of a route or a shard, in the states of one {@link RouteCut}. It needs the role of a reader on those shards. Their leaders keep
 * the states until this is closed, however slowly it is read. Blocking; one thread owns it.
 */
public final class TableSnapshot implements AutoCloseable {
    /** Standbys cannot be held, and a forced export does not wait for a repair. */
    private static final int ATTEMPTS_BEFORE_WARNING = 2;

    private final RouteCut cut;
    private final Rows rows;
    private final List<String> warnings = new ArrayList<>();
    private final OptionalLong messagesUnderWay;

    private TableSnapshot(CutShards shards, UndeliveredMessages messages, List<String> earlierWarnings) {
        cut = shards.cut();
        rows = Rows.open(shards);
        warnings.addAll(earlierWarnings);
        Optional<String> doubt = cut.mark().flatMap(RouteCut.Mark::doubt);
        doubt.ifPresent(why -> warnings.add(
                "the rows may not add up, because the shards' snapshots may disagree on messages: " + why));
        messagesUnderWay = doubt.isEmpty() && messages.coversAllPeers()
                ? OptionalLong.of(MessagesUnderWay.count(cut.ledgers(), shards::query))
                : OptionalLong.empty();
        long count = messagesUnderWay.orElse(0);
        if (count > 0) {
            warnings.add("the rows may not add up, because " + count + (count == 1 ? " message was" : " messages were")
                    + " under way in the snapshot: sent, but not yet applied");
        }
    }

    /**
     * Waits for the messages that were sent so far, and then takes the snapshot. It begins again if the route changes meanwhile.
     *
     * @param name that of a route or, if there is no such route, of a shard
     * @param force true to wait for no message, and to accept with a warning states that disagree on messages
     * @throws AdminException {@code REFUSED} if messages stand still or do not add up; {@code UNSUPPORTED} if a leader is too old
     */
    public static TableSnapshot take(ClusterCalls calls, ShardId name, boolean force) {
        RouteGroup group = groupOf(calls, name);
        long deadline = calls.deadline();
        while (true) {
            try {
                return take(calls, name, group, force);
            } catch (AdminException e) {
                // A split also makes the calls to its shard fail, in many ways.
                if (ClusterCalls.remaining(deadline).isZero()
                        || groupOf(calls, name).equals(group)) {
                    throw e;
                }
                group = groupOf(calls, name);
            }
        }
    }

    private static TableSnapshot take(ClusterCalls calls, ShardId name, RouteGroup group, boolean force) {
        UndeliveredMessages messages = new UndeliveredMessages(calls, group.shards());
        List<String> warnings = messages.beforeExport(force);
        boolean ofStandbys =
                group.shards().stream().anyMatch(shard -> leaderOf(calls, shard).isStandby());
        Runnable checkRoute = () -> {
            if (!groupOf(calls, name).equals(group)) {
                throw new AdminException(AdminError.CHANGED, "route " + name + " has changed; repeat the export");
            }
        };
        ExportCalls leaders = new ExportCalls(calls, group.shards().size() == 1);
        RouteCut cut = new RouteCut(calls, leaders, group);
        try {
            cut.take(ofStandbys, ofStandbys || force ? ATTEMPTS_BEFORE_WARNING : Integer.MAX_VALUE, checkRoute);
            // A shard that was split before its snapshot lacks the writes to its halves.
            checkRoute.run();
            return new TableSnapshot(new CutShards(cut, leaders), messages, warnings);
        } catch (IOException e) {
            cut.close();
            throw new AdminException(AdminError.REFUSED, e.getMessage() + "; --force exports the rows anyway", e);
        } catch (RuntimeException e) {
            cut.close();
            throw e;
        }
    }

    private static ReplicaStatus leaderOf(ClusterCalls calls, ShardId shard) {
        ReplicaStatus leader = calls.awaitReadyLeader(shard, calls.deadline());
        if (leader.isMultiMaster()) {
            throw new AdminException(
                    AdminError.INVALID,
                    "shard " + shard + " is a gossip shard, and has no tables; 'quorate kv export' saves its keys");
        }
        return leader;
    }

    private static RouteGroup groupOf(ClusterCalls calls, ShardId name) {
        return Optional.ofNullable(calls.onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY)
                        .routes()
                        .get(name.value()))
                .map(route -> new RouteGroup(List.of(name.value()), Set.copyOf(route.shards())))
                .orElseGet(() -> new RouteGroup(List.of(), Set.of(name)));
    }

    /** Returns the tables. Reading them throws {@link AdminException} once a leader has lost its state. */
    public Rows rows() {
        return rows;
    }

    /** Returns how many messages the states have sent and not applied; empty if they may disagree, or are only a part of their route. */
    public OptionalLong messagesUnderWay() {
        return messagesUnderWay;
    }

    /** Says why the rows may not add up. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    @Override
    public void close() {
        cut.close();
    }
}
