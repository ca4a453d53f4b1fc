/**
 * Seeded sequences of operator commands and faults on real nodes, checked against the rules of {@link
 * io.quorate.tests.sequences.Rule}. To add an action, add one entry to the list in one of the {@code *Actions} classes.
 */
package io.quorate.tests.sequences;
