package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.SlotBacklog;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs a {@link KvMirror} on its slot, and sees to it that the slot feeds one target and that no gap goes unreported.
 *
 * <p>The first run stores the slot's position in the target, and then marks the slot as used. From then on, only a target that has a
 * position of its own may read the slot. A gap is recorded as a possible loss in the target's cluster. Blocking; not thread-safe.
 *
 * <p>API: internal.
 */
public final class Mirror {
    private final KvSource from;
    private final KvSource to;
    private final MirrorSlot slot;
    private final Consumer<String> warnings;
    private final KvMirror mirror;
    private final Subscription subscription;

    /**
     * @param to the target, with an admin of its own cluster
     * @throws IllegalStateException if the slot or the position belongs to another mirror, or there is a gap; the message names the way on
     */
    public Mirror(KvSource from, KvSource to, MirrorSlot slot, KvFilter filter, Consumer<String> warnings) {
        this.from = from;
        this.to = to;
        this.slot = slot;
        this.warnings = warnings;
        // The slot is read first, because a second process of this mirror moves it after the position.
        SlotInfo state = slot.find(from.cluster())
                .orElseThrow(() -> new IllegalStateException("shard " + slot.shard() + " has no slot " + slot.name()));
        Optional<KvEntry> stored = to.keys().get(positionKey());
        try {
            stored.ifPresent(position -> requireThisSource(position, state));
            this.mirror = new KvMirror(from, to.keys(), slot.name(), filter, warnings);
            if (stored.isPresent()) {
                resume(stored.get(), state);
            } else {
                begin(state);
            }
        } catch (IllegalStateException refusal) {
            slot.dropIfUnneeded(from.cluster());
            throw refusal instanceof MirrorGapException gap ? reported(gap) : refusal;
        }
        this.subscription = new Subscription(from.cluster(), slot.shard(), slot.name(), entry -> true, mirror);
        SameShard.require(from.cluster(), from.shard());
    }

    /**
     * As {@link Subscription#deliver}.
     *
     * @throws IllegalStateException if the source has lost entries that the target has
     */
    public boolean deliver() {
        try {
            boolean any = subscription.deliver();
            if (!any) {
                mirror.requireSameHistory(); // A source that went back is silent until it has reached the position
                // again.
            }
            return any;
        } catch (MirrorGapException gap) {
            throw reported(gap);
        }
    }

    /** Returns the last entry that was delivered. */
    public Lsn delivered() {
        return subscription.delivered();
    }

    /** Returns the target's synchronous standbys that lacked this mirror's last write. */
    public Set<String> missing() {
        return mirror.missing();
    }

    private Bytes positionKey() {
        return Bytes.utf8(KvMirror.POSITIONS + slot.name());
    }

    private ShardId target() {
        return to.shard().shard();
    }

    private void requireThisSource(KvEntry stored, SlotInfo state) {
        Optional<MirrorPosition> position = MirrorPosition.decode(stored.value());
        if (position.filter(it -> it.source().equals(from.shard().groupId())).isPresent()) {
            return;
        }
        boolean hasSlot = !slot.isNew() && state.isActive();
        if (!hasSlot && position.filter(this::wasLeftBehind).isPresent()) {
            throw gap(position.get().lsn(), "its slot ended in a promotion or a recovery");
        }
        String fact = "the mirror named " + slot.name() + " into shard " + target()
                + " follows another shard, such as the one that shard " + slot.shard()
                + " was split, restored or promoted from. ";
        throw new IllegalStateException(fact
                + (hasSlot
                        ? "After a split, first run the mirror on the old shard until it ends. This shard has kept its"
                                + " changes after entry " + state.confirmed() + ". " + stepsToOwnSlot(state.confirmed())
                        : "To mirror this shard, choose another --name, and then copy its present keys"));
    }

    /** Returns true if this source has taken the place of the position's, and the two differ in more than the target has. */
    private boolean wasLeftBehind(MirrorPosition position) {
        List<LogLife> since = timelines(from)
                .dropWhile(timeline -> !timeline.group().equals(position.source()))
                .skip(1)
                .toList();
        if (since.isEmpty() || since.stream().anyMatch(LogLife::besides)) {
            return false; // A restored copy may be a drill, which says nothing about the original.
        }
        Lsn end = new Lsn(from.cluster().typed().leader(slot.shard()).appliedLsn());
        return position.lsn().compareTo(since.get(0).after()) > 0 || mayHaveWrites(position.lsn(), end);
    }

    private boolean mayHaveWrites(Lsn after, Lsn upTo) {
        return SlotBacklog.mayHaveWrites(NodeModules.calls(from.cluster()), slot.shard(), after, upTo);
    }

    private static Stream<LogLife> timelines(KvSource side) {
        return side.cluster().typed().leader(side.shard().shard()).history().map(LogHistory::decode).stream()
                .flatMap(history -> history.lives().stream());
    }

    private void begin(SlotInfo state) {
        if (!state.isActive()) {
            throw new IllegalStateException("slot " + slot.name() + " is " + state.condition());
        }
        if (slot.isUsed(from.cluster())) {
            throw new IllegalStateException("slot " + slot.name() + " of shard " + slot.shard()
                    + " belongs to another reader, or to an earlier shard " + target()
                    + ", so this target lacks the changes up to entry " + state.confirmed() + ". "
                    + stepsToOwnSlot(state.confirmed()));
        }
        mirror.skipTo(new Lsn(state.confirmed()));
        slot.claim(from.cluster(), new Lsn(state.confirmed()));
    }

    private void resume(KvEntry stored, SlotInfo state) {
        Lsn position = mirror.position();
        Lsn confirmed = new Lsn(state.confirmed());
        if (state.condition().equals("invalidated")) {
            throw gap(position, "its slot is invalidated");
        }
        boolean isBehindSlot = position.compareTo(confirmed) < 0;
        if (isBehindSlot && mayHaveWrites(position, confirmed)) {
            throw gap(
                    position,
                    slot.isNew()
                            ? "its slot was dropped"
                            : "its slot has released those up to " + confirmed
                                    + ", as when the target was restored or another reader used the slot");
        }
        if (cameWithRestore(stored) && !slot.isNew()) {
            throw new IllegalStateException("shard " + target() + " is a restored copy, and slot " + slot.name()
                    + " of shard " + slot.shard() + " belongs to its original. "
                    + stepsToOwnSlot(Math.max(position.value(), state.confirmed())));
        }
        if (state.isActive() && (isBehindSlot || slot.isNew())) {
            mirror.skipTo(isBehindSlot ? confirmed : position);
            slot.claim(from.cluster(), confirmed);
        }
    }

    private boolean cameWithRestore(KvEntry stored) {
        long written = to.withLsns(List.of(stored)).get(stored.key()).version();
        return timelines(to)
                .anyMatch(timeline -> timeline.besides() && timeline.after().value() >= written);
    }

    private String stepsToOwnSlot(long after) {
        return "To go on from there, run 'quorate slots create " + slot.shard() + " NAME --from " + (after + 1)
                + "', and start the mirror with that --name. Drop slot " + slot.name() + " if nothing else reads it";
    }

    private MirrorGapException gap(Lsn position, String cause) {
        return new MirrorGapException("the mirror named " + slot.name() + " lacks changes of shard " + slot.shard()
                + " after entry " + position + ", because " + cause);
    }

    /** The error ends with its process, so the target's cluster is told as well. */
    private IllegalStateException reported(MirrorGapException gap) {
        String message = gap.getMessage() + ". Compare the two shards, start the mirror with another --name, copy the"
                + " keys that differ, and drop slot " + slot.name() + " if nothing else reads it";
        try {
            String event = slot.name() + " "
                    + to.keys().get(positionKey()).map(KvEntry::version).orElse(0L);
            PossibleLoss loss = LossOps.ofMirror(to.shard(), event, message, System.currentTimeMillis());
            NodeModules.calls(to.cluster()).onMetadata(LossOps.RECORD, loss);
        } catch (AdminException e) {
            warnings.accept("'quorate status' does not show the gap until the mirror is run again: " + e.getMessage());
        }
        return new IllegalStateException(message, gap);
    }
}
