package io.quorate.wal.stripe.store;

import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.stripe.Draft;
import io.quorate.wal.stripe.StripeCommand.Delete;
import io.quorate.wal.stripe.StripeCommand.Expire;
import io.quorate.wal.stripe.StripeCommand.Tier;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.chunk.HeldChunks;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Immutable objects in stripes over nodes, with parity or copies. Blocking; thread-safe.
 *
 * <p>An object is written in whole stripes to places that the shard's log has named, made durable there, and then published by an entry of
 * that log: before it nobody sees it, after it anybody reads it whole. What a writer that died has left behind is removed by {@link #collect}.
 */
public final class StripedStore {
    private final ObjectLog log;
    private final ChunkNodes nodes;

    public StripedStore(ObjectLog log, ChunkNodes nodes) {
        this.log = log;
        this.nodes = nodes;
    }

    /**
     * What lies where, now.
     *
     * @throws IOException if the log cannot be asked; nodes that cannot are in the answer
     */
    public Survey survey() throws IOException {
        return Survey.take(log, nodes);
    }

    /**
     * An object, if it is there.
     *
     * @throws IOException if the log cannot be asked
     */
    public Optional<StripedObject> find(String name) throws IOException {
        return log.find(name);
    }

    /**
     * Writes an object on the nodes that hold the least of this shard, and are not set aside. Who knows how long it is does better
     * with {@link ObjectBatch#write}, which passes over nodes that have no room for it.
     *
     * @return where it lies, durably: on all of its nodes, or {@link NewObject#besideACopy()} on {@link Redundancy#chunksToAcknowledge()}
     *     at least; what nodes lack that failed meanwhile is to be rebuilt
     * @throws RefusedException if there is another one, or somebody else began one of that name meanwhile
     * @throws TooFewNodesException if too few nodes answer, or too many failed; nothing is left of the object
     * @throws IOException if the content cannot be read, or it is not known whether the object was published
     */
    public StripedObject write(NewObject wanted, InputStream content) throws IOException {
        return batch().write(wanted, content, 0);
    }

    /**
     * For writing many objects.
     *
     * @throws IOException if the log cannot be asked
     */
    public ObjectBatch batch() throws IOException {
        return new ObjectBatch(log, nodes);
    }

    /**
     * The bytes of an object, read with as many nodes missing as its redundancy allows. Reading fails with an {@link UnreadableException}
     * where more are, and at the end if the whole does not match its checksum.
     */
    public InputStream read(StripedObject object) {
        return new ObjectInput(log, nodes, object);
    }

    /** The same to be read at any offset. It remembers some stripes, and is for one thread at a time. */
    public BlockFile open(StripedObject object) {
        return new StripedFile(log, nodes, object);
    }

    /**
     * Removes an object; its chunks go with the next {@link #collect}. One that is not there any more is gone all the same.
     *
     * @throws RefusedException if it was written anew meanwhile: that one stays
     */
    public void delete(StripedObject object) throws IOException {
        log.change(new Delete(object.name(), object.version()));
        if (log.find(object.name()).isPresent()) {
            throw new RefusedException(
                    "object " + object.name() + " was rewritten meanwhile, and the new version stays");
        }
    }

    /**
     * Writes an object anew in another form. Readers notice nothing; the old chunks go with the next {@link #collect}.
     *
     * @throws TooFewNodesException unless all new chunks are durable; the object stays as it was
     */
    public StripedObject convert(StripedObject object, StripeForm form) throws IOException {
        try (InputStream content = read(object)) {
            return batch().write(new NewObject(object.name(), form, Optional.of(object)), content, object.length());
        }
    }

    /** From now on the shard's leader moves sealed segments of the committed log to stripes; empty: no more. */
    public void tier(Optional<TierPolicy> policy) throws IOException {
        log.change(new Tier(policy));
    }

    /**
     * Writes chunks anew that nodes have lost, and then those of nodes that are to hold none.
     *
     * @param progress hears of it about once a stripe
     */
    public Rebuild.Report rebuild(Rebuild.Plan plan, Consumer<Progress> progress) throws IOException {
        return rebuild(survey(), plan, progress);
    }

    /** The same for who has looked just now. */
    public Rebuild.Report rebuild(Survey survey, Rebuild.Plan plan, Consumer<Progress> progress) throws IOException {
        return new Rebuild(log, nodes, plan, progress, new Bookmarks()).run(survey, () -> false);
    }

    /**
     * Reads every chunk of every object, and writes those anew that are damaged.
     *
     * @param bytesPerSecond to read at most; 0 for no limit
     * @param progress hears of it about once a stripe
     */
    public Scrub.Report scrub(long bytesPerSecond, Consumer<Progress> progress) throws IOException {
        Scrub scrub = new Scrub(log, nodes, new Pace(bytesPerSecond), progress);
        scrub.run(() -> false);
        return scrub.takeReport();
    }

    /** As {@link #scrub}, but repairs nothing. */
    public Scrub.Report verify(long bytesPerSecond, Consumer<Progress> progress) throws IOException {
        Scrub scrub = new Scrub(log, nodes, new Pace(bytesPerSecond), progress, false);
        scrub.run(() -> false);
        return scrub.takeReport();
    }

    /**
     * Ends what dead writers began, and removes all chunks that no object has.
     *
     * @return bytes that nodes have more of now
     */
    public long collect() throws IOException {
        for (Draft draft : log.objects().drafts()) {
            log.change(new Expire(draft.object().name(), draft.object().version()));
        }
        long freed = 0;
        for (Map.Entry<NodeId, List<HeldChunks>> left : survey().unwanted().entrySet()) {
            for (HeldChunks chunks : left.getValue()) {
                try {
                    nodes.call(left.getKey(), ChunkRequest.of(Operation.DELETE, chunks.file(), 0))
                            .join();
                    freed += chunks.bytes();
                } catch (CompletionException e) { // found again next time
                    break;
                }
            }
        }
        return freed;
    }
}
