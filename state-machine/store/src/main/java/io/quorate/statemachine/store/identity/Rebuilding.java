package io.quorate.statemachine.store.identity;

/** The advice in messages about a damaged replica. */
public final class Rebuilding {
    public static final String STEPS =
            "Do not delete or edit single files; 'quorate repair --scrub' refills a node's damaged replicas from the others";

    private Rebuilding() {}
}
