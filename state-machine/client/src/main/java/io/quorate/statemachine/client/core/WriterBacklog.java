package io.quorate.statemachine.client.core;

import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.log.WriterId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The session of one writer and its unanswered appends: new ones, those in the session, those to be sent again, and those whose
 * session ended while an attempt was open.
 *
 * <p>Appends leave in the order of submission, but those that must be sent again in their session go before all others: they need no
 * room in the window, and only their answers give room in it. The low-water mark that goes with a record never passes an append that
 * still waits for its outcome.
 *
 * <p>An append names its unfinished predecessors for the same keys, and the shard applies it only after them. It cannot check that across
 * sessions, or if it is multi-master. There, a refused append ends instead of being sent again once a later one may have taken effect.
 *
 * <p>For a multi-master shard, the use of one replica counts as an open session whose writer is {@link WriterId#NONE}.
 */
final class WriterBacklog {
    private enum Session {
        NONE,
        OPENING,
        OPEN
    }

    private static final long OPENING_NANOS = 10_000_000_000L;
    private static final long CLOSING_NANOS = 1_000_000_000L;

    private final WriterSettings settings;
    private final WriteOrder order;
    private final BiConsumer<Append, AppendOutcome> end;

    /**
     * Of the shard, by its present leader; null before the first is found, and nothing is sent before that. Invariant: the session, if
     * one is open, was opened in it. Ids of sessions are LSNs, and repeat in another life.
     */
    private UUID life;

    private Session session = Session.NONE;
    /** Counts the sessions of this writer. */
    private long sessionNumber;

    private WriterId writer = WriterId.NONE;
    private long lastOrder;
    /** Never sent. Invariant: of higher order than all others, and in no session. */
    private final ArrayDeque<Append> fresh = new ArrayDeque<>();
    /** Back from a session that expired. Invariant: certainly not in the log, and in no session. */
    private final PriorityQueue<Append> returned = byOrder();
    /** Unanswered appends of the open session, by sequence. */
    private final SequenceRing ring = new SequenceRing();
    /** To be sent again. Invariant: each is over, or in the open session and in {@link #ring}. */
    private final PriorityQueue<Append> again = byOrder();
    /** Of former sessions, with an open attempt. */
    private final Set<Append> orphans = new LinkedHashSet<>();

    private final CallsByKey<Append> byKey = new CallsByKey<>();

    /** Closes a session that is no longer used. It is sent once, because the session expires without it too. */
    private Optional<Append> closing = Optional.empty();

    private Optional<Append> opening = Optional.empty();
    private Optional<Rejected> openingRejection = Optional.empty();

    WriterBacklog(WriterSettings settings, WriteOrder order, BiConsumer<Append, AppendOutcome> end) {
        this.settings = settings;
        this.order = order;
        this.end = end;
    }

    private static PriorityQueue<Append> byOrder() {
        return new PriorityQueue<>(Comparator.comparingLong(Append::order));
    }

    void add(Append append) {
        append.setOrder(++lastOrder);
        append.enter(byKey);
        fresh.add(append);
    }

    /** True if something waits for a leader. */
    boolean hasWork() {
        return !fresh.isEmpty() || !again.isEmpty() || !returned.isEmpty();
    }

    /** True if there is a session, and nothing to do in it. */
    boolean isIdle() {
        return hasSession() && ring.isEmpty() && !hasWork();
    }

    private boolean hasSession() {
        return session == Session.OPEN && !writer.equals(WriterId.NONE);
    }

    boolean canSend(String leader) {
        if (closing.isPresent()) {
            return true;
        }
        if (order.isStrict() && (!orphans.isEmpty() || ring.anyOpenAt(leader)) || byKey.awaitsAnswers()) {
            return false;
        }
        if (session != Session.OPEN) {
            return hasWork() && (opening.isEmpty() || !opening.get().hasOpenAttempt());
        }
        return !again.isEmpty() || hasRoom() && !(returned.isEmpty() && fresh.isEmpty());
    }

    /** True if one more append can enter the session. */
    private boolean hasRoom() {
        return ring.span() < settings.window();
    }

    /** Takes what is to be sent next, each as one more attempt. */
    List<Append> take(String address, int maxRequests, long maxBytes, long now) {
        List<Append> batch = new ArrayList<>();
        if (closing.isPresent()) {
            batch.add(closing.get());
            closing = Optional.empty();
        } else if (session != Session.OPEN) {
            batch.add(opening(now));
        } else {
            Message message = new Message(batch, maxRequests, maxBytes);
            resend(message);
            enter(returned, message);
            enter(fresh, message);
        }
        batch.forEach(append -> append.attemptBegins(address));
        return batch;
    }

    /** What goes together. */
    private final class Message {
        private final List<Append> appends;
        private final int maxRequests;
        private final long maxBytes;
        private long bytes;
        /** Once something did not fit: what comes behind it must not overtake it. */
        private boolean full;

        Message(List<Append> appends, int maxRequests, long maxBytes) {
            this.appends = appends;
            this.maxRequests = maxRequests;
            this.maxBytes = maxBytes;
        }

        /** True if one more fits; a single one always does. */
        boolean fits(Append append) {
            full |= !appends.isEmpty() && (appends.size() >= maxRequests || bytes + append.maxLength() > maxBytes);
            return !full;
        }

        void add(Append append) {
            appends.add(append);
            bytes += append.maxLength();
            full |= order.endsMessage(append);
        }
    }

    private void resend(Message message) {
        while (!again.isEmpty() && (again.peek().isDone() || message.fits(again.peek()))) {
            Append next = again.poll();
            next.setQueued(false);
            if (!next.isRepeatable()) {
                endIfOvertaken(next);
            }
            if (!next.isDone()) {
                if (next.record().hasPredecessors()
                        || order.isStrict() && next.record().lowWater() < ring.lowWater()) {
                    // A predecessor may have failed. With its old mark a full session would refuse it, and then take a
                    // later append, whose mark makes room.
                    next.encode(life, sessionNumber, writer, next.sequence(), ring.lowWater());
                }
                message.add(next);
            }
        }
    }

    /** Appends enter the session, as many as it and the message have room for. */
    private void enter(Queue<Append> queue, Message message) {
        while (!queue.isEmpty() && (queue.peek().isDone() || hasRoom() && message.fits(queue.peek()))) {
            Append next = queue.poll();
            next.setQueued(false);
            endIfOvertaken(next);
            if (!next.isDone() && !next.isMeantFor(life)) {
                end.accept(next, new Rejected(RejectReason.UNAVAILABLE, "the shard was created again; not applied"));
            } else if (!next.isDone()) {
                next.encode(life, sessionNumber, writer, ring.next(), ring.lowWater());
                ring.add(next);
                message.add(next);
                if (!orphans.isEmpty()) {
                    next.place()
                            .filter(place -> place.predecessors().stream().anyMatch(orphans::contains))
                            .ifPresent(CallsByKey.Place::overtake);
                }
            }
        }
    }

    /** A multi-master shard has no order for appends without a key. */
    private void endIfOvertaken(Append append) {
        boolean overtaken = append.place().filter(CallsByKey.Place::isOvertaken).isPresent();
        if (overtaken && !append.isDone() && (hasSession() || !append.isKeyless())) {
            end.accept(
                    append,
                    append.verdict(RejectReason.UNAVAILABLE, "a later append for the same key has been sent since"));
        }
    }

    /** The latest attempt of an append was rejected. Later appends of its keys wait until those on their way are answered. */
    void rejected(Append append) {
        append.place().ifPresent(place -> place.refused(later -> later.isLatestOpen() && !later.isQueued()));
    }

    private Append opening(long now) {
        if (opening.isEmpty() || opening.get().deadlineNanos() - now <= 0) {
            Append open = new Append(
                    EntryKind.SESSION_OPEN,
                    BatchSequencer.sessionOpenPayload(settings.sessionTtlMillis()),
                    WriteConcern.MAJORITY,
                    now + OPENING_NANOS);
            open.encode(life, 0, WriterId.NONE, 0, 0);
            opening = Optional.of(open);
            session = Session.OPENING;
        }
        return opening.get();
    }

    /** The session is open: its id is the LSN of the record that opened it. */
    void opened(UUID openedIn, Lsn lsn) {
        if (session == Session.OPEN || !openedIn.equals(life)) {
            return;
        }
        session = Session.OPEN;
        sessionNumber++;
        writer = new WriterId(lsn.value());
        ring.clear();
        opening = Optional.empty();
        openingRejection = Optional.empty();
    }

    /** Starts on a replica of a multi-master shard. Attempts that are open at the previous replica wait for its answer. */
    void restartWithoutSession() {
        expired(sessionNumber);
        session = Session.OPEN;
        sessionNumber++;
        writer = WriterId.NONE;
    }

    /** What was begun in another life of the shard ended with that one. */
    void livesIn(UUID present) {
        if (present.equals(life)) {
            return;
        }
        life = present;
        closing = Optional.empty();
        expired(sessionNumber);
        opening = Optional.empty();
        if (session == Session.OPENING) {
            session = Session.NONE;
        }
    }

    /** The record that opens the session was refused for good. */
    void openingFailed() {
        session = Session.NONE;
        opening = Optional.empty();
    }

    void openingRejected(Rejected rejection) {
        openingRejection = Optional.of(rejection);
    }

    /** Why there is no session yet; empty if none was refused. */
    Optional<Rejected> openingRejection() {
        return openingRejection;
    }

    private boolean isInSession(Append append) {
        return session == Session.OPEN && append.session() == sessionNumber;
    }

    /** A session was said to have expired. What certainly is not in the log moves on to the next one. */
    void expired(long number) {
        if (session != Session.OPEN || number != sessionNumber) {
            return;
        }
        session = Session.NONE;
        again.forEach(append -> append.setQueued(false));
        again.clear();
        List<Append> unanswered = new ArrayList<>();
        ring.forEach(unanswered::add);
        ring.clear();
        unanswered.forEach(this::settle);
    }

    /** Decides where an unanswered append stands after an attempt, or its session, ended. */
    void settle(Append append) {
        if (!append.isRepeatable() && !append.hasOpenAttempt() && append.mayBeLogged()) {
            end.accept(
                    append,
                    new Indeterminate(
                            "the connection to the replica was lost before it answered, and a multi-master shard"
                                    + " would apply a repeated write twice"));
        } else if (isInSession(append)) {
            if (!append.isLatestOpen()) {
                sendAgain(append);
            }
        } else if (append.hasOpenAttempt()) {
            orphans.add(append);
        } else if (append.mayBeLogged() || append.kind() != EntryKind.USER) {
            end.accept(
                    append,
                    new Indeterminate(
                            "its writer session expired, or the shard was recreated, and an attempt may have reached the log"));
        } else {
            orphans.remove(append);
            append.leaveSession();
            enqueue(append, returned);
        }
    }

    private void sendAgain(Append append) {
        enqueue(append, again);
    }

    private static void enqueue(Append append, Queue<Append> queue) {
        if (!append.isQueued()) {
            append.setQueued(true);
            queue.add(append);
        }
    }

    /** Sends everything of the session again, except where an attempt is open at the address already. */
    void sendAllAgain(String address) {
        byKey.awaitNoAnswers();
        ring.forEach(append -> {
            if (!append.isOpenAt(address)) {
                sendAgain(append);
            }
        });
        if (opening.isPresent() && !opening.get().isOpenAt(address)) {
            // A second opening is harmless: the session that nobody uses expires.
            opening = Optional.empty();
        }
    }

    /** An append is over. */
    void ended(Append append) {
        append.place().ifPresent(place -> {
            if (!append.isRepeatable() && !(append.outcome() instanceof Rejected)) {
                place.overtake();
            }
            place.remove();
        });
        if (isInSession(append)) {
            ring.answered(append.sequence());
        } else {
            orphans.remove(append);
        }
    }

    /** Visits all appends, in no particular order, and drops those that are done then. */
    void forEach(Consumer<Append> visitor) {
        ring.forEach(visitor);
        List.copyOf(orphans).forEach(visitor);
        returned.forEach(visitor);
        fresh.forEach(visitor);
        // Those to be sent again were visited in the ring.
        fresh.removeIf(Append::isDone);
        returned.removeIf(Append::isDone);
        again.removeIf(Append::isDone);
    }

    /** Gives an idle session back. The next append opens another one. */
    void release(long now) {
        closing = endSession(now);
    }

    /** The record that ends the session; empty if there is none. */
    Optional<Append> closeSession(String address, long now) {
        Optional<Append> close = endSession(now);
        close.ifPresent(append -> append.attemptBegins(address));
        return close;
    }

    private Optional<Append> endSession(long now) {
        if (!hasSession()) {
            return Optional.empty();
        }
        Append close = new Append(EntryKind.SESSION_CLOSE, Bytes.EMPTY, WriteConcern.MAJORITY, now + CLOSING_NANOS);
        close.encode(life, sessionNumber, writer, ring.next(), ring.lowWater());
        session = Session.NONE;
        return Optional.of(close);
    }
}
