package io.quorate.gossip.membership;

import io.quorate.gossip.swim.SwimSettings;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.MembershipProvider;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.membership.MembershipPreset;
import io.quorate.wal.membership.MembershipService;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** SWIM on a node's port. It has no key of its own, because any peer that passes the port's TLS may administer the cluster. */
public final class SwimProvider implements MembershipProvider {
    @Override
    public String name() {
        return "swim";
    }

    @Override
    public MembershipService start(
            ClusterId cluster,
            PeerId self,
            String address,
            MembershipPreset preset,
            PeerTransport transport,
            ThreadOwner threads) {
        MessageSeal seal = new MessageSeal(cluster, Optional.empty());
        SwimShell shell =
                new SwimShell(self, address, SwimSettings.of(preset), seal, new Streams(transport), threads.child());
        transport.serve(new Receiver(shell));
        shell.start();
        return shell;
    }

    private record Streams(PeerTransport transport) implements SwimShell.Link {
        @Override
        public boolean send(String address, Bytes message) {
            return transport.send(address, message);
        }

        @Override
        public int messageBytes() {
            return MessageSeal.MAX_BYTES;
        }
    }

    private record Receiver(SwimShell shell) implements PeerTransport.Receiver {
        @Override
        public void receive(Bytes message) {
            shell.deliver(message);
        }

        @Override
        public CompletableFuture<Bytes> answer(Bytes request) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException("the membership protocol takes no calls"));
        }

        @Override
        public void disconnected(String address) {
            shell.connectionBroke(address);
        }
    }
}
