package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import java.util.Optional;
import java.util.OptionalInt;

/** Gives a simulation the rule by which a successor proves what it holds. */
public final class ModelProof {
    private ModelProof() {}

    /** The model has no disk images, so the timelines tell all differences, and no checksum is needed. */
    public static boolean proves(LogHistory successor, Lsn applied, LogHistory own, Lsn last) {
        ShipAnswer answer = new ShipAnswer(Optional.empty(), "", "", applied, 0, false, successor, OptionalInt.of(0));
        return SuccessorCheck.objectionTo(answer, own, last, 0).isEmpty();
    }
}
