package io.quorate.statemachine.cluster.protocol;

/** An initial shard of a {@link BootstrapPlan} names an application that the node lacks. */
public final class MissingApplicationException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    MissingApplicationException(String message) {
        super(message);
    }
}
