package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;

/** Takes the possible losses that a node causes or finds. Thread-safe. */
public interface LossRecorder {
    /**
     * Makes a loss durable. Blocking.
     *
     * @throws io.quorate.statemachine.service.AdminException if that is not possible, so that the step which causes it must wait
     */
    void record(PossibleLoss loss);

    /** Withdraws a loss that turned out to be none. It does not block. */
    void withdraw(String id);
}
