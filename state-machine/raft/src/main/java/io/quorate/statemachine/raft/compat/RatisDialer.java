package io.quorate.statemachine.raft.compat;

import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.topology.PeerId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.util.function.CheckedFunction;

/** Makes Ratis connect to a peer's current address. Ratis itself keeps the first address that it sees for an id. Thread-safe. */
public final class RatisDialer {
    private static final PrivateMember CREATE_PROXY =
            PrivateMember.field("CheckedFunction", "util.PeerProxyMap", "createProxy");
    private static final PrivateMember CHANNEL =
            PrivateMember.field("ManagedChannel", "grpc.server.GrpcServerProtocolClient", "channel");

    static final List<Requirement> REQUIRED = List.of(CREATE_PROXY, CHANNEL);

    private final AddressBook book;
    private final Map<PeerId, String> dialled = new ConcurrentHashMap<>();

    public RatisDialer(AddressBook book) {
        this.book = book;
    }

    /** Call this before the server starts. */
    @SuppressWarnings("unchecked") // the type of the connections is not public
    public void install(RaftServer server) {
        Object proxies = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
        CheckedFunction<RaftPeer, Object, IOException> connect =
                (CheckedFunction<RaftPeer, Object, IOException>) CREATE_PROXY.get(proxies);
        CheckedFunction<RaftPeer, Object, IOException> located = peer -> {
            PeerId id = PeerId.parse(peer.getId().toString());
            String address = book.addressOf(id, peer.getAddress());
            dialled.put(id, address);
            return connect.apply(RaftPeer.newBuilder(peer).setAddress(address).build());
        };
        CREATE_PROXY.set(proxies, located);
    }

    /** Reports each peer that has moved since its connection was made, once. The caller ends that connection. */
    public void forEachMoved(Consumer<PeerId> moved) {
        dialled.forEach((peer, address) -> {
            if (!book.addressOf(peer, address).equals(address) && dialled.remove(peer, address)) {
                moved.accept(peer);
            }
        });
    }

    /** Returns Ratis' current channel for entries to a peer. Ratis owns it, and closes it when the connections are renewed. */
    public static ManagedChannel channel(RaftServer server, RaftPeerId peer) throws IOException {
        return (ManagedChannel) CHANNEL.get(((RaftServerRpcWithProxy<?, ?>) server.getServerRpc())
                .getProxies()
                .getProxy(peer));
    }
}
