package io.quorate.tests.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * An append-only log with group commit. A record is durable once it has been passed to the medium, and a crash keeps a random prefix of
 * the others. The disk can hang and can be full.
 *
 * @param <R> the type of the records
 */
public final class VirtualDisk<R> {
    private record Write<R>(R record, Runnable whenSynced) {}

    private final Simulator simulator;
    private final int maxLatencyMillis;
    private final Consumer<R> medium;
    private final Queue<Write<R>> unsynced = new ArrayDeque<>();
    private final List<Runnable> stuck = new ArrayList<>();
    private int crashes;
    private boolean syncing;
    private boolean hung;
    private boolean full;

    /** @param medium takes each record at the moment when it becomes durable */
    public VirtualDisk(Simulator simulator, int maxLatencyMillis, Consumer<R> medium) {
        this.simulator = simulator;
        this.maxLatencyMillis = maxLatencyMillis;
        this.medium = medium;
    }

    /** Appends a record, and calls back after its fsync. Returns false, and writes nothing, if the disk is full. */
    public boolean append(R record, Runnable whenSynced) {
        if (full) {
            return false;
        }
        unsynced.add(new Write<>(record, whenSynced));
        sync();
        return true;
    }

    /** Runs a task after the time that one access takes: not while the disk hangs, and not after a crash. */
    public void access(Runnable task) {
        int crashesBefore = crashes;
        simulator.after(simulator.between(0, maxLatencyMillis), () -> {
            if (crashes == crashesBefore) {
                if (hung) {
                    stuck.add(task);
                } else {
                    task.run();
                }
            }
        });
    }

    private void sync() {
        if (syncing || unsynced.isEmpty()) {
            return;
        }
        syncing = true;
        int covered = unsynced.size();
        access(() -> {
            List<Write<R>> synced = store(covered);
            syncing = false;
            synced.forEach(write -> write.whenSynced().run());
            sync();
        });
    }

    private List<Write<R>> store(int count) {
        List<Write<R>> stored = new ArrayList<>(count);
        while (stored.size() < count) {
            Write<R> write = unsynced.remove();
            medium.accept(write.record());
            stored.add(write);
        }
        return stored;
    }

    /** Returns the records that a read would see although they are not durable, oldest first. */
    public List<R> unsynced() {
        return unsynced.stream().map(Write::record).toList();
    }

    /** Loses power. Returns how many records were lost. No callback of an earlier append or access follows. */
    public int crash() {
        store(simulator.chance(0.5) ? 0 : simulator.between(0, unsynced.size()));
        int lost = unsynced.size();
        unsynced.clear();
        stuck.clear();
        syncing = false;
        crashes++;
        return lost;
    }

    public void setHung(boolean nowHung) {
        hung = nowHung;
        if (!hung) {
            stuck.forEach(this::access);
            stuck.clear();
        }
    }

    public void setFull(boolean nowFull) {
        full = nowFull;
    }

    /** Returns true if the disk neither hangs nor is full. */
    public boolean isWritable() {
        return !hung && !full;
    }
}
