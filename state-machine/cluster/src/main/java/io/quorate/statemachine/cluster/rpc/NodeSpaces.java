package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks nodes for their disk space, and remembers the answers briefly, so that a caller may ask at every step. A node that does not say
 * counts as having enough, because a receiver has the last word. Blocking; thread-safe.
 */
public final class NodeSpaces {
    private static final Logger log = LoggerFactory.getLogger(NodeSpaces.class);
    private static final Duration ANSWER_LIFETIME = Duration.ofMillis(250);
    /** A call that took long to fail is not repeated for this many times as long. */
    private static final int SILENCE_FACTOR = 10;

    private record Question(String address, ShardId shard) {}

    private record Answer(Optional<NodeOps.Space> space, long untilNanos) {}

    private final BiFunction<String, NodeOps.SpaceFor, NodeOps.Space> call;
    private final Map<Question, Answer> answers = new ConcurrentHashMap<>();

    /** @param call makes the call {@link NodeOps#SPACE} to an address */
    public NodeSpaces(BiFunction<String, NodeOps.SpaceFor, NodeOps.Space> call) {
        this.call = call;
    }

    /** Returns the space of the node at an address, with the size of its replica of a shard. */
    public Optional<NodeOps.Space> of(String address, ShardId shard) {
        long now = System.nanoTime();
        answers.values().removeIf(answer -> now - answer.untilNanos() > 0);
        Question question = new Question(address, shard);
        Answer answer = answers.get(question);
        if (answer == null) {
            answer = ask(question, now);
            answers.put(question, answer);
        }
        return answer.space();
    }

    /** Returns why so many bytes do not fit on the disk of a member's node. The caller adds the way on. */
    public Optional<String> objection(Peer member, DiskSpace.Need need, long bytes, String purpose) {
        return of(member.address(), ShardId.METADATA)
                .flatMap(space -> space.disk().objection(member.id().node().value(), need, bytes, purpose));
    }

    private Answer ask(Question question, long beganNanos) {
        try {
            NodeOps.Space space = call.apply(question.address(), new NodeOps.SpaceFor(question.shard()));
            return new Answer(Optional.of(space), System.nanoTime() + ANSWER_LIFETIME.toNanos());
        } catch (AdminException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            log.debug("{} does not report its space: {}", question.address(), e.getMessage());
            long now = System.nanoTime();
            return new Answer(Optional.empty(), now + SILENCE_FACTOR * (now - beganNanos));
        }
    }
}
