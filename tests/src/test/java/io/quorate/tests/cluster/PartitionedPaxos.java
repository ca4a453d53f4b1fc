package io.quorate.tests.cluster;

import io.quorate.paxos.core.Message;
import io.quorate.paxos.engine.PaxosProvider;
import io.quorate.paxos.wire.Packet;
import io.quorate.paxos.wire.PacketCodec;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.EngineProvider;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The real Paxos engine on the node's real transport, except that it loses what the current {@link Partition} cuts off. A node allows one
 * provider for each name, so this one has a name of its own.
 */
public final class PartitionedPaxos implements EngineProvider {
    public static final Consensus ENGINE = Consensus.of("paxos-partitioned");

    private final EngineProvider paxos = new PaxosProvider();

    @Override
    public String name() {
        return ENGINE.engine();
    }

    @Override
    public void check(ShardDescriptor shard) {
        paxos.check(shard);
    }

    @Override
    public ConsensusEngine start(EngineContext node) throws IOException {
        return paxos.start(new Node(node, new Link(node.self(), node.transport())));
    }

    private record Node(EngineContext real, PeerTransport transport) implements EngineContext {
        @Override
        public ClusterId cluster() {
            return real.cluster();
        }

        @Override
        public PeerId self() {
            return real.self();
        }

        @Override
        public ThreadOwner threads() {
            return real.threads();
        }

        @Override
        public Path directory() {
            return real.directory();
        }

        @Override
        public Duration electionTimeout() {
            return real.electionTimeout();
        }

        @Override
        public Duration pace() {
            return real.pace();
        }

        @Override
        public int maxPayloadBytes() {
            return real.maxPayloadBytes();
        }

        @Override
        public GroupListener attach(ShardDescriptor shard, ConsensusGroup group) {
            return real.attach(shard, group);
        }

        @Override
        public void reopen(UUID group) {
            real.reopen(group);
        }
    }

    private static final class Link implements PeerTransport {
        private final PeerId self;
        private final PeerTransport real;
        /** A call names only an address, so the packets to that address tell which peer it is for. */
        private final Map<String, PeerId> peers = new ConcurrentHashMap<>();

        private Link(PeerId self, PeerTransport real) {
            this.self = self;
            this.real = real;
        }

        @Override
        public void serve(Receiver receiver) {
            real.serve(receiver);
        }

        @Override
        public boolean send(String address, Bytes message) {
            Optional<Partition> partition = Partition.current();
            if (partition.isEmpty()) {
                return real.send(address, message);
            }
            Packet packet = PacketCodec.decode(message);
            peers.put(address, packet.to());
            if (partition.get().separates(self, packet.to())) {
                return true;
            }
            long last = partition.get().lastIndexFor(packet.to());
            List<Packet.Item> items = packet.items().stream()
                    .filter(item -> !(item.message() instanceof Message.Gathered
                            && partition.get().withholdsShares()))
                    .map(item -> new Packet.Item(item.group(), upTo(last, item.message())))
                    .toList();
            Packet rest = new Packet(self, packet.fromAddress(), packet.to(), packet.toAddress(), packet.ping(), items);
            return real.send(address, PacketCodec.encode(rest));
        }

        /** Returns a message without its entries after a slot. */
        private static Message upTo(long last, Message message) {
            if (message instanceof Message.Accept accept
                    && accept.first() + accept.entries().size() - 1 > last) {
                int kept = (int) Math.max(0, last - accept.first() + 1);
                return new Message.Accept(
                        accept.ballot(),
                        accept.first(),
                        accept.entries().subList(0, kept),
                        accept.committed(),
                        accept.floor());
            }
            if (message instanceof Message.Fetched fetched) {
                return new Message.Fetched(
                        fetched.base(),
                        fetched.committed(),
                        fetched.votes().stream()
                                .filter(vote -> vote.slot() <= last)
                                .toList());
            }
            return message;
        }

        @Override
        public CompletableFuture<Bytes> call(String address, Bytes request, Duration timeout) {
            PeerId to = peers.get(address);
            if (to != null
                    && Partition.current()
                            .filter(cut -> cut.separates(self, to))
                            .isPresent()) {
                return CompletableFuture.failedFuture(new IOException("partition between " + self + " and " + to));
            }
            return real.call(address, request, timeout);
        }
    }
}
