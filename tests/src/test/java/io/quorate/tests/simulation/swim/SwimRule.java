package io.quorate.tests.simulation.swim;

/** What every run must keep. */
enum SwimRule {
    /** A member's belief about another never goes back, so the dead return only with a higher incarnation number. */
    CLAIMS_ONLY_GROW,
    /** A member declares a live one dead only after it has suspected it for the minimum time. */
    DEATH_FOLLOWS_SUSPICION,
    /** After the faults, every running member is alive to all, at its address, and no other member is live. */
    ALL_AGREE,
    /** Once all agree, no member is suspected without a fault. */
    CALM_WITHOUT_FAULTS
}
