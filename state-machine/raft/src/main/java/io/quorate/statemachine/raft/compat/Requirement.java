package io.quorate.statemachine.raft.compat;

import java.util.Optional;

/** Something that Ratis must have although its public API does not promise it. */
interface Requirement {
    /** Describes it if the Ratis on the class path lacks it. */
    Optional<String> missing();
}
