package io.quorate.statemachine.shard.address;

import io.quorate.wal.retry.Backoff;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop that brings one value to other nodes. It calls each peer after every change of the value, again with a growing pause until the peer
 * confirms, and then only to refresh. The value's owner has the message and the rule of merging, and begins the rounds.
 *
 * <p>Invariant: a peer has at most one call under way, and nothing waits for a call. So a peer that hangs delays no other peer and no other
 * value. Times are in the owner's unit. Thread-safe; never blocks.
 *
 * @param <P> names a peer
 */
public final class Spread<P> {
    /** The refresh period of a value that a peer is sent only after a change. */
    public static final long NO_REFRESH = Long.MAX_VALUE;

    private static final Logger log = LoggerFactory.getLogger(Spread.class);

    private static final class Contact {
        private boolean calling;
        private boolean wanted = true;
        private long revision;
        private long endedAt;

        /** Zero if the last call was confirmed. */
        private long retryPause;
    }

    private final Backoff retry;
    private final long refresh;
    private final Map<P, Contact> contacts = new HashMap<>();
    private long lastRoundAt;

    /** @param retry its first pause is above zero */
    public Spread(Backoff retry, long refresh) {
        this.retry = retry;
        this.refresh = refresh;
    }

    /**
     * Calls those of the peers that are due, and forgets all other peers.
     *
     * @param revision differs whenever the value does; a new one ends all pauses
     * @param call sends the value without blocking, and completes with whether the peer has it; a failure counts as false
     */
    public void round(long now, Set<P> peers, long revision, Function<P, CompletableFuture<Boolean>> call) {
        for (P peer : takeDue(now, peers, revision)) {
            try {
                call.apply(peer).whenComplete((confirmed, failure) -> ended(peer, failure == null && confirmed));
            } catch (RejectedExecutionException stopping) {
                ended(peer, false);
            } catch (RuntimeException e) {
                log.error("cannot begin a call to {}; it is tried again", peer, e);
                ended(peer, false);
            }
        }
    }

    /** Ends a peer's pause, because it has turned out to lack something. */
    public synchronized void repeat(P peer) {
        Contact contact = contacts.get(peer);
        if (contact != null) {
            contact.wanted = true;
        }
    }

    private synchronized List<P> takeDue(long now, Set<P> peers, long revision) {
        lastRoundAt = now;
        contacts.entrySet().removeIf(entry -> !entry.getValue().calling && !peers.contains(entry.getKey()));
        List<P> due = new ArrayList<>();
        for (P peer : peers) {
            Contact contact = contacts.computeIfAbsent(peer, _ -> new Contact());
            long pause = contact.retryPause == 0 ? refresh : contact.retryPause;
            if (!contact.calling
                    && (contact.wanted || contact.revision != revision || now - contact.endedAt >= pause)) {
                contact.calling = true;
                contact.wanted = false;
                contact.revision = revision;
                due.add(peer);
            }
        }
        return due;
    }

    private synchronized void ended(P peer, boolean confirmed) {
        Contact contact = contacts.get(peer);
        contact.calling = false;
        contact.endedAt = lastRoundAt;
        contact.retryPause = confirmed ? 0 : retry.after(contact.retryPause);
    }
}
