package io.quorate.statemachine.store;

import static io.quorate.statemachine.store.KeyGaps.isBefore;
import static io.quorate.statemachine.store.KeyGaps.successor;

import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.Optional;

/** One scan that merges the stored keys with a batch's changes, and jumps over stored keys that earlier scans found deleted. */
final class OverlayScan {
    /** A jump opens another scan of the store, which costs about as much as reading this many keys. */
    static final int DELETED_BEFORE_JUMP = 4;

    private final PendingChanges.Frozen pending;
    private final KeyGaps changed;
    private final Bytes from;
    private final Optional<Bytes> to;
    private final StateView.Visitor visitor;

    private Optional<Map.Entry<Bytes, Bytes>> nextPut;
    private Optional<Bytes> lastLive = Optional.empty();
    private int deletedSinceLive;
    private Bytes resumeAt;
    private boolean wanted = true;

    /** @param changed ranges in which the batch has a change for every stored key; the scan adds those that it finds */
    OverlayScan(
            PendingChanges.Frozen pending, KeyGaps changed, Bytes from, Optional<Bytes> to, StateView.Visitor visitor) {
        this.pending = pending;
        this.changed = changed;
        this.from = from;
        this.to = to;
        this.visitor = visitor;
        this.nextPut = pending.firstPut(from);
    }

    void run(StateView base) {
        Bytes end = to.orElse(KeyGaps.END);
        resumeAt = changed.skip(from, pending.version());
        while (isBefore(resumeAt, end)) {
            Bytes start = resumeAt;
            resumeAt = end;
            base.scan(start, to, (key, value) -> pending.deletes(key) ? passDeleted(key) : visitLive(key, value));
        }
        if (wanted) {
            advanceTo(end);
        }
    }

    private boolean passDeleted(Bytes key) {
        if (++deletedSinceLive >= DELETED_BEFORE_JUMP) {
            Bytes next = changed.skip(key, pending.version());
            if (isBefore(key, next)) {
                resumeAt = next;
                return false;
            }
        }
        return true;
    }

    private boolean visitLive(Bytes key, Bytes value) {
        advanceTo(key);
        lastLive = Optional.of(key);
        if (wanted && nextPut.isPresent() && nextPut.get().getKey().equals(key)) {
            visitPut();
        } else if (wanted) {
            wanted = visitor.visit(key, value);
        }
        return wanted;
    }

    /** Records the run of deleted keys that ends at a bound, and visits the puts before that bound. */
    private void advanceTo(Bytes bound) {
        if (deletedSinceLive > 0) {
            changed.add(lastLive.map(KeyGaps::successor).orElse(from), bound, pending.version());
            deletedSinceLive = 0;
        }
        while (wanted && nextPut.isPresent() && isBefore(nextPut.get().getKey(), bound)) {
            visitPut();
        }
    }

    private void visitPut() {
        Map.Entry<Bytes, Bytes> put = nextPut.orElseThrow();
        wanted = visitor.visit(put.getKey(), put.getValue());
        if (wanted) {
            nextPut = pending.firstPut(successor(put.getKey()));
        }
    }
}
