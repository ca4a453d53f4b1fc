package io.quorate.statemachine.shard.address;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.FactsCodec;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Spreads {@link ClusterFacts} in the rounds of the {@link AddressExchange}, to the same nodes. It has a protocol name of its own, which
 * older nodes refuse. Two nodes compare digests, and send their facts only if those differ. Thread-safe; never blocks.
 *
 * <pre>
 * request, answer = sender:text digest:8 facts:bytes (empty, or see {@link FactsCodec})
 * </pre>
 */
public final class FactExchange implements PeerTransport.Receiver {
    /** The protocol's name on the node's transport. */
    public static final String PROTOCOL = "facts";

    /** After this long without {@link #noteAwake} the process was suspended, and may have missed a decision. */
    static final Duration PAUSE = Duration.ofSeconds(4);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final Backoff RETRY_TICKS = new Backoff(1, 2);
    private static final int TICKS_PER_FORMER_NODE = 5;

    private record Note(PeerId sender, long digest, Bytes facts) {
        Bytes encode() {
            return new Encoder()
                    .text(sender.toString())
                    .u64(digest)
                    .bytes(facts)
                    .toBytes();
        }

        static Note decode(Bytes bytes) {
            return Decoder.decode(
                    "a message of facts", bytes, in -> new Note(PeerId.parse(in.text()), in.u64(), in.bytes()));
        }
    }

    private final PeerId self;
    private final FactStore store;
    private final PeerTransport transport;
    private final LongSupplier nanoTime;
    private final Runnable changed;
    private final Map<String, PeerId> rivals = new ConcurrentHashMap<>();

    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Spread<String> spread = new Spread<>(RETRY_TICKS, AddressExchange.REFRESH_TICKS);

    /** This and the next field are guarded by this. */
    private Set<String> contacts = Set.of();

    private long ticks;
    private volatile CompletableFuture<Void> survey = CompletableFuture.completedFuture(null);
    private volatile long awakeAtNanos;
    private final AtomicLong surveys = new AtomicLong();

    /** @param changed runs after new facts have arrived, and must not block */
    public FactExchange(
            PeerId self, FactStore store, PeerTransport transport, LongSupplier nanoTime, Runnable changed) {
        this.self = self;
        this.store = store;
        this.transport = transport;
        this.nanoTime = nanoTime;
        this.changed = changed;
        this.awakeAtNanos = nanoTime.getAsLong();
    }

    /** Asks all these nodes. The result completes when each has answered or failed, and until then this node is not informed. */
    public synchronized CompletableFuture<Void> survey(Set<String> addresses) {
        contacts = addresses;
        surveys.incrementAndGet();
        survey = CompletableFuture.allOf(addresses.stream().map(this::compare).toArray(CompletableFuture<?>[]::new));
        awakeAtNanos = nanoTime.getAsLong();
        return survey.copy();
    }

    /** Returns whether this node has asked all others since it started or was suspended. It begins to ask if that is due. */
    public boolean isInformed() {
        if (nanoTime.getAsLong() - awakeAtNanos > PAUSE.toNanos()) {
            noteAwake();
        }
        return survey.isDone();
    }

    /** Returns how often this node has begun to ask all others. */
    public long surveys() {
        return surveys.get();
    }

    /** Notes that the process runs. Call it at least once a second. */
    public synchronized void noteAwake() {
        long now = nanoTime.getAsLong();
        if (now - awakeAtNanos > PAUSE.toNanos()) {
            survey(contacts);
        } else {
            awakeAtNanos = now;
        }
    }

    /** Counts a second. Removed nodes are called in turn, because one that returns may know none of the present nodes. */
    public synchronized void tick(List<String> former) {
        noteAwake();
        if (++ticks % TICKS_PER_FORMER_NODE == 0 && !former.isEmpty()) {
            compare(former.get((int) (ticks / TICKS_PER_FORMER_NODE % former.size())));
        }
    }

    /** Calls those of the nodes that may lack this node's facts, or have not been called for long. */
    public synchronized void spread(Set<String> addresses) {
        contacts = addresses;
        spread.round(ticks, addresses, store.encoded().digest(), this::compare);
    }

    /** Returns the addresses at which the last call has failed. */
    public Set<String> silent() {
        return Set.copyOf(silent);
    }

    /** Returns the running peers that were declared lost here, and have themselves recovered the cluster without this node. */
    public Set<PeerId> rivals() {
        return new TreeSet<>(rivals.values());
    }

    /** Completes with whether the node answered; never fails. */
    private CompletableFuture<Boolean> compare(String address) {
        return call(address, false)
                .thenCompose(answer -> answer.digest() == store.encoded().digest()
                        ? CompletableFuture.completedFuture(answer)
                        : call(address, true))
                .handle((answer, failure) -> {
                    rivals.compute(
                            address, (key, before) -> failure == null && isRival(answer) ? answer.sender() : null);
                    if (failure == null) {
                        silent.remove(address);
                    } else {
                        silent.add(address);
                    }
                    return failure == null;
                });
    }

    private boolean isRival(Note note) {
        Set<PeerId> lost = store.facts().lost();
        return lost.contains(note.sender())
                && !lost.contains(self)
                && !note.facts().isEmpty()
                && FactsCodec.decode(note.facts()).lost().contains(self);
    }

    private CompletableFuture<Note> call(String address, boolean withFacts) {
        FactStore.Encoded own = store.encoded();
        Note request = new Note(self, own.digest(), withFacts ? own.bytes() : Bytes.EMPTY);
        return transport.call(address, request.encode(), CALL_TIMEOUT).thenApply(this::take);
    }

    /** A lost node is not believed, so it cannot undo the recovery. */
    private Note take(Bytes message) {
        Note note = Note.decode(message);
        if (!note.facts().isEmpty() && !store.facts().lost().contains(note.sender())) {
            ClusterFacts theirs = FactsCodec.decode(note.facts());
            if (!comeFromRival(theirs) && store.add(theirs)) {
                changed.run();
            }
        }
        return note;
    }

    /**
     * Recognizes the facts of a lost side that has recovered itself, even from a node that joined it later. A later recovery of this side
     * would list all the peers that are lost here as lost too.
     */
    private boolean comeFromRival(ClusterFacts theirs) {
        ClusterFacts own = store.facts();
        return theirs.lost().contains(self)
                && !own.era().equals(Generation.FIRST)
                && theirs.shards().values().stream()
                        .flatMap(shard -> shard.members().keySet().stream())
                        .anyMatch(peer ->
                                own.lost().contains(peer) && !theirs.lost().contains(peer));
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes request) {
        long theirs = take(request).digest();
        FactStore.Encoded own = store.encoded();
        return CompletableFuture.completedFuture(
                new Note(self, own.digest(), theirs == own.digest() ? Bytes.EMPTY : own.bytes()).encode());
    }

    @Override
    public void receive(Bytes message) {
        throw new UnsupportedOperationException("facts are exchanged by calls only");
    }
}
