package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Follows a shard's log for one reader. It keeps the position, repeats a read through an outage, and confirms to the slot what the reader
 * has taken. The position moves only after the reader has returned, so a failure never skips an entry. Blocking; not thread-safe.
 */
public final class LogFollower<E> {
    private static final Duration CONFIRM_PERIOD = Duration.ofSeconds(1);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    /** The shortest time from one read to the next while the log is idle. */
    private static final Duration POLL_PERIOD = Duration.ofMillis(100);

    /** So many entries that no reader sees, such as those of sessions, are confirmed too, so that the log can be deleted. */
    private static final int MAX_UNCONFIRMED = 1_000;

    /** These end a single command, but a follower meets them while its cluster restarts. */
    private static final Set<AdminError> RESTARTING =
            Set.of(AdminError.NO_NODE, AdminError.NO_CLUSTER, AdminError.WRONG_SETTINGS);

    /** Takes the pages of a log in order, including empty ones. */
    public interface Reader<E> {
        /** Returns the position up to which it has taken the page. */
        Lsn take(List<E> entries, Lsn end);

        default boolean isDone() {
            return false;
        }
    }

    /** Hears of the failures that {@link #follow} outlasts. */
    public interface Observer {
        void readFailed(Lsn position, RuntimeException failure);

        void readSucceeded(Lsn position);

        void confirmationFailed(RuntimeException failure);
    }

    private final ClusterAdmin admin;
    private final ShardDescriptor shard;
    private final Optional<String> slot;
    private final LogSource<E> source;
    private Lsn position;
    private Lsn confirmed;

    /** The last position that is worth a confirmation. A confirmation is an entry too, and must not cause the next one. */
    private Lsn news = Lsn.ZERO;

    private long confirmationNanos = System.nanoTime();

    /**
     * Begins after what the slot has confirmed, or at the start of the log without one. The caller closes the source.
     *
     * @throws UnusableSlotException if the slot does not exist, or is not active
     */
    public LogFollower(ClusterAdmin admin, ShardDescriptor shard, Optional<String> slot, LogSource<E> source) {
        this.admin = admin;
        this.shard = shard;
        this.slot = slot;
        this.source = source;
        this.confirmed = slot.map(this::positionOf).orElse(Lsn.ZERO);
        this.position = confirmed;
    }

    private Lsn positionOf(String name) {
        SlotInfo found = admin.typed().slots(shard.shard()).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new UnusableSlotException("shard " + shard.shard() + " has no slot " + name, false));
        if (!found.isActive()) {
            throw new UnusableSlotException("slot " + name + " is " + found.condition(), true);
        }
        return new Lsn(found.confirmed());
    }

    /** Returns how far the reader has taken the log. */
    public Lsn position() {
        return position;
    }

    Lsn confirmed() {
        return confirmed;
    }

    /** Continues after another position, which is no reason for a confirmation. */
    public void moveTo(Lsn other) {
        position = other;
        confirmed = other.compareTo(confirmed) > 0 ? other : confirmed;
    }

    /** Continues after a position that the reader has stored, and that the slot may not know yet. */
    void resumeAfter(Lsn stored) {
        position = stored;
        news = stored;
    }

    /** Reads once, and confirms nothing. Returns false at the end of the log. */
    boolean deliver(Reader<E> reader) {
        return hand(source.after(position), reader);
    }

    private boolean hand(LogSource.Page<E> page, Reader<E> reader) {
        boolean any = !page.end().equals(position);
        position = reader.take(page.entries(), page.end());
        news = page.entries().isEmpty() ? news : position;
        return any;
    }

    /**
     * Delivers up to the end of the log. Any failure ends it.
     *
     * @param confirms false if the entries are not safe when the reader returns, and the caller will {@link #confirmAll} later
     */
    public void catchUp(Reader<E> reader, boolean confirms) {
        boolean idle = false;
        while (!idle) {
            idle = !deliver(reader);
            if (confirms && isConfirmationDue(idle)) {
                confirmAll();
            }
        }
    }

    /** Delivers and confirms until the reader is done, and waits for the end of every outage. */
    public void follow(Reader<E> reader, Observer observer) {
        while (!reader.isDone()) {
            long began = System.nanoTime();
            boolean idle = !hand(await(observer), reader);
            if (!reader.isDone() && isConfirmationDue(idle)) {
                tryToConfirm(observer);
            }
            if (idle) {
                Attempts.rest(POLL_PERIOD.minusNanos(System.nanoTime() - began), "the next entry");
            }
        }
        confirmAll();
    }

    private LogSource.Page<E> await(Observer observer) {
        while (true) {
            LogSource.Page<E> page;
            try {
                page = source.after(position);
            } catch (AdminException | ReadUnavailableException e) {
                observer.readFailed(position, requireOutage(e));
                Attempts.rest(RETRY_PAUSE, "shard " + shard.shard());
                continue;
            }
            observer.readSucceeded(position);
            return page;
        }
    }

    private void tryToConfirm(Observer observer) {
        try {
            confirm(position);
        } catch (AdminException e) {
            observer.confirmationFailed(requireOutage(e));
        }
    }

    /** A client's read cannot tell whether its failure will last, so its source asks the cluster before the next one. */
    private static RuntimeException requireOutage(RuntimeException failure) {
        if (failure instanceof AdminException named && !Attempts.mayPass(named) && !RESTARTING.contains(named.kind())) {
            throw failure;
        }
        return failure;
    }

    /** Returns true at the end of the log, and otherwise once a second. */
    boolean isConfirmationDue(boolean idle) {
        return idle || System.nanoTime() - confirmationNanos >= CONFIRM_PERIOD.toNanos();
    }

    /**
     * Confirms all that the reader has taken.
     *
     * @throws AdminException {@code INDETERMINATE} in an outage, if the slot may have moved
     */
    public void confirmAll() {
        try {
            confirm(position);
        } catch (AdminException e) {
            throw Attempts.mayPass(e) && admin.mayHaveChanged()
                    ? new AdminException(AdminError.INDETERMINATE, e.getMessage(), e)
                    : e;
        }
    }

    /** Confirms a position if there is a slot, and if that releases enough. */
    void confirm(Lsn upTo) {
        boolean hasNews = Math.min(upTo.value(), news.value()) > confirmed.value();
        if (slot.isPresent() && (hasNews || upTo.value() - confirmed.value() >= MAX_UNCONFIRMED)) {
            try {
                SameShard.require(admin, shard);
                admin.typed()
                        .changeSlot(shard.shard(), new SlotCommand(SlotCommand.Operation.CONFIRM, slot.get(), upTo, 0));
                confirmed = upTo;
            } finally {
                confirmationNanos = System.nanoTime();
            }
        }
    }
}
