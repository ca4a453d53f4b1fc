package io.quorate.statemachine.app;

/** Where the migration to the apply version in force stands. The order of the first three is stored. */
public enum MigrationStage {
    RUNNING,
    /** It has ended, or the application has none. */
    DONE,
    /** An operator has skipped a step. Only a further raise begins it again. */
    SKIPPED,
    /** It begins when the shard gets feature level 11. */
    NEEDS_LEVEL,
    /** Another build has begun it, and this one has none at that version. */
    NEEDS_BUILD
}
