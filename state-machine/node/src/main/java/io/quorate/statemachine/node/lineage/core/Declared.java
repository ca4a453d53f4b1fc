package io.quorate.statemachine.node.lineage.core;

/** A fact, with the side that it is about and the stamp of its declaration. */
public record Declared<F extends Fact>(Side side, long stamp, F fact) {}
