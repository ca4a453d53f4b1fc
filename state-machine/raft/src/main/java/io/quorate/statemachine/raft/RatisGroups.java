package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.AbsentReplicas;
import io.quorate.statemachine.raft.compat.FailedUpdater;
import io.quorate.statemachine.raft.group.LocalCalls;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.shard.lifecycle.ClosingGroups;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/** Opens and closes Raft groups of this node's server. Blocking. */
final class RatisGroups {
    private final Supplier<RaftServer> server;
    private final LocalCalls calls;
    private final ThreadOwner threads;
    private final AbsentReplicas absent;

    RatisGroups(Supplier<RaftServer> server, LocalCalls calls, ThreadOwner threads, AbsentReplicas absent) {
        this.absent = absent;
        this.threads = threads;
        this.server = server;
        this.calls = calls;
    }

    /**
     * Opens the group of a shard: with the members of the descriptor if this node founds it with them, else with none, to wait until
     * the leader adds it.
     *
     * @param format true if there is nothing of it on disk
     */
    void add(ShardDescriptor shard, boolean founds, boolean format) throws IOException {
        RaftGroupId group = RaftGroupId.valueOf(shard.groupId());
        RaftGroup members = founds
                ? RaftGroup.valueOf(
                        group, shard.peers().stream().map(RaftView::toRaftPeer).toList())
                : RaftGroup.valueOf(group);
        boolean wasOpen = isOpen(shard.groupId());
        CompletableFuture<RaftClientReply> added = server.get()
                .groupManagementAsync(GroupManagementRequest.newAdd(
                        calls.clientId(), server.get().getId(), calls.nextCallId(), members, format));
        // Ratis writes the members before it calls the state machine. If that fails, it forgets the division, but keeps
        // its directory locked.
        Optional<RaftServer.Division> starting = wasOpen ? Optional.empty() : find(group);
        try {
            await(added);
        } catch (IOException e) {
            starting.ifPresent(RaftServer.Division::close);
            throw e;
        }
    }

    private Optional<RaftServer.Division> find(RaftGroupId group) {
        try {
            return Optional.of(server.get().getDivision(group));
        } catch (IOException notCreated) {
            return Optional.empty();
        }
    }

    /**
     * Closes a group and leaves its directory; a no-op if it is not open.
     *
     * @throws IOException also if that does not end within {@link ClosingGroups#PATIENCE}: the group is still there then
     */
    void remove(UUID group) throws IOException {
        try {
            closeAndForget(group);
        } catch (IOException e) {
            if (isOpen(group)) { // otherwise another thread has removed it meanwhile
                throw e;
            }
        }
    }

    private void closeAndForget(UUID group) throws IOException {
        if (isOpen(group)) {
            RaftServer.Division division = server.get().getDivision(RaftGroupId.valueOf(group));
            // not by the request below: it forgets the group, whose directory is in use until it is closed
            ClosingGroups.begin(threads, List.of(() -> absent.close(RaftGroupId.valueOf(group), division::close)));
            ClosingGroups.await(
                    () -> {
                        FailedUpdater.release(division);
                        return division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED;
                    },
                    ClosingGroups.PATIENCE,
                    "Raft group " + group);
            await(server.get()
                    .groupManagementAsync(GroupManagementRequest.newRemove(
                            calls.clientId(),
                            server.get().getId(),
                            calls.nextCallId(),
                            RaftGroupId.valueOf(group),
                            false,
                            false)));
        }
    }

    /** As {@link FailedUpdater#release}, for all groups. */
    void releaseFailedUpdaters() {
        server.get().getGroupIds().forEach(group -> find(group).ifPresent(FailedUpdater::release));
    }

    private boolean isOpen(UUID group) {
        for (RaftGroupId open : server.get().getGroupIds()) {
            if (open.getUuid().equals(group)) {
                return true;
            }
        }
        return false;
    }

    boolean hasClosed(UUID group) throws IOException {
        return isOpen(group)
                && server.get()
                        .getDivision(RaftGroupId.valueOf(group))
                        .getInfo()
                        .getLifeCycleState()
                        .isClosingOrClosed();
    }

    /** True if an open group knows of no members. */
    boolean isUnconfigured(UUID group) throws IOException {
        RaftServer.Division division = server.get().getDivision(RaftGroupId.valueOf(group));
        return division.getRaftConf().getAllPeers().isEmpty();
    }

    private static void await(CompletableFuture<RaftClientReply> future) throws IOException {
        RaftClientReply reply;
        try {
            reply = future.join();
        } catch (CompletionException e) {
            throw new IOException("Ratis failed: " + e.getCause(), e);
        }
        if (!reply.isSuccess()) {
            throw new IOException("Ratis refused: " + reply.getException().getMessage(), reply.getException());
        }
    }
}
