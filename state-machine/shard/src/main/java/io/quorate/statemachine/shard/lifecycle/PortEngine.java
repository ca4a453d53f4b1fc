package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.peer.PeerMessage;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.EngineProvider;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/**
 * The Raft engine, as the host sees it. Every node runs it, because it replicates the metadata shard and serves the node's port. These
 * are the duties that it has beyond those of any engine.
 */
public interface PortEngine extends ConsensusEngine {
    /** Creates the engine for a host. */
    interface Provider extends EngineProvider {
        PortEngine start(HostContext host) throws IOException;

        /** Opens a channel to another node, with this node's TLS. */
        ManagedChannel connect(String address);

        @Override
        default ConsensusEngine start(EngineContext node) throws IOException {
            return start((HostContext) node);
        }
    }

    /** Checks the files of a group that it holds, before {@link #listen}. */
    void inspect(UUID group) throws IOException;

    /** Opens the port with further services, and opens all groups that it holds. */
    void listen(List<ServerServiceDefinition> services) throws IOException;

    /** Returns true if an open group knows no members, because the node crashed before the first configuration was logged. */
    boolean isUnconfigured(UUID group) throws IOException;

    /** Returns true if an opened group has closed itself, as it does on learning that it is not a member. */
    boolean hasClosed(UUID group) throws IOException;

    /** Returns what this peer has promised in a closed group, together with what it promised before an earlier removal. */
    PastVotes votes(UUID group, Optional<PastVotes> earlier);

    /** Answers a call that concerns Raft alone. */
    long[] answer(PeerMessage.Call call);

    /** Answers a heartbeat that another node sends for all its groups. */
    byte[] heartbeat(byte[] message);
}
