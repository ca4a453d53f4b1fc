package io.quorate.statemachine.store;

import static io.quorate.statemachine.store.KeyGaps.isBefore;
import static io.quorate.statemachine.store.KeyGaps.successor;

import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.Optional;

/** The mirror image of {@link OverlayScan}, with which it shares the known runs of deleted keys. */
final class ReverseOverlayScan {
    private final PendingChanges.Frozen pending;
    private final KeyGaps changed;
    private final Bytes from;
    private final StateView.Visitor visitor;

    private Optional<Map.Entry<Bytes, Bytes>> nextPut;

    /** The last stored key that was not deleted; at first, the end of the scan. */
    private Bytes lastLive;

    private int deletedSinceLive;
    private Bytes resumeBefore;
    private boolean wanted = true;

    ReverseOverlayScan(
            PendingChanges.Frozen pending, KeyGaps changed, Bytes from, Optional<Bytes> to, StateView.Visitor visitor) {
        this.pending = pending;
        this.changed = changed;
        this.from = from;
        this.visitor = visitor;
        this.lastLive = to.orElse(KeyGaps.END);
        this.nextPut = pending.lastPut(lastLive);
    }

    void run(StateView base) {
        resumeBefore = changed.skipBack(lastLive, pending.version());
        while (isBefore(from, resumeBefore)) {
            Optional<Bytes> to = KeyGaps.asLimit(resumeBefore);
            resumeBefore = from;
            base.scanReverse(from, to, (key, value) -> pending.deletes(key) ? passDeleted(key) : visitLive(key, value));
        }
        if (wanted) {
            retreatTo(from);
        }
    }

    private boolean passDeleted(Bytes key) {
        if (++deletedSinceLive >= OverlayScan.DELETED_BEFORE_JUMP) {
            Bytes start = changed.skipBack(key, pending.version());
            if (isBefore(start, key)) {
                resumeBefore = start;
                return false;
            }
        }
        return true;
    }

    private boolean visitLive(Bytes key, Bytes value) {
        retreatTo(successor(key));
        lastLive = key;
        if (wanted && nextPut.isPresent() && nextPut.get().getKey().equals(key)) {
            visitPut();
        } else if (wanted) {
            wanted = visitor.visit(key, value);
        }
        return wanted;
    }

    /** Records the run of deleted keys that begins at a bound, and visits the puts down to that bound. */
    private void retreatTo(Bytes bound) {
        if (deletedSinceLive > 0) {
            changed.add(bound, lastLive, pending.version());
            deletedSinceLive = 0;
        }
        while (wanted && nextPut.isPresent() && !isBefore(nextPut.get().getKey(), bound)) {
            visitPut();
        }
    }

    private void visitPut() {
        Map.Entry<Bytes, Bytes> put = nextPut.orElseThrow();
        wanted = visitor.visit(put.getKey(), put.getValue());
        if (wanted) {
            nextPut = pending.lastPut(put.getKey());
        }
    }
}
