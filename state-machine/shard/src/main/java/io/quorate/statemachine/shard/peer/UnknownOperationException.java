package io.quorate.statemachine.shard.peer;

/** A peer asks what this build does not know: it is of a later one. */
final class UnknownOperationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownOperationException(int code) {
        super("peer call of unknown operation " + code);
    }
}
