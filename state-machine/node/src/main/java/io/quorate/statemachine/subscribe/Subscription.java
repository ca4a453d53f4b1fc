package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ops.PlainPuts;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads a shard's log from a replication slot on, for one {@link Subscriber}. It leaves out entries that had no effect: those that were
 * skipped or refused, and those whose conditions did not hold (see {@link io.quorate.statemachine.app.Application#tookEffect}). If an
 * earlier build applied an entry, its outcome is not known, and it is delivered unless it was skipped. {@link #withOutcomes} delivers
 * all entries instead, and only it keeps the time to live of a {@code kv} put. Blocking; not thread-safe.
 */
@Stable
public final class Subscription {
    private static final Duration WAIT = Duration.ofSeconds(1);

    private final ClusterAdmin publisher;
    private final ShardId shard;
    private final ShardDescriptor descriptor;
    private final String slot;
    private final AuditSubscriber subscriber;
    private final Optional<KvMirror> mirror;
    private final LogFollower<AuditedEntry> follower;

    /**
     * Begins where the subscriber is, or else where the slot is.
     *
     * @param slot of the shard; it is there already
     * @param filter entries that the subscriber wants
     * @throws IllegalStateException if the subscriber has less than the slot confirmed, or the slot is gone or paused: says so
     */
    public Subscription(
            ClusterAdmin publisher, ShardId shard, String slot, Predicate<LogEntry> filter, Subscriber subscriber) {
        this(
                publisher,
                shard,
                slot,
                new Effective(
                        filter, subscriber, publisher.find(shard).application().equals(KvApplication.NAME)));
    }

    /**
     * Subscribes to all entries of the application, each with its outcome. Positions and errors are those of the constructor.
     *
     * @param slot an existing slot of the shard
     */
    public static Subscription withOutcomes(
            ClusterAdmin publisher, ShardId shard, String slot, AuditSubscriber subscriber) {
        return new Subscription(publisher, shard, slot, subscriber);
    }

    /** Passes on the wanted entries, except those that are known to have had no effect. */
    record Effective(Predicate<LogEntry> filter, Subscriber subscriber, boolean isKv) implements AuditSubscriber {
        /** An outcome is unknown only below feature level 9, where every replica refuses a time to live. */
        private static Optional<LogEntry> plain(AuditedEntry audited) {
            Optional<LogEntry> plain = audited.entry().map(PlainPuts::of);
            return audited.outcome() == AuditedEntry.Outcome.UNKNOWN && !plain.equals(audited.entry())
                    ? Optional.empty()
                    : plain;
        }

        @Override
        public Lsn position() {
            return subscriber.position();
        }

        @Override
        public void take(List<AuditedEntry> entries, Lsn upTo) {
            subscriber.take(
                    entries.stream()
                            .filter(each -> each.outcome() != AuditedEntry.Outcome.NO_EFFECT)
                            .flatMap(each -> (isKv ? plain(each) : each.entry()).stream())
                            .filter(filter)
                            .toList(),
                    upTo);
        }
    }

    private Subscription(ClusterAdmin publisher, ShardId shard, String slot, AuditSubscriber subscriber) {
        this.publisher = publisher;
        this.shard = shard;
        this.descriptor = publisher.find(shard);
        this.slot = slot;
        this.subscriber = subscriber;
        this.mirror = subscriber instanceof Effective effective && effective.subscriber() instanceof KvMirror found
                ? Optional.of(found)
                : Optional.empty();
        mirror.ifPresent(it -> it.claim(slot, ((Effective) subscriber).filter()));
        try {
            this.follower = new LogFollower<>(publisher, descriptor, Optional.of(slot), this::read);
        } catch (UnusableSlotException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        long confirmed = follower.confirmed().value();
        long had = subscriber.position().value();
        if (had > 0 && had < confirmed) {
            throw new IllegalStateException("the subscriber has entries up to " + had + ", and slot " + slot
                    + " has released those up to " + confirmed + ": start again with a copy of the state");
        }
        long end = publisher.typed().leader(shard).appliedLsn();
        if (had > end) {
            throw new IllegalStateException("the subscriber has entries up to " + had + ", and shard " + shard
                    + " ends with " + end + ": it is another one of that name");
        }
        if (had > 0) {
            follower.resumeAfter(new Lsn(had));
        }
    }

    private LogSource.Page<AuditedEntry> read(Lsn position) {
        Lsn from = position.next();
        LogSlice slice = publisher.tail(shard, from, WAIT);
        SameShard.require(publisher, descriptor);
        if (slice.next().compareTo(from) <= 0) {
            return new LogSource.Page<>(List.of(), position);
        }
        Lsn upTo = new Lsn(slice.next().value() - 1);
        return new LogSource.Page<>(
                AuditedEntry.join(slice.entries(), publisher.outcomes(shard, slot, from, upTo)), upTo);
    }

    /**
     * Delivers what comes next; waits for about a second where nothing does.
     *
     * @return whether there was anything, wanted or not
     * @throws io.quorate.statemachine.service.AdminException {@code UNKNOWN_SHARD} if the shard was removed; {@code REFUSED} if
     *     the slot is paused, invalidated or dropped. Nothing was delivered then, and the call may be repeated once the slot is resumed.
     *     It is also {@code REFUSED} after the last entry of a shard that was split, or whose place a standby has taken
     */
    public boolean deliver() {
        boolean any = follower.deliver((entries, upTo) -> {
            if (upTo.equals(delivered())) {
                // A source that went back is silent until it has reached the position again.
                mirror.ifPresent(KvMirror::requireSameHistory);
            } else {
                subscriber.take(entries, upTo);
            }
            return upTo;
        });
        if (!any
                && isReplaced()
                && publisher.typed().leader(shard).appliedLsn() <= delivered().value()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "shard " + shard + " was split or replaced by its standby, and ends with entry " + delivered()
                            + ", which was delivered; go on with its successors");
        }
        if (follower.isConfirmationDue(!any)) {
            confirm();
        }
        return any;
    }

    private boolean isReplaced() {
        return publisher.typed().leader(shard).fork().isPresent();
    }

    private void confirm() {
        Lsn stored = subscriber.position();
        Lsn upTo = stored.value() > 0 ? stored : delivered();
        if (mirror.isPresent() && upTo.compareTo(follower.confirmed()) > 0) {
            upTo = mirror.get().securePosition();
        }
        try {
            follower.confirm(upTo);
        } catch (AdminException e) {
            // Such a shard takes no confirmation, which must not keep its last entries from the subscriber.
            if (e.kind() != AdminError.REFUSED || !isReplaced()) {
                throw e;
            }
        }
    }

    /** The last entry that was delivered. */
    public Lsn delivered() {
        return follower.position();
    }
}
