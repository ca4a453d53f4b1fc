package com.example.trending;

import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.FencingToken;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/** Halves all scores periodically, but only on the leader. */
final class Decay implements ShardListener {

    private static final Logger log = LoggerFactory.getLogger(Decay.class);
    private static final Bytes HALVE = Trending.COMMANDS.encode(new Trending.Command(Trending.Action.HALVE, ""));

    private final ShardClient pages;
    private volatile Optional<FencingToken> leadership = Optional.empty();

    Decay(QuorateNode node) {
        pages = node.client().shard(Trending.SHARD);
        node.listen(Trending.SHARD, this);
    }

    @Override
    public void leadershipGained(FencingToken token) {
        leadership = Optional.of(token);
    }

    @Override
    public void leadershipLost(FencingToken token) {
        leadership = Optional.empty();
    }

    /** The fence rejects the command if another node has become the leader, for example while this JVM was paused. */
    @Scheduled(initialDelayString = "${trending.half-life}", fixedDelayString = "${trending.half-life}")
    void run() {
        leadership.ifPresent(
                token -> log.info("halving: {}", pages.fenced(token).appendAndWait(HALVE)));
    }
}
