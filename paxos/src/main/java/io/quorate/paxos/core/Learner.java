package io.quorate.paxos.core;

/** The parts that take chosen entries from peers to the disk and on to the application, whatever the replica's role. */
final class Learner {
    final Coding coding = new Coding();
    final LogReader reader;
    final Delivery delivery;
    final CheckpointTransfer checkpoints;
    final CatchUp catchUp;
    final Gathering gathering;

    Learner(Context context, Journal journal, SlotLog log, Acceptor acceptor, long checkpointIndex) {
        reader = new LogReader(context, log, coding);
        delivery = new Delivery(context, journal, log, reader, checkpointIndex);
        checkpoints = new CheckpointTransfer(context, journal, log, acceptor, delivery);
        catchUp = new CatchUp(context, log, acceptor, checkpoints);
        gathering = new Gathering(context, log, coding, delivery, checkpoints);
    }

    void advance() {
        delivery.advance();
        catchUp.fetchIfDue();
        gathering.askIfDue();
        checkpoints.healIfDue();
    }

    /** Returns the slot up to which the deliveries need nothing in memory. */
    long doneUpTo() {
        return delivery.isHalted() ? Long.MAX_VALUE : delivery.delivered();
    }

    boolean isIdle() {
        return gathering.isIdle() && !checkpoints.wantsHealing();
    }
}
