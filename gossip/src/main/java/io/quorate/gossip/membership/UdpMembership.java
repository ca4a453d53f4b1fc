package io.quorate.gossip.membership;

import io.quorate.gossip.swim.SwimSettings;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MembershipService;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a member without a node, over UDP. Every datagram is encrypted and authenticated with a key that all members share. */
@Stable
public final class UdpMembership {
    private static final Logger log = LoggerFactory.getLogger(UdpMembership.class);
    private static final int DATAGRAM_BYTES = 1400;
    /** The table of a large cluster arrives as one burst. */
    private static final int RECEIVE_BUFFER_BYTES = 2 << 20;

    private UdpMembership() {}

    /**
     * Starts a member, which joins once it has {@linkplain MembershipService#setSeeds seeds}.
     *
     * @param address {@code host:port} at which it listens and others reach it. Prefer IP addresses: a slow name look-up delays the protocol
     * @param key at least 32 random bytes
     * @throws IOException if the address cannot be bound
     */
    public static MembershipService start(
            ClusterId cluster, PeerId self, String address, Bytes key, SwimSettings settings) throws IOException {
        MessageSeal seal = new MessageSeal(cluster, Optional.of(key));
        DatagramSocket socket = bind(Member.checkAddress(address));
        ThreadOwner threads = new ThreadOwner();
        SwimShell shell = new SwimShell(self, address, settings, seal, new Datagrams(socket), threads);
        threads.task(self.node() + "-swim-udp", Stop.FINISH, () -> listen(socket, shell))
                .start();
        shell.start();
        return shell;
    }

    private static DatagramSocket bind(String address) throws IOException {
        DatagramSocket socket = new DatagramSocket(null);
        try {
            socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            socket.bind(resolve(address));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw new IOException("cannot listen at " + address + " (UDP): " + e.getMessage(), e);
        }
    }

    private static void listen(DatagramSocket socket, SwimShell shell) {
        byte[] buffer = new byte[MessageSeal.MAX_BYTES + 1];
        while (!socket.isClosed()) {
            try {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                socket.receive(packet);
                shell.deliver(
                        Bytes.wrap(Bytes.wrap(buffer, 0, packet.getLength()).toArray()));
            } catch (IOException e) {
                log.debug("cannot receive a datagram: {}", e.toString());
            }
        }
    }

    private static InetSocketAddress resolve(String address) {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    private record Datagrams(DatagramSocket socket) implements SwimShell.Link {
        @Override
        public boolean send(String address, Bytes message) {
            try {
                socket.send(new DatagramPacket(message.toArray(), message.length(), resolve(address)));
                return true;
            } catch (IOException | IllegalArgumentException e) {
                log.debug("cannot send a datagram to {}: {}", address, e.toString());
                return false;
            }
        }

        @Override
        public int messageBytes() {
            return DATAGRAM_BYTES;
        }

        @Override
        public void close() {
            socket.close();
        }
    }
}
