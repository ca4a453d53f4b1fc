package io.quorate.wal.stripe.store;

import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes objects, in turn or at once, after one look at the nodes: that lists every file of the shard, and takes the longer the more there
 * are. They share their memory, too. For seconds or minutes, since it does not hear of nodes that come, or are set aside. Blocking;
 * thread-safe.
 */
public final class ObjectBatch {
    private final ObjectLog log;
    private final ChunkNodes nodes;
    private final NodeChoice choice;
    private final Map<StripeForm, Stripe.Maker> makers = new ConcurrentHashMap<>();

    ObjectBatch(ObjectLog log, ChunkNodes nodes) throws IOException {
        this.log = log;
        this.nodes = nodes;
        this.choice = new NodeChoice(Survey.take(log, nodes), nodes::zone, Set.of(ChunkUse.NORMAL));
    }

    /**
     * As {@link StripedStore#write}, with the same errors.
     *
     * @param expectedBytes about as long as the content is, or 0 if that is not known: nodes without room for their share of it are passed
     *     over, and the next objects go to nodes that hold less
     */
    public StripedObject write(NewObject wanted, InputStream content, long expectedBytes) throws IOException {
        Stripe.Maker maker = makers.computeIfAbsent(wanted.form(), Stripe.Maker::new);
        return new ObjectWriter(log, nodes, wanted, maker).write(content, choice, expectedBytes);
    }
}
