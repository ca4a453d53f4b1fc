package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.SlotBacklog;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sees to it that a mirror's slot feeds one target through one filter, and that no gap goes unreported.
 *
 * <p>The first run stores the slot's position in the target, and then marks the slot as used. From then on, only a target that has a
 * position of its own may read the slot. Each refusal is an {@link IllegalStateException} that names the way on. Blocking.
 *
 * @param to empty if the mirror has no admin of the target's cluster. The source's cluster then reports its gaps
 */
record MirrorChecks(KvSource from, Optional<KvSource> to, MirrorSlot slot, Consumer<String> warnings) {

    MirrorChecks onSlot(String name) {
        return name.equals(slot.name())
                ? this
                : new MirrorChecks(from, to, new MirrorSlot(slot.shard(), name, false), warnings);
    }

    private String target() {
        return to.map(side -> "shard " + side.shard().shard()).orElse("its target");
    }

    MirrorPosition requireThisSource(Bytes stored) {
        Optional<MirrorPosition> position = MirrorPosition.decode(stored);
        if (position.filter(it -> it.source().equals(from.shard().groupId())).isPresent()) {
            return position.get();
        }
        Optional<Long> kept = slot.find(from.cluster())
                .filter(state -> !slot.isNew() && state.isActive())
                .map(SlotInfo::confirmed);
        position.filter(any -> kept.isEmpty()).ifPresent(this::requireNothingLeftBehind);
        throw new IllegalStateException("the mirror named " + slot.name() + " into " + target()
                + " follows another shard, such as the one that shard " + slot.shard()
                + " was split, restored or promoted from. "
                + kept.map(after ->
                                "After a split, first run the mirror on the old shard until it ends. This shard has kept its"
                                        + " changes after entry " + after + ". " + stepsToOwnSlot(after))
                        .orElse("To mirror this shard, choose another --name"));
    }

    /** Reports a gap if this source comes from the position's, and the two differ in more than the target has. */
    private void requireNothingLeftBehind(MirrorPosition position) {
        ReplicaStatus leader = from.cluster().typed().leader(slot.shard());
        List<LogLife> since = timelines(leader).stream()
                .dropWhile(timeline -> !timeline.group().equals(position.source()))
                .skip(1)
                .toList();
        if (since.isEmpty()
                || position.lsn().compareTo(since.get(0).after()) <= 0
                        && !mayHaveWrites(position.lsn(), new Lsn(leader.appliedLsn()))) {
            return;
        }
        if (since.stream().noneMatch(LogLife::besides)) {
            throw gap(position, "its slot ended in a promotion or a recovery");
        }
        // A restored copy may be a drill, which must not degrade the target's cluster.
        throw reported(
                from,
                position,
                "shard " + slot.shard() + " is a restored copy, and the mirror named " + slot.name()
                        + " has copied its original into " + target() + " up to entry " + position.lsn()
                        + ", so each may have writes that the other lacks");
    }

    private boolean mayHaveWrites(Lsn after, Lsn upTo) {
        return SlotBacklog.mayHaveWrites(NodeModules.calls(from.cluster()), slot.shard(), after, upTo);
    }

    private static List<LogLife> timelines(ReplicaStatus replica) {
        return replica.history().map(LogHistory::decode).map(LogHistory::lives).orElse(List.of());
    }

    /** Fails if the source went back to an earlier state. Its new entries would otherwise be skipped up to the position. */
    void requireSameHistory(MirrorPosition position) {
        if (position.last().filter(from::hasLost).isPresent()) {
            throw reported(
                    to.orElse(from),
                    position,
                    "shard " + slot.shard() + " no longer has its entry "
                            + position.last().orElseThrow().lsn()
                            + ", which was mirrored, as after its disks were restored from an image."
                            + " The target may be the last copy of those writes, and lacks the later ones");
        }
    }

    /** Checks that a target without a position may take the slot. */
    void requireUnused(SlotInfo state) {
        if (state.isActive() && slot.isUsed(from.cluster())) {
            throw new IllegalStateException("slot " + slot.name() + " of shard " + slot.shard()
                    + " belongs to another reader, or to an earlier shard in place of " + target()
                    + ", so this target lacks the changes up to entry " + state.confirmed() + ". "
                    + stepsToOwnSlot(state.confirmed()));
        }
    }

    /** Checks that a target may go on from its position. */
    void requireOwn(SlotInfo state, KvEntry stored, KvFilter filter) {
        MirrorPosition position = requireThisSource(stored.value());
        Lsn confirmed = new Lsn(state.confirmed());
        if (state.condition().equals("invalidated")) {
            throw gap(position, "its slot is invalidated");
        }
        if (mayHaveWrites(position.lsn(), confirmed)) {
            throw gap(
                    position,
                    slot.isNew()
                            ? "its slot was dropped"
                            : "its slot has released those up to " + confirmed
                                    + ", as when the target was restored or another reader used the slot");
        }
        long reached = Math.max(position.lsn().value(), state.confirmed());
        Optional<String> rival = to.filter(any -> !slot.isNew()).flatMap(side -> rivalOf(side, stored));
        if (rival.isPresent()) {
            throw new IllegalStateException(target() + " must not take slot " + slot.name() + " of shard "
                    + slot.shard() + ", because " + rival.get() + ". " + stepsToOwnSlot(reached));
        }
        position.filter()
                .filter(before -> !before.equals(filter))
                .ifPresent(before -> checkChange(before, filter, reached));
    }

    /** A filter may grow or shrink. Any other is that of a second mirror, and each would release what the other still needs. */
    private void checkChange(KvFilter before, KvFilter now, long reached) {
        String fact =
                "the mirror named " + slot.name() + " has run with " + before.describe() + " up to entry " + reached;
        if (now.includes(before)) {
            warnings.accept(fact + "; it copies the keys that it has left out, but not their earlier removals");
        } else if (before.includes(now)) {
            warnings.accept(fact + "; from there on, it drops all changes but those with " + now.describe());
        } else {
            throw new IllegalStateException(
                    fact + ", so " + now.describe() + " need a slot of their own. " + stepsToOwnSlot(reached));
        }
    }

    /** Names another shard that may have the same position, if the target has only inherited it. */
    private static Optional<String> rivalOf(KvSource target, KvEntry stored) {
        long written = target.withLsns(List.of(stored)).get(stored.key()).version();
        List<LogLife> own =
                timelines(target.cluster().typed().leader(target.shard().shard()));
        List<LogLife> later = own.stream()
                .filter(timeline -> timeline.after().value() >= written)
                .toList();
        if (later.isEmpty()) {
            return Optional.empty();
        }
        if (later.stream().anyMatch(LogLife::besides)) {
            return Optional.of("it is a restored copy, and the slot belongs to its original");
        }
        return target.cluster().typed().status().stream()
                .flatMap(node -> node.shards().stream())
                .filter(other -> branchAfter(own, timelines(other), written))
                .findFirst()
                .map(other -> "shard " + other.shard() + " has inherited the same position, as in a split");
    }

    /** Returns whether two logs share an entry, and were promoted separately after it. */
    private static boolean branchAfter(List<LogLife> own, List<LogLife> other, long lsn) {
        for (int i = 0; i < Math.min(own.size(), other.size()); i++) {
            if (!own.get(i).equals(other.get(i))) {
                return Stream.of(own.get(i), other.get(i))
                        .allMatch(timeline ->
                                !timeline.besides() && timeline.after().value() >= lsn);
            }
        }
        return false;
    }

    private String stepsToOwnSlot(long after) {
        return "To go on from there, run 'quorate slots create " + slot.shard() + " NAME --from " + (after + 1)
                + "', and start the mirror with that --name. Drop slot " + slot.name() + " if nothing else reads it";
    }

    private IllegalStateException gap(MirrorPosition position, String cause) {
        return reported(
                to.orElse(from),
                position,
                "the mirror named " + slot.name() + " lacks changes of shard " + slot.shard() + " after entry "
                        + position.lsn() + ", because " + cause);
    }

    /** The error ends with its process, so a cluster is told as well. */
    private IllegalStateException reported(KvSource side, MirrorPosition position, String gap) {
        String message = gap + ". Compare the two shards, settle the keys that differ, start the mirror"
                + " with another --name, and drop slot " + slot.name() + " if nothing else reads it";
        try {
            String event = slot.name() + " " + position.source() + " " + position.lsn();
            PossibleLoss loss = LossOps.ofMirror(side.shard(), event, message, System.currentTimeMillis());
            NodeModules.calls(side.cluster()).onMetadata(LossOps.RECORD, loss);
        } catch (AdminException e) {
            warnings.accept(
                    "'quorate status' does not show the gap, because it could not be recorded: " + e.getMessage());
        }
        return new IllegalStateException(message);
    }
}
