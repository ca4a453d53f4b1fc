package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.ship.ShipAnswer;

/** A standby does not take what it was sent; has its answer. */
final class StandbyRefusedException extends StandbyLostException {
    private static final long serialVersionUID = 1;

    private final transient ShipAnswer answer;

    StandbyRefusedException(ShipAnswer answer) {
        super(answer.message());
        this.answer = answer;
    }

    ShipAnswer answer() {
        return answer;
    }
}
