package io.quorate.statemachine.raft.compat;

import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.topology.PeerId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Makes Ratis connect to a peer's current address, over channels that notice their silence. Ratis itself keeps the first address that it
 * sees for an id, and has no setting for its channels. Thread-safe.
 */
public final class RatisDialer {
    private static final PrivateMember CREATE_PROXY =
            PrivateMember.field("CheckedFunction", "util.PeerProxyMap", "createProxy");
    private static final String CLIENT = "grpc.server.GrpcServerProtocolClient";
    private static final PrivateMember CHANNEL = PrivateMember.field("ManagedChannel", CLIENT, "channel");
    private static final PrivateMember STUB = PrivateMember.field("RaftServerProtocolServiceStub", CLIENT, "asyncStub");
    private static final PrivateMember BLOCKING_STUB =
            PrivateMember.field("RaftServerProtocolServiceBlockingStub", CLIENT, "blockingStub");
    private static final PrivateMember HEARTBEAT_CHANNEL = PrivateMember.field("ManagedChannel", CLIENT, "hbChannel");
    private static final PrivateMember HEARTBEAT_STUB =
            PrivateMember.field("RaftServerProtocolServiceStub", CLIENT, "hbAsyncStub");

    static final List<Requirement> REQUIRED =
            List.of(CREATE_PROXY, CHANNEL, STUB, BLOCKING_STUB, HEARTBEAT_CHANNEL, HEARTBEAT_STUB);

    private record Dialled(String address, ManagedChannel channel) {}

    private final AddressBook book;
    private final VoteRequests votes;
    private final Function<String, ManagedChannel> channels;
    private final Map<PeerId, Dialled> dialled = new ConcurrentHashMap<>();

    /** @param channels returns a new channel to an address, which Ratis closes */
    public RatisDialer(AddressBook book, Function<String, ManagedChannel> channels, VoteRequests votes) {
        this.votes = votes;
        this.channels = channels;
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

            Object client =
                    connect.apply(RaftPeer.newBuilder(peer).setAddress(address).build());
            dialled.put(id, new Dialled(address, replaceChannels(client, address)));
            return client;
        };
        CREATE_PROXY.set(proxies, located);
    }

    /** Ratis' own channels have not connected yet, and no other thread has the client. Returns the channel for entries. */
    private ManagedChannel replaceChannels(Object client, String address) {
        ((ManagedChannel) CHANNEL.get(client)).shutdownNow();
        ((ManagedChannel) HEARTBEAT_CHANNEL.get(client)).shutdownNow();
        ManagedChannel main = channels.apply(address);
        CHANNEL.set(client, main);
        STUB.set(client, RaftServerProtocolServiceGrpc.newStub(main).withInterceptors(QuietSender.on(main)));
        BLOCKING_STUB.set(
                client,
                RaftServerProtocolServiceGrpc.newBlockingStub(main)
                        .withInterceptors(votes, new NoCampaignWhileMoving(book)));
        ManagedChannel heartbeats = channels.apply(address);
        HEARTBEAT_CHANNEL.set(client, heartbeats);
        HEARTBEAT_STUB.set(
                client, RaftServerProtocolServiceGrpc.newStub(heartbeats).withInterceptors(QuietSender.on(heartbeats)));
        return main;
    }

    /** Reports each peer that has moved since its connection was made, once. The caller ends that connection. */
    public void forEachMoved(Consumer<PeerId> moved) {
        dialled.forEach((peer, last) -> {
            if (!book.addressOf(peer, last.address()).equals(last.address()) && dialled.remove(peer, last)) {
                moved.accept(peer);
            }
        });
    }

    /** Returns whether the channel for entries and checkpoints to a peer is connected. */
    public boolean isEstablished(PeerId peer) {
        Dialled last = dialled.get(peer);
        return last != null && last.channel().getState(false) == ConnectivityState.READY;
    }

    /** Returns Ratis' current channel for entries to a peer. Ratis owns it, and closes it when the connections are renewed. */
    public static ManagedChannel channel(RaftServer server, RaftPeerId peer) throws IOException {
        return (ManagedChannel) CHANNEL.get(((RaftServerRpcWithProxy<?, ?>) server.getServerRpc())
                .getProxies()
                .getProxy(peer));
    }
}
