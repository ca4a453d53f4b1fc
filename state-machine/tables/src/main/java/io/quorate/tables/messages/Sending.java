package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.wire.Counts.Load;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Limits;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.TraceParent;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Adds the messages of one run of a handler to the queue, within its bounds. Each request has a bound of its own, so one that floods the
 * queue stops no other. The rules decide which commands are refused, so they are part of every apply function and must not change.
 */
public final class Sending {
    private static final long MAX_MESSAGES_OF_COMMAND = 1_000_000;
    private static final long MAX_BYTES_OF_COMMAND = 2 * Load.MAX_BYTES;

    /** Why a message finds no room. */
    public enum Shortage {
        /** Its receiver takes no messages. */
        STALLED,
        /** The sending request has too many pending ones. */
        FULL,
        /** Waiting would not help, so a message that wants to send it is refused. */
        HOPELESS,
        /** The command sends more than any queue takes. */
        EXCESS
    }

    /** A refusal to send. */
    public record Objection(Shortage shortage, String reason) {}

    private final LogEntry entry;
    private final String sender;
    private final boolean ofMessage;
    private final LongSupplier revision;
    private final StateTransaction transaction;
    private Optional<Load> loadBefore = Optional.empty();
    private Optional<QueueHead> head = Optional.empty();
    private Optional<Limits> limits = Optional.empty();
    private int messages;
    private long bytes;

    /** @param sender the name of the request whose handler runs */
    public Sending(
            LogEntry entry, String sender, boolean ofMessage, LongSupplier revision, StateTransaction transaction) {
        this.entry = entry;
        this.sender = sender;
        this.ofMessage = ofMessage;
        this.revision = revision;
        this.transaction = transaction;
    }

    /** Stores a message, unless it finds no room. */
    public Optional<Objection> send(String name, Bytes request, Optional<TraceParent> trace) {
        if (loadBefore.isEmpty()) {
            head = QueueHead.of(transaction);
            loadBefore = Optional.of(head.map(queue -> queue.loadOf(sender)).orElse(new Load(sender, 0, 0)));
        }
        Optional<Objection> objection = head.flatMap(queue -> MessageQueue.isCounting(transaction)
                ? objection(queue, name, request)
                : objectionAtLevel12(queue, request));
        if (objection.isEmpty()) {
            Id id = new Id(revision.getAsLong(), messages++);
            bytes += request.length();
            head = Optional.of(MessageQueue.append(entry, transaction, head, sender, id, request, trace));
            if (!MessageQueue.isCounting(transaction)) { // The digest of a long entry counts each write.
                MessageQueue.store(transaction, head.get());
            }
        }
        return objection;
    }

    /** Stores the queue's head once, after the handler has returned. */
    public void finish() {
        if (messages > 0 && MessageQueue.isCounting(transaction)) {
            MessageQueue.store(transaction, head.orElseThrow());
        }
    }

    private Limits limits() {
        limits = limits.or(() -> Optional.of(MessageQueue.limits(transaction)));
        return limits.orElseThrow();
    }

    private Optional<Objection> objectionAtLevel12(QueueHead queue, Bytes request) {
        return isStalled(queue, request) || !ofMessage && queue.total().reaches(2)
                ? Optional.of(new Objection(
                        Shortage.STALLED, "the shard has too many undelivered messages; see 'quorate status'"))
                : Optional.empty();
    }

    private Optional<Objection> objection(QueueHead queue, String name, Bytes request) {
        if (messages >= MAX_MESSAGES_OF_COMMAND || bytes + request.length() > MAX_BYTES_OF_COMMAND) {
            return Optional.of(new Objection(
                    Shortage.EXCESS,
                    sender + " sends more than " + MAX_MESSAGES_OF_COMMAND + " messages or "
                            + (MAX_BYTES_OF_COMMAND >> 20) + " MiB; send them in parts, for example from a timer"));
        } else if (queue.blocked() && isBlocked(name, request)) {
            return Optional.of(new Objection(
                    Shortage.HOPELESS,
                    "the receiver keeps too many refused " + name + " messages; see 'quorate tables refused'"));
        } else if (isStalled(queue, request)) {
            return Optional.of(new Objection(
                    Shortage.STALLED, "the shard has too many undelivered messages; see 'quorate status'"));
        }
        // A message that causes only one more does not add to the route's backlog, so it has more room.
        if (!loadBefore.orElseThrow().reaches(ofMessage && messages == 0 ? 3 : 2)) {
            return Optional.empty();
        }
        boolean stalls = !limits().stalled().isEmpty();
        return Optional.of(new Objection(
                stalls ? Shortage.STALLED : queue.overflowing() ? Shortage.HOPELESS : Shortage.FULL,
                sender + " has sent too many messages that are not delivered yet; see 'quorate status'"));
    }

    private boolean isBlocked(String name, Bytes request) {
        return limits().blocked().stream()
                .anyMatch(blocked -> blocked.request().equals(name) && goesTo(blocked.keys(), request));
    }

    private boolean isStalled(QueueHead queue, Bytes request) {
        return queue.total().reaches(1) && limits().stalled().stream().anyMatch(keys -> goesTo(keys, request));
    }

    private static boolean goesTo(Bytes keys, Bytes request) {
        return MessageSender.decodeKeys(keys).test(RoutingKeys.ofRequest(request));
    }
}
