package io.quorate.paxos.engine;

import io.quorate.paxos.engine.RecordingReplica.NotLeaderException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Appends texts to a shard, each once and in order, even if the leader changes. After {@code NOT_LEADER} it sends what the next leader
 * lacks; any other failure is thrown. It must be the shard's only writer.
 */
final class ShardWriter {
    private static final int MAX_LEADERS = 10;

    private final Supplier<RecordingReplica> leaders;
    private final int textsBefore;
    private final List<String> texts = new ArrayList<>();
    private final List<CompletableFuture<Long>> sent = new ArrayList<>();
    private RecordingReplica leader;
    private long epoch;

    /** @param leaders waits for a leader that has applied everything that was chosen */
    ShardWriter(Supplier<RecordingReplica> leaders) {
        this.leaders = leaders;
        findLeader();
        textsBefore = leader.texts.size();
    }

    /** Proposes a text without waiting for it. */
    void send(String text) {
        texts.add(text);
        propose(text);
    }

    /** Waits until all texts are applied on a leader, and returns the index of the last. */
    long finish() {
        for (int attempt = 0; attempt < MAX_LEADERS; attempt++) {
            if (sent.stream().map(ShardWriter::isApplied).reduce(true, Boolean::logicalAnd)) {
                return sent.isEmpty()
                        ? leader.lastTextIndex
                        : sent.get(sent.size() - 1).join();
            }
            findLeader();
            sent.clear();
            texts.subList(leader.texts.size() - textsBefore, texts.size()).forEach(this::propose);
        }
        throw new AssertionError(MAX_LEADERS + " leaders in a row were deposed before they had applied the texts");
    }

    private void findLeader() {
        leader = leaders.get();
        epoch = leader.group.epoch();
    }

    /** A replica that was elected again must not take a text whose predecessor it has lost. */
    private void propose(String text) {
        sent.add(
                leader.group.epoch() == epoch
                        ? leader.append(text)
                        : CompletableFuture.failedFuture(new NotLeaderException("epoch " + epoch + " has ended")));
    }

    private static boolean isApplied(CompletableFuture<Long> append) {
        try {
            append.join();
            return true;
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof NotLeaderException) {
                return false;
            }
            throw failure;
        }
    }
}
