package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.statemachine.shard.lifecycle.FirstState;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An election that is begun at once, without a pre-vote, which those who have just heard the leader would refuse.
 *
 * <p>Source: the request is the one by which a leader names its successor (Raft thesis, 3.10, TimeoutNow).
 */
public final class Campaign {
    private static final Logger log = LoggerFactory.getLogger(Campaign.class);

    private final RaftContext shard;
    private final RaftView view;

    public Campaign(RaftContext shard) {
        this.shard = shard;
        this.view = shard.view();
    }

    /**
     * Campaigns against a leader that has ended, unless there is another one, or this replica has heard of a later term, or must not
     * lead. Waits for the disk.
     */
    public void against(PeerId leader) {
        boolean still = view.leader().map(Peer::id).map(leader::equals).orElseGet(this::awaitsElection);
        if (!still || shard.health().problem().isPresent()) {
            return;
        }
        Optional<TermIndex> last = view.lastEntry();
        if (last.isEmpty()) {
            return;
        }
        log.info(
                "[{}] the leader {} has ended, resigned or stopped answering, or is starved of CPU; campaigning",
                view.self(),
                leader);
        begin(leader, last.get().toProto());
    }

    /** Returns true for a follower whose election timeout has made it forget the leader of its current term. */
    private boolean awaitsElection() {
        return view.division().getInfo().isFollower()
                && view.lastEntry()
                        .filter(last -> last.getTerm() == view.term())
                        .isPresent();
    }

    /** Begins the first election of a group that was just founded; a no-op if there has been one. Waits for the disk. */
    public void first() {
        boolean preloaded = view.lastEntry().isEmpty() && view.log().getSnapshotIndex() == FirstState.INDEX;
        if (view.leader().isEmpty()
                && view.term() == (preloaded ? FirstState.TERM : 0)
                && shard.health().problem().isEmpty()) {
            begin(view.self(), TermIndexProto.getDefaultInstance());
        }
    }

    /** On a leader that appends nothing: has a follower campaign, which it does if it has the whole log. Waits for its answer. */
    void handTo(PeerId heir) {
        try {
            shard.node()
                    .server()
                    .get()
                    .getServerRpc()
                    .startLeaderElection(request(
                            view.self(), heir, view.lastEntry().orElseThrow().toProto()));
        } catch (IOException e) {
            log.debug("[{}] {} cannot be told to campaign", view.self(), heir, e);
        }
    }

    private void begin(PeerId leader, TermIndexProto last) {
        try {
            shard.node().server().get().startLeaderElection(request(leader, view.self(), last));
        } catch (IOException e) {
            log.warn("[{}] cannot campaign; the election timeout will tell", view.self(), e);
        }
    }

    private StartLeaderElectionRequestProto request(PeerId leader, PeerId heir, TermIndexProto last) {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(leader.toString()).toByteString())
                        .setReplyId(RaftPeerId.valueOf(heir.toString()).toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(shard.group())))
                .setLeaderLastEntry(last)
                .build();
    }
}
