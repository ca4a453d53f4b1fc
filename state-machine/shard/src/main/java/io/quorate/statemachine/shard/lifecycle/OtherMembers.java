package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.log.MissingEntries;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The other members of a group, asked one after the other, and first the one that had what was asked for lately. Thread-safe. */
final class OtherMembers implements MissingEntries {
    private final GrpcPeerCalls peers;
    private final ShardLives lives;
    private final PeerId self;
    private final UUID group;
    private volatile Optional<PeerId> helpful = Optional.empty();

    OtherMembers(GrpcPeerCalls peers, ShardLives lives, PeerId self, UUID group) {
        this.peers = peers;
        this.lives = lives;
        this.self = self;
        this.group = group;
    }

    @Override
    public CompletableFuture<List<LogEntry>> read(Lsn from, boolean wholeSegment) {
        List<Peer> others = lives.served().find(group).stream()
                .flatMap(hosted -> hosted.shard().status().peers().stream())
                .filter(peer -> !peer.id().equals(self))
                .sorted(Comparator.comparing(peer -> !helpful.equals(Optional.of(peer.id()))))
                .toList();
        return ask(others, from, wholeSegment);
    }

    private CompletableFuture<List<LogEntry>> ask(List<Peer> others, Lsn from, boolean wholeSegment) {
        if (others.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Peer first = others.get(0);
        return peers.entries(first, group, from, wholeSegment)
                .exceptionally(silent -> List.of())
                .thenCompose(entries -> {
                    if (entries.isEmpty()) {
                        return ask(others.subList(1, others.size()), from, wholeSegment);
                    }
                    helpful = Optional.of(first.id());
                    return CompletableFuture.completedFuture(entries);
                });
    }
}
