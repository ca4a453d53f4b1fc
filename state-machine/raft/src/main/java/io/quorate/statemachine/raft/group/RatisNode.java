package io.quorate.statemachine.raft.group;

import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.peer.NodeWatch;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;

/**
 * What the Raft groups of a node share.
 *
 * @param times how long this node waits for a leader or for followers
 * @param followersSlowdown the largest slowdown of the nodes that follow this one
 * @param startPatience how long a new member may take to start
 * @param entryTransport moves a stream of entries to frames if the follower offers them
 */
public record RatisNode(
        Supplier<RaftServer> server,
        RaftSync sync,
        LocalCalls calls,
        PeerCalls peers,
        AddressBook addresses,
        NodeExecutors executors,
        NodeWatch nodes,
        Duration sendDelay,
        ElectionTimes times,
        Supplier<Slowdown> followersSlowdown,
        Duration startPatience,
        ClientInterceptor entryTransport) {}
