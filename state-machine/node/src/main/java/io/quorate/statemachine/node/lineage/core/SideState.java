package io.quorate.statemachine.node.lineage.core;

/** The states of a side, with what each may do and what the status advises. {@link Neighbors#state} returns a shard's state. */
public enum SideState {
    /** It has no successor. */
    PRIMARY(Right.WRITE, Advice.NONE),
    /** It has left its family, and neither fences its original nor is fenced by it. */
    COPY(Right.WRITE, Advice.NONE),
    /** It is a primary with a successor, and its leader is about to demote it. */
    FENCED(Right.NONE, Advice.NONE),
    /** A recovery has lost its arbiter, which may still promote its standby. */
    UNLEASED(Right.NONE, Advice.REACH_STANDBY),
    /** Its halves have taken its place. */
    SPLIT(Right.NONE, Advice.NONE),
    /** It is a former primary, and can follow its successor. */
    REPLACED(Right.NONE, Advice.REJOIN),
    /** It is a former primary whose successor was removed. */
    ORPHANED(Right.NONE, Advice.PROMOTE),
    /** It is a former primary whose successor was split. */
    OUTDATED(Right.NONE, Advice.SET_ASIDE),
    /** It is a local successor, and a rival of its predecessor has fenced it. */
    DISPLACED(Right.NONE, Advice.SET_ASIDE_OR_PROMOTE),
    /** It is a half that was fenced, and the promotion of another half has fenced the rival since. */
    LEFT_OUT(Right.NONE, Advice.PROMOTE_TOO),
    /** It was restored, and another side may take writes. */
    HELD(Right.NONE, Advice.REMOVE_OR_PROMOTE),
    /** It follows a primary, or waits for one. */
    STANDBY(Right.PROMOTE_ITSELF, Advice.PROMOTE_IF_SILENT),
    /** It is a standby, but another one in its cluster comes first. */
    RESERVE(Right.NONE, Advice.PROMOTE_IF_SILENT),
    /** It is a standby, and another one in its cluster was promoted. */
    BYPASSED(Right.NONE, Advice.FOLLOW_NEIGHBOR),
    /** It is a standby whose primary or successor was split, and it cannot follow the halves. */
    STRANDED(Right.NONE, Advice.SAVE_AND_REMOVE),
    /** It is a standby that has stopped waiting for its primary. Its promotion still makes a successor. */
    IDLE(Right.NONE, Advice.ATTACH_OR_REMOVE),
    /** It is a standby that has heard of its detachment. Its promotion makes a copy. */
    DETACHED(Right.NONE, Advice.NONE);

    /** What a side may do without an operator. */
    private enum Right {
        NONE,
        WRITE,
        PROMOTE_ITSELF
    }

    /** The steps that the status names for a state. */
    public enum Advice {
        NONE,
        REACH_STANDBY,
        REJOIN,
        PROMOTE,
        SET_ASIDE,
        SET_ASIDE_OR_PROMOTE,
        PROMOTE_TOO,
        REMOVE_OR_PROMOTE,
        PROMOTE_IF_SILENT,
        FOLLOW_NEIGHBOR,
        SAVE_AND_REMOVE,
        ATTACH_OR_REMOVE
    }

    private final Right right;
    private final Advice advice;

    SideState(Right right, Advice advice) {
        this.right = right;
        this.advice = advice;
    }

    public boolean takesWrites() {
        return right == Right.WRITE;
    }

    /** Returns true if a silent primary is reason enough for a promotion. An arbiter decides for itself. */
    public boolean mayPromoteItself() {
        return right == Right.PROMOTE_ITSELF;
    }

    public Advice advice() {
        return advice;
    }
}
