package io.quorate.statemachine.node.lineage.core;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The last call to a {@link Partner}.
 *
 * @param told the family that it has, or that it did not take
 * @param dueNanos when it is called again even without news; empty if it has the family, and need not be watched
 * @param answer may come from another cluster that has the address now
 */
record Contact(Family told, OptionalLong dueNanos, boolean refused, Optional<FamilyNote.Answer> answer) {}
