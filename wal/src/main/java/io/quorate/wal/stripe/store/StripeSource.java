package io.quorate.wal.stripe.store;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkException;
import io.quorate.wal.stripe.chunk.ChunkException.Problem;
import io.quorate.wal.stripe.chunk.ChunkFile;
import io.quorate.wal.stripe.chunk.ChunkFrame;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;

/** The chunks of one object where they lie. A seat that failed or was slow is asked last from then on. For one thread. */
final class StripeSource {
    private final UUID group;
    private final ChunkNodes nodes;
    private final StripedObject object;
    private final Stripe.Maker maker;
    private final Set<Integer> avoided = new HashSet<>();

    StripeSource(UUID group, ChunkNodes nodes, StripedObject object) {
        this.group = group;
        this.nodes = nodes;
        this.object = object;
        this.maker = new Stripe.Maker(object.form());
        for (int seat = 0; seat < object.seats().size(); seat++) {
            if (!object.seats().get(seat).held()) {
                avoid(seat);
            }
        }
    }

    StripedObject object() {
        return object;
    }

    /**
     * Where the object lies by now, if it was moved or written anew in another form since.
     *
     * @param why it cannot be read where it was; thrown if it is there still, or another one is
     */
    StripedObject moved(ObjectLog log, long stripe, UnreadableException why) throws IOException {
        Optional<StripedObject> found = log.find(object.name());
        if (found.equals(Optional.of(object))) {
            reportIfDestroyed(log, stripe);
        }
        return found.filter(now -> !now.equals(object))
                .filter(now -> now.length() == object.length() && now.crc32c() == object.crc32c())
                .orElseThrow(() -> why);
    }

    /** From now on this seat is asked last. */
    void avoid(int seat) {
        avoided.add(seat);
    }

    boolean isAvoided(int seat) {
        return avoided.contains(seat);
    }

    /** An empty stripe of the object, to be filled with chunks. */
    Stripe empty(long stripe) {
        return maker.of(object.form().bytesIn(stripe, object.length()));
    }

    /** What came of asking for a chunk: a frame, or why not. */
    record Answer(int chunk, Bytes frame, Throwable failure) {}

    /** Asks for one chunk of a stripe. */
    void ask(long stripe, int chunk, int seat, Queue<Answer> answers) {
        ChunkFile file = ChunkFile.of(group, object, seat);
        nodes.call(object.seats().get(seat).place().node(), ChunkRequest.of(Operation.READ, file, stripe))
                .whenComplete((frame, failure) -> answers.add(new Answer(chunk, frame, failure)));
    }

    /** The chunk that an answer brought, if it is the one that was asked for and intact. */
    Bytes check(Answer answer, int seat, long stripe) throws ChunkException {
        if (answer.failure != null) {
            throw asChunkException(answer.failure);
        }
        ChunkFrame frame = ChunkFrame.check(answer.frame, ChunkFile.of(group, object, seat), stripe);
        int bytes = object.form().bytesIn(stripe, object.length());
        boolean expected = frame.part().equals(new ChunkFrame.Part(stripe, answer.chunk, bytes))
                && frame.chunk().length() == object.form().chunkLength(bytes);
        if (!expected) {
            throw new ChunkException(
                    Problem.DAMAGED,
                    "chunk " + answer.chunk + " of stripe " + stripe + " of " + object.name() + " says it is "
                            + frame.part());
        }
        return frame.chunk();
    }

    /**
     * Asks for every chunk of a stripe.
     *
     * @param without seats that are not asked
     * @param wrong takes what is wrong with those that are not there, or not intact
     * @return the others, by their numbers
     */
    Map<Integer, Bytes> readAll(long stripe, Set<Integer> without, Map<Integer, ChunkException> wrong)
            throws InterruptedIOException {
        List<Integer> seats = object.form().seats(object.version(), stripe);
        BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
        int asked = 0;
        for (int chunk = 0; chunk < seats.size(); chunk++) {
            if (!without.contains(seats.get(chunk))) {
                ask(stripe, chunk, seats.get(chunk), answers);
                asked++;
            }
        }
        Map<Integer, Bytes> intact = new TreeMap<>();
        for (int left = asked; left > 0; left--) {
            Answer answer = next(answers);
            try {
                intact.put(answer.chunk, check(answer, seats.get(answer.chunk), stripe));
            } catch (ChunkException e) {
                wrong.put(answer.chunk, e);
            }
        }
        return intact;
    }

    /**
     * Tells the log if damage has destroyed a stripe that could not be read. A node that does not answer may return with its chunk unless
     * it was removed, and a survey finds the nodes that lack theirs.
     */
    void reportIfDestroyed(ObjectLog log, long stripe) throws InterruptedIOException {
        Map<Integer, ChunkException> wrong = new HashMap<>();
        Set<Integer> possible = new HashSet<>(readAll(stripe, Set.of(), wrong).keySet());
        List<Integer> seats = object.form().seats(object.version(), stripe);
        wrong.forEach((chunk, why) -> {
            boolean removed = !nodes.all()
                    .contains(object.seats().get(seats.get(chunk)).place().node());
            if (why.problem() != Problem.DAMAGED && why.problem() != Problem.MISSING && !removed) {
                possible.add(chunk);
            }
        });
        if (wrong.values().stream().anyMatch(why -> why.problem() == Problem.DAMAGED)
                && !object.form().redundancy().isRecoverable(possible)) {
            log.destroyed(object, stripe);
        }
    }

    private static Answer next(BlockingQueue<Answer> answers) throws InterruptedIOException {
        try {
            return answers.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while chunks were read");
        }
    }

    static ChunkException asChunkException(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof ChunkException known
                ? known
                : new ChunkException(Problem.UNREACHABLE, String.valueOf(cause.getMessage()), cause);
    }
}
