package io.quorate.tests.simulation;

import java.util.function.Supplier;

/** A run has broken a named rule. Tests of planted bugs compare the name. */
public final class RuleViolation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String rule;

    public RuleViolation(Enum<?> rule, String detail) {
        super(rule + ": " + detail);
        this.rule = rule.name();
    }

    /** Throws unless the condition holds. */
    public static void check(boolean holds, Enum<?> rule, Supplier<String> detail) {
        if (!holds) {
            throw new RuleViolation(rule, detail.get());
        }
    }

    public String rule() {
        return rule;
    }
}
